import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import * as v from 'valibot';
import { installCommand, type NodeStatus, UPLOAD_COMMAND, VERSION } from '../../../agent/protocol';
import { ClusterError } from '../../../core/model/errors';
import { runCommand } from '../../../core/nodes/command';
import { nodeNamed, nodesLacking, withNode } from '../../../core/nodes/nodes';
import { tryAgain } from '../../../core/plan/tryAgain';
import type { Run, Step } from '../../../core/ports/step';
import { failedWith, readStatus, runProgram } from '../client';

const UPLOAD_MS = 2 * 60_000;
/** Docker may have to restart. */
const INSTALL_MS = 5 * 60_000;

/** The agent is shipped beside the engine's bundle. */
const readAgent = (): Promise<string> => readFile(path.join(__dirname, 'agent.cjs'), 'utf8');

let ownSha256: string | undefined;

/** Whether a node runs another agent than this extension's. That of a newer extension stays. */
export const isOutdated = async ({ agent }: NodeStatus): Promise<boolean> =>
  agent.version <= VERSION &&
  agent.sha256 !==
    (ownSha256 ??= createHash('sha256')
      .update(await readAgent())
      .digest('hex'));

/** Installs or updates the agent, and starts the parts of the node that are stopped. Ends when they all answer. */
export async function installAgent(run: Run, name: string): Promise<void> {
  const { signal } = run;
  const { privateAddress = '', login } = nodeNamed(run, name);
  // The install of a window that was closed may still run.
  const command = ['flock', '/run/lock/deis-install', ...installCommand(privateAddress, login?.user)];
  await withNode(run, name, async (node) => {
    await runCommand(node, UPLOAD_COMMAND, { stdin: await readAgent(), signal, timeoutMs: UPLOAD_MS });
    await runProgram(node, command, v.unknown(), { signal, timeoutMs: INSTALL_MS });
  }).catch((error: unknown) => {
    if (!failedWith(error, 'failed', 'invalidInput', 'diskFull')) throw error;
    throw new ClusterError(`The agent could not be installed on ${name}: ${error.message} ${tryAgain(run)}`, {
      code: error.code,
      remedy: 'resumeSetup',
    });
  });
}

/** The nodes whose agent is missing or outdated, or has a part that does not answer. */
const findNodesToInstall = (run: Run): Promise<string[]> =>
  nodesLacking(run, async (node) => {
    const status = await readStatus(node, run.signal);
    const isNewer = status.agent.version > VERSION;
    const isWhole = Object.values(status.parts).every(Boolean) && (status.upkeep?.missingPackages ?? []).length === 0;
    return isNewer || (isWhole && !(await isOutdated(status)));
  });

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
      return;
    }
    // After a failure, the other nodes still finish: the next attempt must not install beside this one.
    for (const result of await Promise.allSettled(names.map(install))) {
      if (result.status === 'rejected') throw result.reason;
    }
  },
};
