import { commandFailed } from '../model/errors';
import { billedNote } from '../model/machines/providers';
import { runCommand, succeeds } from '../ssh/command';
import { nodesInScope, withNode } from '../ssh/nodes';
import { systemctl } from '../ssh/systemctl';
import { waitFor, WHILE_BOOTING } from '../steps/poll';
import type { NodeConnection } from '../ports/nodeConnection';
import type { Run } from '../ports/step';
import { noticeLostQuorum } from './explain';

/** Packages, downloads and perhaps a second boot usually take two minutes. */
const TIMEOUT_MS = 15 * 60_000;
/** A node that reboots may drop its connections silently. */
const READ_STAGE_MS = 5_000;
export const READY = 'ready';
const FAILED = 'failed: ';

type ReadStage = (run: Run, node: NodeConnection) => Promise<string>;

/** Waits for Debian nodes, which install software when they first boot and report their stage in a file. */
export async function waitForFirstBoot(run: Run, read: ReadStage = readStage): Promise<void> {
  const stages = new Map(nodesInScope(run).map(({ name }) => [name, 'booting']));
  // The first failure ends the waiting for the other nodes.
  const stop = new AbortController();
  const stoppable = { ...run, signal: AbortSignal.any([run.signal, stop.signal]) };
  const show = (name: string, stage: string): void => {
    stages.set(name, stage);
    run.report(describeStages(stages));
  };
  try {
    await Promise.all(
      [...stages.keys()].map((name) => waitForSetup(stoppable, name, read, (stage) => show(name, stage))),
    );
  } finally {
    stop.abort();
  }
}

/** Replace Node is possible only after the cluster has formed, and not during another change of the nodes. */
const canBeReplaced = ({ journal, scope }: Run): boolean => journal.data.isFormed === true && scope === undefined;

async function waitForSetup(run: Run, name: string, read: ReadStage, show: (stage: string) => void): Promise<void> {
  let last = '';
  const isReady = async (): Promise<boolean> => {
    const stage = await checkStage(run, name, read);
    if (stage.startsWith(FAILED)) {
      throw commandFailed(
        `The setup of ${name} failed: ${stage.slice(FAILED.length)}. Run Resume Setup to try again, or ` +
          `Destroy Cluster${billedNote(run.journal.data.spec)}.`,
        'resumeSetup',
      );
    }
    last = stage === '' ? last : stage;
    show(last === '' ? 'booting' : last);
    return stage === READY;
  };
  await waitFor(run, noticeLostQuorum(run, isReady), {
    ...WHILE_BOOTING,
    timeoutMs: TIMEOUT_MS,
    message: () =>
      `The setup of ${name} did not finish within 15 minutes. Last stage: ${last === '' ? 'booting' : last}. Run Resume Setup to keep waiting${canBeReplaced(run) ? `, or power off ${name}, run Replace Node, then Resume Setup` : ''}.`,
    remedy: 'resumeSetup',
  });
}

/** Reads the stage of a node and restarts a failed setup. Empty: the setup has not begun. */
async function checkStage(run: Run, name: string, read: ReadStage): Promise<string> {
  try {
    return await withNode(run, name, async (node) => {
      const stage = await read(run, node);
      if (stage.startsWith(FAILED)) {
        // Without the file, Resume Setup starts the node's setup again.
        await runCommand(node, ['sudo', 'rm', '-f', STAGE_FILE], { signal: run.signal });
      } else if (stage === '' && (await succeeds(node, systemctl.isFailed(SETUP_UNIT), run.signal))) {
        await runCommand(node, systemctl.start(SETUP_UNIT), { signal: run.signal });
      }
      return stage;
    });
  } catch (error) {
    // The reboot may have ended this connection: the next attempt needs a new one.
    run.provider.nodes.forget(run.clusterId, name);
    throw error;
  }
}

const STAGE_FILE = '/run/deis/base';
const SETUP_UNIT = 'deis-base.service';
/** The stage file is lost at a reboot; the other file stays. */
const READ_STAGE = `cat ${STAGE_FILE} 2>/dev/null || test ! -e /var/lib/deis-base-ready || echo ${READY}`;

export async function readStage(run: Run, node: NodeConnection): Promise<string> {
  const { stdout } = await node.exec(['sh', '-c', READ_STAGE], { signal: run.signal, timeoutMs: READ_STAGE_MS });
  return stdout.trim();
}

/** `2 of 5 ready; fetching docker: deis-3, deis-4; booting: deis-5` */
function describeStages(stages: ReadonlyMap<string, string>): string {
  const byStage = new Map<string, string[]>();
  for (const [name, stage] of stages) {
    byStage.set(stage, [...(byStage.get(stage) ?? []), name]);
  }
  const ready = byStage.get(READY)?.length ?? 0;
  byStage.delete(READY);
  return [
    `${ready} of ${stages.size} ready`,
    ...[...byStage].map(([stage, names]) => `${stage}: ${names.join(', ')}`),
  ].join('; ');
}
