import { runInTerminal } from '../../../core/apps/runInTerminal';
import type { RedisService } from '../../../core/ports/redis';
import { isNodeFailure, nodesToAsk, onEachNode, withNode } from '../../../core/ssh/nodes';
import { AGENT_PATH, type NodeStatus } from '../../../protocol';
import { runChange } from '../apps/agentApps';
import {
  callAgent,
  callCluster,
  failedWith,
  onOneAgent,
  readStatus,
  routeStream,
  runStream,
  type Progress,
} from '../client';
import { describeRedis } from './describeRedis';

const READ_MS = 10_000;
const COMMANDS_MS = 10 * 60_000;

export const swarmRedis: RedisService = {
  /** Takes the first answer with quorum. */
  async read(run) {
    const deadline = run.provider.clock.deadline(READ_MS, run.signal);
    const { signal } = deadline;
    const answers: NodeStatus[] = [];
    const asked = nodesToAsk(run).map((name) =>
      withNode({ ...run, signal }, name, async (node) => {
        const status = await readStatus(node, signal);
        answers.push(status);
        if (!status.hasQuorum) throw new Error(`${name} has no quorum.`);
        return status;
      }),
    );
    void Promise.allSettled(asked).then(() => deadline.dispose());
    const current = await Promise.any(asked).catch(() => undefined);
    run.signal.throwIfAborted();
    if (answers.length === 0) return undefined;
    const reports = (current === undefined ? answers : [current]).map(({ redis }) => redis);
    return { redis: describeRedis(reports, run.journal.data.nodes) ?? [], hasQuorum: current !== undefined };
  },
  list: async (run) => describeRedis([(await callCluster(run, 'listRedis', {})).redis], run.journal.data.nodes) ?? [],

  /** A node that is down installs the package by itself when it returns. */
  async prepare(run, app, memoryMb) {
    run.report('Checking the nodes, and installing Valkey where it is missing');
    const outcomes = await onEachNode(run, (node) => callAgent(node, 'prepareRedis', { app, memoryMb }, run.signal));
    const errors = outcomes.flatMap((each) => ('error' in each && !isNodeFailure(each.error) ? [each.error] : []));
    // An old agent only says that it does not know the request, whereas a new one names the old ones.
    if (errors.length > 0) throw errors.find((error) => failedWith(error, 'oldAgents')) ?? errors[0];
  },
  async add(run, app, choices) {
    const onEvent = (event: Progress): void => {
      if (event.event === 'step') run.report(event.text);
    };
    await routeStream(run, 'addRedis', (node) =>
      runChange(run, onEvent, (options) => runStream(node, 'addRedis', { app, ...choices }, options)),
    );
  },
  async set(run, app, settings) {
    await callCluster(run, 'setRedis', { app, ...settings });
  },
  async destroy(run, app) {
    await callCluster(run, 'destroyRedis', { app });
  },

  runCli: (run, app, input) =>
    onOneAgent(
      run,
      async (node) => {
        const [command, { signal }] = [['node', AGENT_PATH, 'valkey-cli', app], run];
        // For its error, if the app has no Redis.
        await callAgent(node, 'redisLogin', { app }, signal);
        if (typeof input !== 'string') return await runInTerminal(node, command, input, signal);
        const { exitCode, stdout, stderr } = await node.exec(command, { stdin: input, signal, timeoutMs: COMMANDS_MS });
        return { exitCode: exitCode ?? 128, output: stdout + stderr };
      },
      { needsQuorum: false },
    ),

  drillRows(app) {
    const clear: ReturnType<RedisService['drillRows']>['end'] = async (run) => {
      await callCluster(run, 'clearRedisDrill', { app });
    };
    return {
      begin: clear,
      write: async ({ signal }, node, number) =>
        (await callAgent(node, 'writeRedisDrill', { app, number }, signal)).isAcknowledged,
      read: async (run) => (await callCluster(run, 'readRedisDrill', { app })).numbers,
      end: clear,
    };
  },
};
