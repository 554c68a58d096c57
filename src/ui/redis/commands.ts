import * as vscode from 'vscode';
import { REDIS_MEMORY_MB } from '../../core/defaults/redis';
import {
  describeRedisUse,
  REDIS_VARIABLE,
  redisMemoryProblem,
  reservedMbOf,
  type RedisSettings,
  type RedisSnapshot,
} from '../../core/model/data/redis';
import { failureTolerance } from '../../core/model/quorum';
import { redisCommand } from '../calls/findData';
import { appCommand } from '../calls/frames';
import { AppCommandTerminal } from '../terminals/commandTerminal';
import type { FoundApp } from '../calls/findApp';
import type { Arguments } from '../arguments';
import type { Command } from '../calls/services';
import { confirmByTyping } from '../confirmLoss';
import { choose, confirm, showInputBox, tell } from '../dialogs';
import { withProgress } from '../progress';
import { openClusterTerminal } from '../terminals/clusterTerminal';
import { withConsent } from '../calls/consent';

const snapshotOf = ({ cluster, app }: FoundApp): RedisSnapshot | undefined =>
  cluster.redis?.find((each) => each.app === app);

function readSettings(args: Arguments): Partial<RedisSettings> {
  const { least: min, most: max, usual: fallback } = REDIS_MEMORY_MB;
  return {
    ...(args.has('memoryMb') && { memoryMb: args.integer('memoryMb', { min, max, fallback }) }),
    ...(args.has('isCache') && { isCache: args.boolean('isCache', false) }),
  };
}

function describeOffer({ cluster }: FoundApp, { memoryMb }: Pick<RedisSettings, 'memoryMb'>): string {
  const nodes = cluster.nodes.length;
  return [
    `The app restarts with ${REDIS_VARIABLE}. Each of the ${nodes} nodes keeps a copy in Debian's Valkey. If up to ${failureTolerance(nodes)} of them fail, it answers again within 45 seconds.`,
    'A write is acknowledged once most nodes have it, so a failover loses none. If all nodes lose power, those of the last 2 seconds can be lost. Use it for queues, sessions and caches, and keep records in a database.',
    `It holds up to ${memoryMb} MB, and takes ${reservedMbOf({ memoryMb })} MB from the memory for apps on each node. Redis Settings changes that, or makes it a cache.`,
  ].join('\n\n');
}

const add = appCommand(
  { verb: 'add Redis to', allow: ['inherit', 'replace', 'memoryMb', 'isCache', 'confirmed'] },
  async (found, call) => {
    const { core, cluster, app } = found;
    let choices;
    if (call.by === 'apiCaller') {
      const { args } = call;
      choices = {
        inherit: args.boolean('inherit', false),
        replace: args.boolean('replace', false),
        ...readSettings(args),
      };
    } else {
      const { existing, hasOwnVariable } = await withProgress(`Checking ${cluster.name}`, ({ signal }) =>
        core.redis.plan(cluster.id, app, signal),
      );
      if (existing === 'attached') {
        tell(call, `${app} already has a Redis. Its URL is in ${REDIS_VARIABLE}.`);
        return undefined;
      }
      const where = `${app} on ${cluster.name}`;
      const offer = describeOffer(found, snapshotOf(found) ?? { memoryMb: REDIS_MEMORY_MB.usual });
      if (!(await confirm(`Add Redis to ${where}?`, offer, 'Add Redis'))) return undefined;
      const kept =
        'The cluster kept its Redis when that app was destroyed. To start with an empty one, cancel and run Destroy Redis first.';
      const inherit = existing === 'kept';
      if (
        inherit &&
        !(await confirm(`Give ${where} the data of the earlier app with that name?`, kept, 'Use Existing Data'))
      )
        return undefined;
      const replaced =
        'The app stops using its current Redis, and no data is copied from there. A rollback does not bring your value back.';
      if (
        hasOwnVariable &&
        !(await confirm(`Replace the ${REDIS_VARIABLE} that you have set for ${where}?`, replaced, 'Replace'))
      )
        return undefined;
      choices = { inherit, replace: hasOwnVariable };
    }
    const erased = await withConsent(call, found, `Adding Redis to ${app}`, (context) =>
      core.redis.add(cluster.id, app, context, choices),
    );
    tell(call, `${app} now has a Redis. Its URL is in ${REDIS_VARIABLE}.`);
    return erased;
  },
);

async function askForSettings(found: FoundApp): Promise<Partial<RedisSettings> | undefined> {
  const { memoryMb = REDIS_MEMORY_MB.usual, isCache = false } = snapshotOf(found) ?? {};
  const title = `Redis of ${found.app} on ${found.cluster.name}`;
  const limit = { label: 'Memory Limit', description: `${memoryMb} MB` };
  const mode = isCache
    ? { label: 'Keep All Keys', detail: 'When it is full, it refuses writes. Job queues need this.' }
    : { label: 'Use as a Cache', detail: 'When it is full, it evicts the least recently used keys.' };
  const chosen = await choose([limit, mode], { title });
  if (chosen === mode) {
    const loss = 'Any key can then disappear, including the jobs of BullMQ, Sidekiq and Celery.';
    return isCache || (await confirm(`Use the ${title} as a cache?`, loss, mode.label))
      ? { isCache: !isCache }
      : undefined;
  }
  const text =
    chosen &&
    (await showInputBox({
      title,
      prompt: 'The limit in megabytes. Each node reserves about twice as much, which its apps can no longer use.',
      value: `${memoryMb}`,
      validateInput: (given) => redisMemoryProblem(Number(given)),
    }));
  return text === undefined ? undefined : { memoryMb: Number(text) };
}

const settings = redisCommand({ verb: 'change', allow: ['memoryMb', 'isCache'] }, async (found, call) => {
  const { core, cluster, app } = found;
  const wanted = call.by === 'apiCaller' ? readSettings(call.args) : await askForSettings(found);
  if (wanted === undefined) return;
  await withProgress(`Changing the Redis of ${app}`, (context) => core.redis.set(cluster.id, app, wanted, context));
  tell(call, `The Redis of ${app} has its new setting.`);
});

/** An API caller passes `commands`, and gets the exit code and the output instead of a terminal. */
const openCli = redisCommand({ verb: 'open', allow: ['commands'] }, async ({ core, cluster, app }, call) => {
  if (call.by === 'apiCaller') {
    const commands = call.args.string('commands');
    return await withProgress(`Running commands in the Redis of ${app}`, (context) =>
      core.redis.runCli(cluster.id, app, commands, context),
    );
  }
  const pty = new AppCommandTerminal();
  const options = { name: `valkey-cli: ${app}`, pty, iconPath: new vscode.ThemeIcon('layers'), isTransient: true };
  openClusterTerminal(core, { clusterId: cluster.id }, options);
  await pty.run(async (context) => (await core.redis.runCli(cluster.id, app, pty, context)).exitCode);
  return undefined;
});

const destroy = redisCommand({ verb: 'destroy', confirms: 'Destroying a Redis' }, async (found, call) => {
  const { core, cluster, app } = found;
  const redis = snapshotOf(found);
  const use = redis === undefined ? '' : ` (${describeRedisUse(redis)})`;
  const restart = redis?.state === 'attached' ? ` The app restarts without ${REDIS_VARIABLE}.` : '';
  const prompt = `The Redis of ${app}${use} will be permanently deleted.${restart} Type ${app} to destroy it.`;
  if (call.by === 'user' && !(await confirmByTyping(app, `Destroy Redis of ${app} on ${cluster.name}`, prompt)))
    return undefined;
  const erased = await withConsent(call, found, `Destroying the Redis of ${app}`, (context) =>
    core.redis.destroy(cluster.id, app, context),
  );
  tell(call, `The Redis of ${app} on ${cluster.name} is destroyed.`);
  return erased;
});

export const redisCommands: Readonly<Record<string, Command>> = {
  'deis.redis.add': add,
  'deis.redis.openCli': openCli,
  'deis.redis.settings': settings,
  'deis.redis.destroy': destroy,
};
