import { ClusterError } from '../../../core/model/errors';
import { runCommand, succeeds } from '../../../core/ssh/command';
import { nodeNamed, onAllNodes, onEachNode, withNode } from '../../../core/ssh/nodes';
import { isRunning, systemctl } from '../../../core/ssh/systemctl';
import { SILENCE_MS, waitFor, waitForValue } from '../../../core/steps/poll';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import { unverified, type Run, type Step } from '../../../core/ports/step';
import { deleteKey } from '../clients/anyNode';
import { parseMonitors, parseMonmap, type Monmap } from '../clients/ceph';
import { listMembers, memberAt, withQuorum } from '../clients/etcdMembers';
import { hasCeph } from './cephClient';

const UNIT = 'deis-store-monitor';
/** A container may take ten seconds to stop, and much longer on a node that swaps. */
const COMMAND_MS = 3 * 60_000;
const START_MS = 10 * 60_000;
const MAX_TRIES = 5;
/** Error messages of Ceph and of Docker. */
const NO_DATA = /does not exist|No such container/;

/** A remaining monitor and the list of monitors that it had before. */
interface RemainingMonitor {
  readonly node: string;
  readonly monmap: Monmap;
}

/**
 * Most of Ceph's monitors are lost, and the others wait for them. As Ceph's manual describes, the remaining ones are stopped,
 * get a list without the lost ones, and start again. An interrupted run continues with the saved lists.
 */
export const recoverMonitorsStep: Step = {
  id: 'recover.monitors',
  title: 'Restore the quorum of the Ceph monitors',

  observe: async (run) => !(await waitForFleet(run)) || (await hasMajority(run)),

  async apply(run) {
    const folder = `/var/lib/ceph-before-recovery-${run.journal.data.recovery?.startedAt ?? 0}`;
    const members = { ...run, scope: await memberNodes(run) };
    const kept = await onAllNodes(members, (node) => saveMonmap(run, node, folder));
    const remaining = [...kept].flatMap(([node, monmap]): RemainingMonitor[] =>
      monmap === undefined ? [] : [{ node, monmap }],
    );
    const [newest] = remaining.sort((a, b) => b.monmap.epoch - a.monmap.epoch);
    if (newest === undefined) {
      throw new ClusterError(
        `The platform's data in Ceph is lost: no remaining node has data of a Ceph monitor (checked ${members.scope.join(', ')}). ` +
          'Run Uninstall Platform and Install Platform, then restore your backup.',
        { code: 'quorumLost' },
      );
    }
    const staying = new Set(remaining.map(({ node }) => nodeNamed(run, node).privateAddress));
    const lost = newest.monmap.monitors.filter(({ address }) => !staying.has(address));
    for (const { address } of lost) {
      // Clients would keep using it.
      await deleteKey(run, `/deis/store/hosts/${address}`);
    }
    const names = lost.map(({ name }) => name);
    const shortened = await withNode(run, newest.node, (node) => removeFromMonmap(run, node, { folder, names }));
    const scope = remaining.map(({ node }) => node);
    await onAllNodes({ ...run, scope }, (node) => injectMonmap(run, node, { folder, monmap: shortened }));
    await onAllNodes(members, (node) => startStore(run, node));
    await waitFor(run, () => withQuorum(run, () => hasMajority(run)), {
      timeoutMs: START_MS,
      maxSilenceMs: SILENCE_MS,
      message: `The Ceph monitors on ${scope.join(' and ')} did not form a quorum. Check the journal of ${UNIT} there, then run Resume Setup.`,
      remedy: 'resumeSetup',
    });
  },

  verify: unverified, // `apply` ends when the monitors have their quorum.
};

/** Resolves with `hasCeph`. fleet may be back only minutes after etcd, which has just been restored. */
const waitForFleet = (run: Run): Promise<boolean> =>
  waitForValue(run, () => hasCeph(run), {
    timeoutMs: SILENCE_MS,
    message: 'fleet did not answer for 5 minutes after etcd was restored. Run Resume Setup to keep waiting.',
    remedy: 'resumeSetup',
  });

/** The nodes that are members of etcd. */
async function memberNodes(run: Run): Promise<string[]> {
  const members = await listMembers(run);
  return run.journal.data.nodes
    .filter(({ privateAddress }) => memberAt(members, privateAddress) !== undefined)
    .map(({ name }) => name);
}

const hostName = async (run: Run, node: NodeConnection): Promise<string> =>
  (await runCommand(node, ['hostname'], { signal: run.signal })).trim();

/** Asks each monitor through its admin socket, which answers without quorum. */
async function hasMajority(run: Run): Promise<boolean> {
  const outcomes = await onEachNode(run, async (node) => {
    const dockerCommand = ['docker', 'exec', UNIT, 'ceph', 'daemon', `mon.${await hostName(run, node)}`, 'mon_status'];
    const { exitCode, stdout } = await node.exec(dockerCommand, { signal: run.signal, timeoutMs: COMMAND_MS });
    return exitCode === 0 && parseMonitors(stdout).some(({ isUp }) => isUp);
  });
  return outcomes.some((outcome) => 'value' in outcome && outcome.value);
}

/** Runs a Ceph program on the data of a stopped monitor. */
async function runTool(
  run: Run,
  node: NodeConnection,
  folder: string,
  [program = '', ...args]: readonly string[],
): Promise<string> {
  const { signal } = run;
  const image = (await runCommand(node, ['/run/deis/bin/get_image', '/deis/store-monitor'], { signal })).trim();
  const container = ['--rm', '--net=host', '--volumes-from', `${UNIT}-data`, '-v', `${folder}:/recovery`];
  const command = ['docker', 'run', ...container, '--entrypoint', program, image, ...args];
  return await runCommand(node, command, { signal, timeoutMs: COMMAND_MS });
}

/** fleet may start the monitor at any moment. Its data can't be opened then, so this tries several times. */
async function runOnStopped(run: Run, node: NodeConnection, folder: string, args: readonly string[]): Promise<void> {
  const { signal } = run;
  const command = ['ceph-mon', '-i', await hostName(run, node), ...args];
  for (let tries = 1; ; tries++) {
    await runCommand(node, systemctl.stop(UNIT), { signal, timeoutMs: COMMAND_MS });
    try {
      await runTool(run, node, folder, command);
      return;
    } catch (error) {
      if (tries === MAX_TRIES || !(await isRunning(node, `${UNIT}.service`, signal))) throw error;
    }
  }
}

/** Saves the monitor's list of monitors. Undefined if the node never had a monitor. */
async function saveMonmap(run: Run, node: NodeConnection, folder: string): Promise<Monmap | undefined> {
  const { signal } = run;
  if (!(await succeeds(node, ['sudo', 'test', '-e', `${folder}/monmap`], signal))) {
    try {
      await runOnStopped(run, node, folder, ['--extract-monmap', '/recovery/monmap.part']);
    } catch (error) {
      if (!ClusterError.is(error, 'commandFailed') || !NO_DATA.test(error.facts.output ?? '')) throw error;
      run.log.warn(`${run.clusterId}: ${node.endpoint.name} has no monitor data: ${error.message}`);
      return undefined;
    }
    await runCommand(node, ['sudo', 'mv', `${folder}/monmap.part`, `${folder}/monmap`], { signal });
  }
  return parseMonmap(await runTool(run, node, folder, ['monmaptool', '--print', '/recovery/monmap']));
}

interface Removal {
  readonly folder: string;
  readonly names: readonly string[];
}

/** Returns the list without the lost monitors, in base64. */
async function removeFromMonmap(run: Run, node: NodeConnection, { folder, names }: Removal): Promise<string> {
  const { signal } = run;
  await runCommand(node, ['sudo', 'cp', `${folder}/monmap`, `${folder}/monmap.new`], { signal });
  if (names.length > 0) {
    const removals = names.flatMap((name) => ['--rm', name]);
    await runTool(run, node, folder, ['monmaptool', ...removals, '/recovery/monmap.new']);
  }
  return await runCommand(node, ['sudo', 'base64', `${folder}/monmap.new`], { signal });
}

async function injectMonmap(run: Run, node: NodeConnection, made: { folder: string; monmap: string }): Promise<void> {
  const { folder, monmap } = made;
  const write = ['sudo', 'sh', '-c', 'base64 -d > "$0"', `${folder}/monmap.new`];
  await runCommand(node, write, { signal: run.signal, stdin: monmap });
  await runOnStopped(run, node, folder, ['--inject-monmap', '/recovery/monmap.new']);
}

/** Starts the OSD as well: after a stop of the platform it would stay down, and with it the remaining data. */
const startStore = (run: Run, node: NodeConnection): Promise<string> =>
  runCommand(node, systemctl.start(UNIT, 'deis-store-daemon'), { signal: run.signal });
