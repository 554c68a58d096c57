/** Installing an agent restarts it, which would end the deploy, the restore or the backup that it is working on. */
import { UNITS } from '../../../protocol';
import { ClusterError } from '../../../core/model/errors';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run } from '../../../core/ports/step';
import { withNode } from '../../../core/ssh/nodes';
import { waitFor } from '../../../core/steps/poll';
import { tryAgain } from '../../../core/steps/tryAgain';
import { callAgent, readStatus } from '../client';
import { isOutdated } from './chooseAgent';

const IDLE_MINUTES = 60;
/** No agent reports its backups, so its programs are looked at. The psql that loads a dump has the argument `\restrict`. */
const MOVES_DATA = `systemd-cgls --full --no-pager --unit "$1" | grep -qwE 'restic|pg_dump|pg_restore|restrict'`;

export const movesData = async (node: NodeConnection, signal: AbortSignal): Promise<boolean> =>
  (await node.exec(['sudo', 'sh', '-c', MOVES_DATA, 'sh', UNITS.agent], { signal })).exitCode === 0;

async function findWork(node: NodeConnection, signal: AbortSignal): Promise<string | undefined> {
  if (!(await isOutdated(await readStatus(node, signal)))) return undefined;
  // Every node takes part in a deploy, because it copies the image. Without quorum, the list may name a change that has long ended.
  const { apps, isCurrent } = await callAgent(node, 'apps', {}, signal);
  const busy = isCurrent ? apps.find(({ busyWith }) => busyWith !== undefined) : undefined;
  if (busy !== undefined) return `the ${busy.busyWith ?? ''} of ${busy.name}`;
  return (await movesData(node, signal)) ? 'a backup or a restore' : undefined;
}

/** An agent that is missing, down or broken is not waited for, because the install may be what fixes it. */
export async function waitForIdle(run: Run, name: string): Promise<void> {
  let work: string | undefined;
  const isIdle = async (): Promise<boolean> => {
    work = await withNode(run, name, (node) => findWork(node, run.signal)).catch((error: unknown) => {
      if (!ClusterError.is(error)) throw error;
      return undefined;
    });
    if (work !== undefined) run.report(`Waiting for ${work} before the agent on ${name} is updated`);
    return work === undefined;
  };
  await waitFor(run, isIdle, {
    timeoutMs: IDLE_MINUTES * 60_000,
    message: () =>
      `The agent on ${name} was not updated, because ${work ?? ''} was still running after ${IDLE_MINUTES} minutes. ${tryAgain(run)}`,
  });
}
