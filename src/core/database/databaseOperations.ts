import type { DataKeeper } from '../operations/appNotes';
import type { OperatorParts } from '../operations/operatorParts';
import { required } from '../model/cluster/abilities';
import { refuse } from '../model/apps/appRules';
import {
  addDatabaseProblem,
  describeDataAtRisk,
  type AddDatabaseChoices,
  type AppBeforeDatabase,
  type DatabaseSnapshot,
  type UrlScheme,
} from '../model/data/database';
import { databaseIdOf, additionalNamesProblem, variableOf } from '../model/data/databaseNames';
import { ClusterError, ignoring, messageOf, notFound } from '../model/errors';
import type { OperationContext } from '../model/cluster/requests';
import { isBilled } from '../model/machines/providers';
import type { CommandOutput, CommandTerminal } from '../ports/apps';
import type { Databases } from '../ports/database';
import type { Disposable } from '../ports/host';
import type { PlatformRun } from '../ports/platform';
import { record } from '../ports/step';
import { DatabaseNotes } from './databaseNotes';
import { TUNNEL_HOST, Tunnels } from './tunnels';
import { createAsk } from '../operations/ask';

const MAX_SCRIPT_LENGTH = 1_000_000;
/** A node reports less memory than its size, because the kernel keeps a part. */
const REPORTED_SHARE = 0.8;

/** What Add Database would do. The inherited fields describe the app's own database. */
export interface DatabasePlan extends AppBeforeDatabase {
  /** One for each name that was asked for. */
  readonly additional: readonly AppBeforeDatabase[];
  readonly appExists: boolean;
  readonly isDeployed: boolean;
  /** Absent: the nodes are set up. */
  readonly setup?: {
    readonly facts: readonly string[];
    readonly steps: readonly string[];
    readonly nodeMb: number;
    readonly hasSmallNodes: boolean;
  };
}

interface AddDatabaseOptions extends Partial<AddDatabaseChoices> {
  /** Adds these additional databases instead of the app's own. */
  readonly names?: readonly string[] | undefined;
}

/** The databases of apps. `Databases` says what the calls of the same names do. */
export interface DatabaseOperations extends Disposable, DataKeeper {
  /** Asks the nodes. Undefined: they don't run PostgreSQL. */
  read(clusterId: string, signal: AbortSignal): Promise<DatabaseSnapshot | undefined>;
  /** Without this check, a cluster that does not run PostgreSQL would report that its primary is unreachable. @throws ClusterError notFound */
  ensureExists(clusterId: string, app: string, signal: AbortSignal): Promise<void>;
  plan(clusterId: string, app: string, signal: AbortSignal, names?: readonly string[]): Promise<DatabasePlan>;
  /** Sets up the nodes first, if that is needed. After a failure, the same call resumes. */
  add(clusterId: string, app: string, context: OperationContext, options?: AddDatabaseOptions): Promise<void>;
  setUrlScheme(clusterId: string, app: string, scheme: UrlScheme, context: OperationContext): Promise<void>;
  destroy(clusterId: string, app: string, context: OperationContext): Promise<void>;
  runPsql(
    clusterId: string,
    app: string,
    input: CommandTerminal | string,
    context: OperationContext,
  ): Promise<CommandOutput>;

  /** Opens a port on this computer's loopback. The address contains the password. */
  connect(clusterId: string, app: string, signal: AbortSignal, port?: number): Promise<{ url: string; port: number }>;
  disconnect(clusterId: string, app: string): void;
  localPortOf(clusterId: string, app: string): number | undefined;
}

type Work<T> = (databases: Databases, run: PlatformRun) => Promise<T>;

export function createDatabaseOperations(parts: OperatorParts): DatabaseOperations {
  const { deps, runner } = parts;
  const notes = new DatabaseNotes(parts);

  const find = async (id: string, app: string, signal: AbortSignal) =>
    (await read(id, signal))?.databases.find((each) => each.app === app);

  async function ensureExists(id: string, app: string, signal: AbortSignal): Promise<void> {
    if ((await find(id, app, signal)) === undefined) throw notFound(`The app "${app}" has no database.`, 'refresh');
  }

  async function useExisting<T>(id: string, app: string, context: OperationContext, work: Work<T>): Promise<T> {
    await ensureExists(id, app, context.signal);
    return await runner.use(id, 'databases', context, work);
  }

  const tunnels = new Tunnels(deps.userTools, (id, client, signal) =>
    runner
      .use(id, 'databases', { signal }, (databases, run) => databases.tunnel(run, client))
      .catch((error: unknown) => {
        if (!signal.aborted) deps.log.warn(`${id}: A connection to the database failed: ${messageOf(error)}`);
        throw error;
      }),
  );
  const subscription = deps.observer.onDidChange(() => {
    const clusters = deps.observer.snapshots();
    tunnels.close(({ clusterId }) => !clusters.some(({ id }) => id === clusterId));
    for (const { id, database, quorum, state } of clusters)
      if (database?.isCurrent === true && quorum?.isHeld === true && state !== 'destroying')
        notes.remember(id, database);
  });

  async function read(id: string, signal: AbortSignal): Promise<DatabaseSnapshot | undefined> {
    const reading = await runner.use(id, 'databases', { signal }, (databases, run) => databases.read(run));
    if (reading !== undefined) return reading.database;
    throw new ClusterError(`No node of ${parts.snapshotOf(id).name} answers. Check the nodes, then try again.`, {
      code: 'sshUnreachable',
      remedy: 'refresh',
    });
  }

  const plan: DatabaseOperations['plan'] = (id, app, signal, names) =>
    runner.use(id, 'databases', { signal }, async (databases, run) => {
      const { apps } = run.platform;
      refuse(apps.rules.appNameProblem(app) ?? (names && additionalNamesProblem(names)));
      const [database, details] = await Promise.all([
        read(id, signal),
        apps.readDetails(run, app).catch(ignoring('notFound')),
      ]);
      const describe = (name: string): AppBeforeDatabase => {
        const existing = database?.databases.find((each) => each.app === databaseIdOf(app, name))?.state;
        const hasOwnVariable = existing !== 'attached' && details?.configNames.includes(variableOf(name)) === true;
        return { app: databaseIdOf(app, name), existing, hasOwnVariable };
      };
      const facts = {
        ...describe(''),
        additional: names?.map(describe) ?? [],
        appExists: details !== undefined,
        isDeployed: details !== undefined && details.withImage.length > 0,
      };
      if (database?.isSetUp === true) return facts;
      const { nodeMb, setupSteps } = databases;
      await deps.observer.refresh(id);
      const { nodes } = parts.snapshotOf(id);
      const hasSmallNodes = nodes.some(({ vitals }) => (vitals?.memoryTotalMb ?? nodeMb) < nodeMb * REPORTED_SHARE);
      const steps = setupSteps.map(({ title }) => title);
      const effects = databases.describeSetup(nodes.length, run.provider.computer !== undefined);
      return { ...facts, setup: { facts: effects, steps, nodeMb, hasSmallNodes } };
    });

  const setUpNodes = (clusterId: string, context: OperationContext): Promise<void> =>
    runner.run({
      clusterId,
      context,
      activity: 'working',
      command: { title: 'Add Database', remedy: 'addDatabase' },
      needsQuorum: true,
      changesNodes: true,
      steps: (_, platform) => [
        ...required(platform, 'databases').setupSteps,
        {
          id: 'recordDatabaseServer',
          title: 'Finish the setup',
          observe: ({ journal }) => Promise.resolve(journal.data.hasDatabaseServer === true),
          apply: (run) => record(run, { hasDatabaseServer: true }),
        },
      ],
    });

  function disconnect(id: string, app: string): void {
    tunnels.close((each) => each.clusterId === id && each.app === app);
    parts.changed();
  }

  return {
    read,
    ensureExists,
    plan,

    async add(id, app, context, { inherit = false, replace = false, names: given } = {}) {
      const names = given && [...new Set(given)];
      const planned = await plan(id, app, context.signal, names);
      if (!planned.appExists) throw notFound(`There is no app named ${app}. Create it first.`, 'refresh');
      const wanted = names === undefined ? [planned] : planned.additional;
      for (const each of wanted) refuse(addDatabaseProblem(each, { inherit, replace }));
      if (planned.setup !== undefined) await setUpNodes(id, context);
      context.report(`Creating the database${wanted.length > 1 ? 's' : ''}`);
      await runner.use(id, 'databases', context, async (databases, run) => {
        for (const each of wanted) await notes.add(run, each.app);
        await databases.add(run, app, { inherit, replace }, names);
      });
      await deps.observer.refresh(id);
    },

    async setUrlScheme(id, app, scheme, context) {
      await createAsk(parts)(id, 'databases', 'setUrlScheme', { app, scheme }, context);
    },

    async destroy(id, app, context) {
      await useExisting(id, app, context, async (databases, run) => {
        await databases.destroy(run, app);
        await notes.remove(run, app);
      });
      disconnect(id, app);
      await deps.observer.refresh(id);
    },

    async runPsql(id, app, input, context) {
      if (typeof input === 'string' && input.length > MAX_SCRIPT_LENGTH)
        refuse(`The SQL has more than ${MAX_SCRIPT_LENGTH} characters. Split it, or restore it from a file.`);
      return await useExisting(id, app, context, (databases, run) => databases.runPsql(run, app, input));
    },

    async connect(id, app, signal, wanted) {
      const url = new URL(
        await runner.use(id, 'databases', { signal }, (databases, run) => databases.readUrl(run, app)),
      );
      const port = await tunnels.open(id, app, wanted);
      url.host = `${TUNNEL_HOST}:${port}`;
      parts.changed();
      return { url: url.href, port };
    },
    disconnect,
    localPortOf: (id, app) => tunnels.portOf(id, app),

    async findLoss(id, signal) {
      const data = await notes.findDataAtRisk(id, signal);
      return data && { sentence: describeDataAtRisk(data), hasBackups: data.lastBackupAt !== undefined };
    },
    forget: (id, { signal, deleteDatabases }, spec) =>
      notes.forget(id, deleteDatabases === true && (spec === undefined || isBilled(spec)), signal),

    dispose() {
      subscription.dispose();
      tunnels.close(() => true);
    },
  };
}
