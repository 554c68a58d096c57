import * as v from 'valibot';
import { installCommand, OLDEST_AGENT, UPLOAD_COMMAND } from '../../../protocol';
import { BEFORE_REBOOT } from '../../../protocol/upkeep';
import { ClusterError, ignoring } from '../../../core/model/errors';
import { runCommand } from '../../../core/ssh/command';
import { nodeNamed, onEachNode, withNode } from '../../../core/ssh/nodes';
import { waitFor } from '../../../core/steps/poll';
import { tryAgain } from '../../../core/steps/tryAgain';
import type { Run, Step } from '../../../core/ports/step';
import { failedWith, readStatus, runProgram } from '../client';
import { chooseAgent, isOutdated } from './chooseAgent';
import { founderOf, startSwarm } from './swarmStep';
import { waitForIdle } from './waitForIdle';

const UPLOAD_MS = 2 * 60_000;
/** Packages may be missing, and Docker may have to start. */
const INSTALL_MS = 5 * 60_000;
const SETTLE_MS = 15_000;

/** Puts the agent that belongs on the node beside the installed one. */
export async function uploadAgent(run: Run, name: string): Promise<void> {
  const options = { stdin: await chooseAgent(run, name), signal: run.signal, timeoutMs: UPLOAD_MS };
  await withNode(run, name, (node) => runCommand(node, UPLOAD_COMMAND, options));
}

/**
 * Installs or updates the agent, and starts the parts of the node that are stopped. Ends when they all answer. A running Docker or router
 * gets new settings only if the node `willReboot`.
 */
export async function installAgent(run: Run, name: string, { willReboot = false } = {}): Promise<void> {
  const { privateAddress = '', login } = nodeNamed(run, name);
  // The install of a window that was closed may still run.
  const command = ['flock', '/run/lock/deis-install', ...installCommand(privateAddress, login?.user)];
  if (willReboot) command.push(BEFORE_REBOOT);
  await uploadAgent(run, name);
  if (run.journal.data.isFormed === true) await waitForIdle(run, name);
  const options = { signal: run.signal, timeoutMs: INSTALL_MS };
  await withNode(run, name, (node) => runProgram(node, command, v.unknown(), options)).catch((error: unknown) => {
    if (!failedWith(error, 'failed', 'invalidInput', 'diskFull')) throw error;
    throw new ClusterError(`The agent could not be installed on ${name}: ${error.message} ${tryAgain(run)}`, {
      code: error.code,
      remedy: 'tryAgain',
    });
  });
}

/**
 * The nodes whose agent is missing or outdated, or has a part that does not answer. Silent ones come first: the router of a node without
 * an agent keeps its old routes, so it would fail requests after the deploy that another node waits for.
 */
async function findNodesToInstall(run: Run): Promise<string[]> {
  const outcomes = await onEachNode(run, async (node) => {
    const status = await readStatus(node, run.signal);
    const isWhole = Object.values(status.parts).every(Boolean) && (status.upkeep?.missingPackages ?? []).length === 0;
    return isWhole && !(await isOutdated(status));
  });
  const silent = outcomes.filter((each) => 'error' in each);
  const lacking = outcomes.filter((each) => 'value' in each && !each.value);
  return [...silent, ...lacking].map(({ name }) => name);
}

/** The agents need a moment to learn each other's new version. Until then, they would refuse the command that the user repeats. */
async function waitUntilKnown(run: Run, names: readonly string[]): Promise<void> {
  const addresses = names.map((name) => nodeNamed(run, name).privateAddress);
  const knowsAll = (name: string) =>
    withNode(run, name, async (node) =>
      (await readStatus(node, run.signal)).members.every(
        ({ address, agentVersion = 1 }) => agentVersion >= OLDEST_AGENT || !addresses.includes(address),
      ),
    );
  const isKnown = async (): Promise<boolean> => (await Promise.all(names.map(knowsAll))).every(Boolean);
  await waitFor(run, isKnown, { timeoutMs: SETTLE_MS, message: '' }).catch(ignoring('timedOut'));
}

/**
 * Local nodes share one processor, which would be idle while a new swarm issues its certificates. So the founder starts the swarm while
 * most nodes are still being installed. One node is installed together with the founder, because one install keeps only one core busy.
 */
function installFounderFirst(run: Run, names: readonly string[], install: (name: string) => Promise<void>) {
  const founder = install(founderOf(run));
  const afterFounder = Promise.allSettled([founder]);
  const others = names.filter((name) => name !== founderOf(run));
  return [
    // The next step repeats this call, and reports its failure.
    founder.then(() => startSwarm(run).catch(() => undefined)),
    ...others.map((name, index) => (index === 0 ? install(name) : afterFounder.then(() => install(name)))),
  ];
}

/** The agent configures and starts Docker, the router and the registry. */
export const agentStep: Step = {
  id: 'agent',
  title: 'Install the agent',

  observe: async (run) => (await findNodesToInstall(run)).length === 0,

  async apply(run) {
    const names = await findNodesToInstall(run);
    let done = 0;
    const install = async (name: string): Promise<void> => {
      await installAgent(run, name);
      run.report(`${++done} of ${names.length} nodes`);
    };
    if (run.journal.data.isFormed === true) {
      // One at a time, so that the others keep the quorum and serve the apps.
      for (const name of names) await install(name);
      await waitUntilKnown(run, names);
      return;
    }
    const isNewLocalCluster =
      run.provider.computer !== undefined && run.scope === undefined && names.includes(founderOf(run));
    const installs = isNewLocalCluster ? installFounderFirst(run, names, install) : names.map(install);
    // After a failure, wait for the other nodes, so that the next attempt does not overlap their installs.
    for (const result of await Promise.allSettled(installs)) {
      if (result.status === 'rejected') throw result.reason;
    }
  },
};
