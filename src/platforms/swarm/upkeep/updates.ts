import * as v from 'valibot';
import { UPLOAD_PATH } from '../../../protocol';
import { HANDOVER_VERSION } from '../../../protocol/redis';
import { Misfits, UPDATE_UNIT } from '../../../protocol/upkeep';
import { commandFailed } from '../../../core/model/errors';
import type { Misfit } from '../../../core/model/apps/misfits';
import { exitFailure } from '../../../core/ssh/command';
import { nodeNamed, nodesLacking, withNode } from '../../../core/ssh/nodes';
import { waitFor } from '../../../core/steps/poll';
import { tryAgain } from '../../../core/steps/tryAgain';
import type { NodeUpdates } from '../../../core/ports/nodes';
import type { Run } from '../../../core/ports/step';
import { readStatus, runProgram } from '../client';
import { readDatabase, waitForCopies } from '../database/serverSteps';
import { rememberRedisCopies } from '../redis/nodeChanges';
import { installAgent, uploadAgent } from '../setup/agentStep';
import { isOutdated } from '../setup/chooseAgent';
import { readNodeStatus } from '../setup/rejoin';
import { inTurn } from './turn';

const MISFITS_MS = 2 * 60_000;
const INSTALL_MS = 60 * 60_000;
const SERVING_MS = 15 * 60_000;

const inMb = (bytes: number): number => Math.round(bytes / 2 ** 20);

/** Only the new agent knows its limits, so it is uploaded and asked. */
async function findMisfitsOn(run: Run, name: string): Promise<Misfit[]> {
  await uploadAgent(run, name);
  const command = ['sudo', 'node', UPLOAD_PATH, 'misfits'];
  const options = { signal: run.signal, timeoutMs: MISFITS_MS };
  const result = await withNode(run, name, (node) => runProgram(node, command, Misfits, options));
  const { apps, limitBytes } = v.parse(Misfits, result);
  return apps.map(({ app, bytes }) => ({ app, node: name, usedMb: inMb(bytes), limitMb: inMb(limitBytes) }));
}

async function updateAgent(run: Run, name: string): Promise<void> {
  run.report(`Updating the agent on ${name}`);
  await installAgent(run, name);
  await waitUntilServing(run, name);
}

/** The node's own agent hands a Redis over. */
async function prepareHandover(run: Run, name: string): Promise<void> {
  const { agent, redis = [] } = await readNodeStatus(run, name);
  if (redis.length > 0 && agent.version < HANDOVER_VERSION) await updateAgent(run, name);
}

export const swarmUpdates: NodeUpdates = {
  async findMisfits(run) {
    const names = await nodesLacking(run, async (node) => {
      const status = await readStatus(node, run.signal);
      return status.upkeep?.areSettingsDue !== true && !(await isOutdated(status));
    });
    return (await Promise.all(names.map((name) => findMisfitsOn(run, name)))).flat();
  },

  async prepare(run) {
    for (const name of await nodesLacking(
      run,
      async (node) => (await readStatus(node, run.signal)).upkeep !== undefined,
    ))
      await updateAgent(run, name);
  },

  whileDrained: (run, name, work) =>
    inTurn(run, name, 'reboot', async (drain) => {
      const hadCopy = (await readDatabase(run))?.copies.includes(nodeNamed(run, name).privateAddress ?? '');
      const waitForRedis = await rememberRedisCopies(run, name);
      await prepareHandover(run, name);
      await drain();
      await work(drain);
      if (hadCopy === true) await waitForCopies({ ...run, scope: [name] });
      await waitForRedis();
    }),

  async install(run, name) {
    run.report('Updating the agent');
    await installAgent(run, name, { willReboot: true });
    run.report('Installing updates');
    // A cancel ends only the wait. The unit goes on, and keeps the turn until it has ended.
    const command = ['sudo', 'systemctl', 'start', UPDATE_UNIT];
    await withNode(run, name, async (node) => {
      const result = await node.exec(command, { signal: run.signal, timeoutMs: INSTALL_MS });
      if (result.exitCode === 0) return;
      const failure = (await readStatus(node, run.signal)).upkeep?.updateFailure;
      if (failure === undefined) throw exitFailure(node, command, result);
      throw commandFailed(
        `The update of ${name} failed. ${failure.reason}. See journalctl -u ${UPDATE_UNIT} there. ${tryAgain(run)}`,
        'tryAgain',
      );
    });
  },

  waitUntilServing,
};

function waitUntilServing(run: Run, name: string): Promise<void> {
  const isServing = async (): Promise<boolean> => {
    const { members, nodeId, parts, missingImages } = await readNodeStatus(run, name);
    const own = members.find(({ id }) => id === nodeId);
    return own?.isReachable === true && own.state === 'ready' && parts.router && missingImages === 0;
  };
  return waitFor(run, isServing, {
    timeoutMs: SERVING_MS,
    maxWaitMs: 1_000,
    message: `${name} did not return to the swarm within 15 minutes. Check the journal of deis-agent there. ${tryAgain(run)}`,
  });
}
