import { baseOf } from '../bases/base';
import { SETTINGS_FILE, SWAPPINESS } from '../bases/shared/nodeFiles';
import { ClusterError } from '../../../core/model/errors';
import { billedNote } from '../../../core/model/cluster';
import { waitUntil, WHILE_BOOTING } from '../../../core/plan/poll';
import { type Run, type Step, unverified } from '../../../core/ports/step';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import { runCommand, succeeds } from '../../../core/nodes/command';
import { nodesInScope, onEachNode, throwPermanentError, withNode } from '../../../core/nodes/nodes';
import { noticeLostQuorum } from '../../../core/machines/noticeLostQuorum';
import { systemctl } from '../../../core/nodes/systemctl';
import { readLine } from '../../../core/nodes/files';

/** Two boots, packages and three archives usually take two minutes. */
const TIMEOUT_MS = 15 * 60_000;
/** A node that reboots may drop its connections silently. */
const READ_STAGE_MS = 5_000;
const READY = 'ready';
const FAILED = 'failed: ';

/**
 * Debian nodes install software when they first boot and report their stage in a file. On CoreOS only the settings
 * are checked.
 */
export const baseStep: Step = {
  id: 'base',
  title: 'Wait for the node setup',

  async observe(run) {
    const outcomes = await onEachNode(
      run,
      async (node) => (await readStage(run, node)) === READY && (await hasSettings(run, node)),
    );
    return outcomes.every((outcome) => 'value' in outcome && outcome.value);
  },

  async apply(run) {
    const stages = new Map(nodesInScope(run).map(({ name }) => [name, 'booting']));
    // The first failure ends the waiting for the other nodes.
    const stop = new AbortController();
    const stoppable = { ...run, signal: AbortSignal.any([run.signal, stop.signal]) };
    const show = (name: string, stage: string): void => {
      stages.set(name, stage);
      run.report(describeStages(stages));
    };
    try {
      await Promise.all([...stages.keys()].map((name) => waitForSetup(stoppable, name, (stage) => show(name, stage))));
    } finally {
      stop.abort();
    }
    throwPermanentError(await onEachNode(run, (node) => applySettings(run, node)));
  },

  // Settings that a node does not apply are only logged.
  verify: unverified,
};

/** Replace Node needs an etcd that has formed. During a change of nodes, that change comes first. */
const canBeReplaced = ({ journal, scope }: Run): boolean => journal.data.isFormed === true && scope === undefined;

async function waitForSetup(run: Run, name: string, show: (stage: string) => void): Promise<void> {
  let last = '';
  await waitUntil(
    noticeLostQuorum(run, async () => {
      const stage = await checkStage(run, name);
      if (stage.startsWith(FAILED)) {
        throw new ClusterError(
          `The setup of ${name} failed: ${stage.slice(FAILED.length)}. Run Resume Setup to try again, or ` +
            `Destroy Cluster${billedNote(run.journal.data.spec)}.`,
          { code: 'commandFailed', remedy: 'resumeSetup' },
        );
      }
      last = stage === '' ? last : stage;
      show(last === '' ? 'booting' : last);
      return stage === READY ? true : undefined;
    }),
    {
      ...WHILE_BOOTING,
      clock: run.provider.clock,
      signal: run.signal,
      timeoutMs: TIMEOUT_MS,
      onTimeout: () => ({
        message: `The setup of ${name} did not finish within 15 minutes. Last stage: ${last === '' ? 'booting' : last}. Run Resume Setup to keep waiting${canBeReplaced(run) ? `, or power off ${name}, run Replace Node, then Resume Setup` : ''}.`,
      }),
    },
  );
}

/** Reads the stage of a node and restarts a failed setup. Empty: the setup has not begun. */
async function checkStage(run: Run, name: string): Promise<string> {
  try {
    return await withNode(run, name, async (node) => {
      const stage = await readStage(run, node);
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

async function readStage(run: Run, node: NodeConnection): Promise<string> {
  if (!baseOf(run.journal.data.spec.image).hasSetup) return READY;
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

const hasSettings = async (run: Run, node: NodeConnection): Promise<boolean> =>
  (await readLine(node, '/proc/sys/vm/swappiness', run.signal)) === SWAPPINESS;

/** On nodes of earlier versions, the services started before their settings were written. */
async function applySettings(run: Run, node: NodeConnection): Promise<void> {
  const { signal } = run;
  if (await hasSettings(run, node)) return;
  await node.exec(['sudo', 'sysctl', '-q', '-p', SETTINGS_FILE], { signal });
  await node.exec(systemctl.restartAndWait('systemd-journald.service'), { signal });
  if (!(await hasSettings(run, node))) {
    run.log.warn(`${run.clusterId}: ${node.endpoint.name} did not apply the settings in ${SETTINGS_FILE}`);
  }
}
