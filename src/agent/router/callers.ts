/**
 * Whose each container on Docker's bridge is. The answer is the alias of its port: `app NAME`, `build`, `owner`, or `old NAME` for an app's
 * container that still has raw sockets. `CALLERS_FOLDER` has a link from each address to that alias, and the router reads it. Docker reuses
 * addresses, but the port ends with its container, so no answer outlives it.
 *
 * Docker's runtime enters each container before it starts (`limits/enter.sh`). The agent enters only those that started without it.
 */
import * as v from 'valibot';
import { Labels, readDocker } from '../docker/api';
import { BUSYBOX, CALLERS_FOLDER, ENTER_PATH, inspectContainer, LABEL } from '../docker/containers';
import type { Report } from '../cluster/peers';
import { AppName } from '../../protocol/schemas';
import { listFolder, readIfPresent, replaceFile } from '../system/files';
import { mustRun } from '../system/program';
import { reportIfUnexpected } from '../system/unexpected';

/** Until it exists, the router lets unknown containers pass, because they may be from before the update. */
export const ALL_ENTERED = `${CALLERS_FOLDER}/all`;
const CARDS = '/sys/class/net';

const Running = v.object({
  Id: v.string(),
  ImageID: v.string(),
  Labels,
  Mounts: v.nullish(v.array(v.object({ Destination: v.string() })), []),
});
type Running = v.InferOutput<typeof Running>;

async function readAliases(): Promise<string[]> {
  const ports = await listFolder(`${CARDS}/docker0/brif`);
  // A port may go at any moment.
  const aliases = await Promise.all(
    ports.map((port) => readIfPresent(`${CARDS}/${port}/ifalias`).catch(reportIfUnexpected)),
  );
  return aliases.flatMap((alias) => alias?.trim() ?? []);
}

/** Agents before version 11 gave a one-off command no app, so it counts for the processes that run its image. */
function describe({ ImageID, Labels: labels, Mounts }: Running, all: readonly Running[]): string[] {
  if (!Mounts.some(({ Destination }) => Destination === BUSYBOX)) return ['owner'];
  const process = all.find((each) => each.ImageID === ImageID && LABEL.type in each.Labels);
  const app = labels[LABEL.app] ?? process?.Labels[LABEL.app];
  return ['old', v.is(AppName, app) ? app : ''];
}

async function enterRunning(): Promise<void> {
  const running = await readDocker(v.array(Running), '/containers/json');
  const errors: unknown[] = [];
  for (const container of running) {
    const enter = async (): Promise<void> => {
      const pid = (await inspectContainer(container.Id))?.State.Pid ?? 0;
      if (pid > 0) await mustRun([ENTER_PATH, `${pid}`, ...describe(container, running)]);
    };
    // The second try ends well if the container has just ended.
    await enter()
      .catch(enter)
      .catch((error: unknown) => errors.push(error));
  }
  if (errors.length > 0) throw errors[0];
}

/** Returns the work of a loop. `onGaps` gets what this node reports about its isolation. */
export function enterContainers(onGaps: (gaps: Report['isolationGaps']) => void): () => Promise<void> {
  let hadStranger = true;
  let problem: string | undefined = 'it has not yet entered its containers';
  onGaps({ oldProcesses: [], problem });
  return async () => {
    try {
      // The port of a container that is just starting has no alias either, so Docker is asked only if that lasts.
      const hasStranger = (await readAliases()).includes('');
      const isDue = hasStranger && hadStranger;
      hadStranger = hasStranger;
      if (isDue) await enterRunning();
      if ((await readIfPresent(ALL_ENTERED)) === undefined) await replaceFile(ALL_ENTERED, '');
      problem = undefined;
    } catch (error) {
      problem = "it can't tell to which apps all of its containers belong";
      throw error;
    } finally {
      const old = (await readAliases()).flatMap((alias) => /^old (\S+)$/.exec(alias)?.[1] ?? []);
      const isComplete = old.length === 0 && problem === undefined;
      onGaps(isComplete ? undefined : { oldProcesses: [...new Set(old)].sort(), ...(problem && { problem }) });
    }
  };
}
