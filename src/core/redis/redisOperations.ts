import { REDIS_MEMORY_MB } from '../defaults/redis';
import { AppNotes, type DataLoss } from '../operations/appNotes';
import { refuse } from '../model/apps/appRules';
import { ignoring, notFound } from '../model/errors';
import { joinNames } from '../model/format';
import { createsMachines } from '../model/machines/providers';
import {
  addRedisProblem,
  REDIS_VARIABLE,
  redisMemoryProblem,
  type AddRedisChoices,
  type RedisSettings,
  type RedisSnapshot,
} from '../model/data/redis';
import type { OperationContext } from '../model/cluster/requests';
import type { SendRequest } from '../operations/ask';
import type { OperatorParts } from '../operations/operatorParts';
import type { CommandOutput, CommandTerminal } from '../ports/apps';

const MAX_COMMANDS_LENGTH = 1_000_000;

/** The Redis of apps. `RedisService` says what the calls of the same names do. */
export type RedisOperations = ReturnType<typeof createRedisOperations>;

export function createRedisOperations({ deps, runner, clusterStore }: OperatorParts, ask: SendRequest) {
  const notes = new AppNotes(deps, 'redis');
  const appsOf = (all: readonly RedisSnapshot[]): string[] => all.map(({ app }) => app);
  const subscription = deps.observer.onDidChange(() => {
    for (const { id, redis, quorum, state } of deps.observer.snapshots())
      if (redis?.every(({ isCurrent }) => isCurrent) === true && quorum?.isHeld === true && state !== 'destroying')
        void notes.write(id, appsOf(redis));
  });

  const list = (id: string, signal: AbortSignal) =>
    runner.use(id, 'redis', { signal }, (redis, run) => redis.list(run));

  async function find(id: string, app: string, signal: AbortSignal): Promise<RedisSnapshot> {
    const found = (await list(id, signal)).find((each) => each.app === app);
    if (found !== undefined) return found;
    throw notFound(`The app "${app}" has no Redis.`, 'refresh');
  }

  const plan = (id: string, app: string, signal: AbortSignal) =>
    runner.use(id, 'redis', { signal }, async (redis, run) => {
      const { apps } = run.platform;
      refuse(apps.rules.appNameProblem(app));
      const [all, { configNames }] = await Promise.all([redis.list(run), apps.readDetails(run, app)]);
      const existing = all.find((each) => each.app === app)?.state;
      return { app, existing, hasOwnVariable: existing !== 'attached' && configNames.includes(REDIS_VARIABLE) };
    });

  async function findLoss(id: string, signal: AbortSignal): Promise<DataLoss | undefined> {
    const journal = await clusterStore.folder.read(id).catch(ignoring('journalDamaged', 'notFound'));
    if (journal !== undefined && (deps.platformOf(journal.spec).redis === undefined || journal.isFormed !== true))
      return undefined;
    const run = journal && (await runner.open(id, signal));
    const reading = await run?.platform.redis?.read(run);
    const remembered = reading?.hasQuorum === true ? [] : await notes.read(id);
    const apps = [...new Set([...appsOf(reading?.redis ?? []), ...remembered])].sort();
    if (apps.length === 0) return undefined;
    const fate =
      journal === undefined || createsMachines(journal.spec)
        ? 'permanently deleted'
        : 'shut down for good. Its files stay on your servers until you delete them';
    return { sentence: `The Redis of ${joinNames(apps, Infinity)} will be ${fate}.` };
  }

  return {
    list,
    /** @throws ClusterError notFound if there is no such app */
    plan,
    findLoss,
    forget: (id: string) => notes.write(id, []),

    async add(
      id: string,
      app: string,
      context: OperationContext,
      { inherit = false, replace = false, ...settings }: Partial<AddRedisChoices> = {},
    ) {
      refuse(redisMemoryProblem(settings.memoryMb ?? REDIS_MEMORY_MB.usual));
      refuse(addRedisProblem(await plan(id, app, context.signal), { inherit, replace }));
      await runner
        .use(id, 'redis', context, async (redis, run) => {
          const all = await redis.list(run);
          const existing = all.find((each) => each.app === app);
          const { memoryMb = REDIS_MEMORY_MB.usual } = existing ?? settings;
          await redis.prepare(run, app, memoryMb);
          await notes.write(id, [...appsOf(all), app]);
          await redis.add(run, app, { inherit, replace, ...settings });
        })
        .finally(() => deps.observer.refresh(id));
    },

    async set(id: string, app: string, settings: Partial<RedisSettings>, context: OperationContext) {
      const { memoryMb } = settings;
      refuse(memoryMb === undefined ? undefined : redisMemoryProblem(memoryMb));
      await find(id, app, context.signal);
      if (memoryMb !== undefined)
        await runner.use(id, 'redis', context, (redis, run) => redis.prepare(run, app, memoryMb));
      await ask(id, 'redis', 'setRedis', { app, ...settings }, context);
    },

    async destroy(id: string, app: string, context: OperationContext) {
      await find(id, app, context.signal);
      await ask(id, 'redis', 'destroyRedis', { app }, context);
    },

    async runCli(
      id: string,
      app: string,
      input: CommandTerminal | string,
      context: OperationContext,
    ): Promise<CommandOutput> {
      if (typeof input === 'string' && input.length > MAX_COMMANDS_LENGTH)
        refuse(`The commands have more than ${MAX_COMMANDS_LENGTH} characters. Send them in parts.`);
      return await runner.use(id, 'redis', context, (redis, run) => {
        refuse(run.platform.apps.rules.appNameProblem(app));
        return redis.runCli(run, app, input);
      });
    },

    dispose: () => subscription.dispose(),
  };
}
