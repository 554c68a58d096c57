import { MAX_PROCESSES } from '../defaults/apps';
import { required } from '../model/cluster/abilities';
import { ClusterError, isCancelled, type ErrorCode } from '../model/errors';
import { cleanDomain, refuse, type AppRules } from '../model/apps/appRules';
import { proxyCountProblem, settingsProblem, type AppSettings } from '../model/apps/appSettings';
import type { App, AppDetails, ClusterApps, ConfigChanges } from '../model/cluster/apps';
import type { OperatorParts } from '../operations/operatorParts';
import { withReplies } from '../operations/withReplies';
import type { Disposable } from '../ports/host';
import type { AppChange, CommandOutput, CommandTerminal, PlatformApps } from '../ports/apps';
import { unverified, type Run } from '../ports/step';
import type { OperationContext } from '../model/cluster/requests';
import { realTime } from '../watch/pollInterval';
import type { AppAddresses } from './appAddresses';
import { createAppReads } from './appReads';
import { AppWatch } from './appWatch';
import { saveData, type SavedData } from '../checks/saveData';
import { createFolderOperations, type FolderOperations } from '../folders/folderOperations';
import { createHttpsOperations, type HttpsOperations } from '../https/httpsOperations';
import type { JobResult } from '../model/apps/jobs';
import type { RollBackOptions } from '../model/deploys/rollBack';
import type { ConfigOptions } from '../model/deploys/releaseCommands';
import type { LogFilter, FoundLines } from '../model/apps/traffic';

/** These errors are answers from the platform, so there is no need to look for an underlying cause. */
const ANSWERS: readonly ErrorCode[] = ['notFound', 'loginRejected', 'invalidInput', 'locked'];

/** The apps of all clusters. `PlatformApps` says what each call does. */
export interface AppOperations extends Disposable {
  /** Polls until the returned handle is disposed. The tree calls it while it is visible. */
  watch(): Disposable;
  /** The last known apps. Undefined: never read. */
  appsOf(clusterId: string): ClusterApps | undefined;
  /** The last known details. While calls go on, they are kept up to date. */
  detailsOf(clusterId: string, app: string): AppDetails | undefined;
  /** Undefined unless calls of `detailsOf` keep them current. Reads nothing. */
  currentDetailsOf(clusterId: string, app: string): AppDetails | undefined;
  /** For other operations that have changed an app. */
  reread(clusterId: string): void;
  rulesOf(clusterId: string): AppRules;
  readonly folders: FolderOperations;

  list(clusterId: string, signal: AbortSignal): Promise<App[]>;
  readDetails(clusterId: string, app: string, signal: AbortSignal): Promise<AppDetails>;
  /** `types` also has those that were never started. */
  readScale(
    id: string,
    app: string,
    signal: AbortSignal,
  ): Promise<{ structure: App['structure']; types: readonly string[] }>;
  compareConfig(
    id: string,
    app: string,
    values: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<ConfigComparison>;
  readLogs(clusterId: string, app: string, lines: number, signal: AbortSignal): Promise<string>;
  searchLogs(clusterId: string, app: string, filter: LogFilter, context: OperationContext): Promise<FoundLines>;
  /** Copies the databases and uploads on the processes' own disks to a new folder in `into`. */
  saveData(clusterId: string, app: string, into: string, context: OperationContext): Promise<SavedData>;
  /** Returns a function that streams the log. Call that function again each time it resolves. */
  followLogs(
    id: string,
    app: string,
    lines: number,
  ): (signal: AbortSignal, write: (lines: readonly string[]) => void) => Promise<void>;

  create(clusterId: string, name: string | undefined, context: OperationContext): Promise<App>;
  destroy(clusterId: string, app: string, context: OperationContext): Promise<void>;
  scale(clusterId: string, app: string, processes: App['structure'], context: OperationContext): Promise<void>;
  setConfig(
    id: string,
    app: string,
    values: ConfigChanges,
    context: OperationContext,
    options?: ConfigOptions,
  ): Promise<string | undefined>;
  setSettings(id: string, app: string, changes: Partial<AppSettings>, context: OperationContext): Promise<void>;
  addDomain(clusterId: string, app: string, domain: string, context: OperationContext): Promise<void>;
  removeDomain(clusterId: string, app: string, domain: string, context: OperationContext): Promise<void>;
  rollBack(
    clusterId: string,
    app: string,
    version: number,
    context: OperationContext,
    options?: RollBackOptions,
  ): Promise<void>;
  run(
    clusterId: string,
    app: string,
    command: string,
    context: OperationContext,
    terminal?: CommandTerminal,
    built?: string,
  ): Promise<CommandOutput>;
  runJob(clusterId: string, app: string, name: string, context: OperationContext): Promise<JobResult>;
  findProxyProblem(clusterId: string, networks: readonly string[]): string | undefined;
  readTrustedProxies(clusterId: string, signal: AbortSignal): Promise<readonly string[]>;
  setTrustedProxies(clusterId: string, networks: readonly string[], context: OperationContext): Promise<void>;
  readonly addresses: AppAddresses;
  readonly https: HttpsOperations;
}

export function createAppOperations(parts: OperatorParts): AppOperations {
  const { deps, runner } = parts;
  const watch = new AppWatch({
    clusters: () => deps.observer.snapshots(),
    open: (clusterId, signal) => runner.open(clusterId, signal),
    time: realTime,
    log: deps.log,
    onDidChange: () => parts.changed(),
  });
  const subscription = deps.observer.onDidChange(() => watch.noticeChange());

  const appsOn = (id: string): PlatformApps => parts.platformOf(id).apps;
  const settingsOn = (id: string) => required(parts.platformOf(id), 'appSettings');
  const findProxyProblem: AppOperations['findProxyProblem'] = (id, networks) =>
    proxyCountProblem(networks) ?? networks.map((network) => settingsOn(id).networkProblem(network)).find(Boolean);

  const { read, explain, ...reads } = createAppReads(parts);

  /** Changes an app beside other work on the cluster, such as a node that is being replaced. Then updates the tree. */
  async function change<T>(
    id: string,
    app: string,
    title: string,
    context: OperationContext,
    work: AppChange<T>,
  ): Promise<T> {
    const { signal } = context;
    let result: { readonly value: T } | undefined;
    let refusal: unknown;
    const apply = async (run: Run): Promise<void> => {
      try {
        result = { value: await work(run, { title, signal }) };
      } catch (error) {
        // A cancelled plan would hide the error, and a plan that is not cancelled would take a declined question for a failure.
        if (signal.aborted === isCancelled(error) && !ClusterError.is(error, ...ANSWERS, ...appsOn(id).refusals))
          throw error;
        refusal = error;
      }
    };
    // The platform's answer is the result.
    const step = { id: 'app', title, observe: () => Promise.resolve(false), apply, verify: unverified };
    // The caller names the change, so only its details are reported.
    const report: OperationContext['report'] = (_step, _done, progress) => context.report(progress?.detail ?? '');
    try {
      await runner.runBeside(id, [step], { ...context, report }, { needsQuorum: true });
      if (result === undefined) throw refusal;
      return result.value;
    } catch (error) {
      return await explain(id, app, signal)(error);
    } finally {
      void watch.reread(id);
    }
  }

  return {
    watch: () => watch.watch(),
    appsOf: (id) => watch.appsOf(id),
    detailsOf: (id, app) => watch.detailsOf(id, app),
    currentDetailsOf: (id, app) => watch.currentDetailsOf(id, app),
    rulesOf: (id) => appsOn(id).rules,
    folders: createFolderOperations(parts, (id) => void watch.reread(id)),
    https: createHttpsOperations(parts, (id) => void watch.reread(id)),

    reread: (id) => void watch.reread(id),
    ...reads,
    readScale: (id, app, signal) =>
      createAppReads(withReplies(parts)).read(id, signal, async (apps, run) => {
        const [all, types] = await Promise.all([apps.list(run), apps.readProcessTypes(run, app)]);
        return { structure: all.find((each) => each.id === app)?.structure ?? {}, types };
      }),
    compareConfig: async (id, app, values, signal) =>
      compareConfig(
        await read(id, signal, (apps, run) => apps.readConfig(run, app)).catch(explain(id, app, signal)),
        values,
      ),
    readLogs: async (id, app, lines, signal) => await appsOn(id).readLogs(await runner.open(id, signal), app, lines),

    searchLogs: (id, app, filter, context) =>
      runner.use(id, 'traffic', context, (traffic, run) => traffic.searchLogs(run, app, filter)),

    saveData: (id, app, into, context) =>
      runner.use(id, 'checks', context, (checks, run) =>
        saveData({ app, into, report: (text) => run.report(text) }, (receiver) => checks.readData(run, app, receiver)),
      ),

    followLogs(id, app, lines) {
      const follow = appsOn(id).followLogs(app, lines);
      return async (signal, write) => await follow(await runner.open(id, signal), write);
    },

    async create(id, name, context) {
      if (name !== undefined) refuse(appsOn(id).rules.appNameProblem(name));
      return await change(id, name ?? '', `Create ${name ?? 'an app'}`, context, appsOn(id).create(name));
    },

    destroy: (id, app, context) => change(id, app, `Destroy ${app}`, context, appsOn(id).destroy(app)),

    async scale(id, app, processes, context) {
      const entries = Object.entries(processes);
      if (entries.length === 0) refuse('Enter the number of processes by type, such as { "web": 2 }.');
      for (const [type, number] of entries) {
        refuse(appsOn(id).rules.processTypeProblem(type));
        if (!Number.isInteger(number) || number < 0 || number > MAX_PROCESSES)
          refuse(`The number of ${type} processes must be a whole number from 0 to ${MAX_PROCESSES}.`);
      }
      const title = `Scale ${app} to ${entries.map(([type, number]) => `${number} ${type}`).join(', ')}`;
      await change(id, app, title, context, appsOn(id).scale(app, processes));
    },

    async setConfig(id, app, values, context, options) {
      if (Object.keys(values).length === 0) refuse('There are no variables to set.');
      const work = appsOn(id).setConfig(app, values, options);
      return await change(id, app, `Configure ${app}`, context, work);
    },

    async setSettings(id, app, changes, context) {
      refuse(settingsProblem(changes));
      const work = settingsOn(id).set(app, changes);
      await change(id, app, `Change the settings of ${app}`, context, work);
    },

    findProxyProblem,
    readTrustedProxies: (id, signal) => read(id, signal, (_, run) => settingsOn(id).readTrustedProxies(run)),
    async setTrustedProxies(id, networks, context) {
      refuse(findProxyProblem(id, networks));
      await change(id, '', 'Set the trusted proxies', context, settingsOn(id).setTrustedProxies(networks));
    },

    async addDomain(id, app, given, context) {
      const domain = cleanDomain(given);
      refuse(appsOn(id).rules.domainProblem(domain));
      await change(id, app, `Add ${domain} to ${app}`, context, appsOn(id).addDomain(app, domain));
    },

    removeDomain: (id, app, domain, context) =>
      change(id, app, `Remove ${domain} from ${app}`, context, appsOn(id).removeDomain(app, cleanDomain(domain))),

    async rollBack(id, app, version, context, options) {
      await change(id, app, `Roll back ${app} to v${version}`, context, appsOn(id).rollBack(app, version, options));
    },

    async run(id, app, command, context, terminal, built) {
      refuse(appsOn(id).rules.commandProblem(command));
      return await parts.operations.beside(id, context.signal, async (signal) => {
        const run = { ...(await runner.open(id, signal)), report: (text: string) => context.report(text) };
        const { processes = [] } = parts.snapshotOf(id);
        return await appsOn(id)
          .run(run, { app, command, terminal, built, processes })
          .catch(explain(id, app, signal));
      });
    },

    runJob: (id, app, name, context) =>
      runner
        .use(id, 'scheduledJobs', context, (scheduled, run) =>
          scheduled.runJob(run, app, name, () => {
            context.report('The job continues if you cancel');
            void watch.reread(id);
          }),
        )
        .finally(() => void watch.reread(id)),

    dispose() {
      subscription.dispose();
      watch.dispose();
    },
  };
}

/** What new values would do to an app's configuration. Names only: the values may be secrets. */
export interface ConfigComparison {
  readonly added: readonly string[];
  readonly changed: readonly string[];
  /** The variables that already have the same value, or that get no new value. */
  readonly kept: readonly string[];
}

type Config = Readonly<Record<string, string>>;

export function compareConfig(config: Config, values: Config): ConfigComparison {
  const names = Object.keys(values).sort();
  const added = names.filter((name) => !Object.hasOwn(config, name));
  const changed = names.filter((name) => Object.hasOwn(config, name) && config[name] !== values[name]);
  const kept = Object.keys(config).filter((name) => !changed.includes(name));
  return { added, changed, kept: kept.sort() };
}
