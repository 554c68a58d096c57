import { ClusterError } from '../model/errors';
import type { App, AppDetails, ClusterApps } from '../model/apps';
import type { OperatorParts } from '../cluster/operatorParts';
import type { Disposable } from '../ports/disposable';
import type { Run } from '../ports/step';
import type { OperationContext } from '../model/requests';
import { realTime } from '../watch/pollInterval';
import { createAppAddresses, type AppAddresses } from './appAddresses';
import { readDetails } from '../../platforms/deis/apps/appDetails';
import {
  appNameProblem,
  commandProblem,
  configKeyProblem,
  configTextProblem,
  MAX_PROCESSES,
  parseAppDomain,
  processTypeProblem,
} from '../../platforms/deis/apps/appRules';
import { AppWatch } from './appWatch';
import { askController } from '../../platforms/deis/apps/askController';
import { parseLog } from '../../platforms/deis/apps/parseLog';
import { callController, sendOnce } from '../../platforms/deis/apps/callController';
import { changeConfig } from '../../platforms/deis/apps/changeConfig';
import type { CommandOutput, CommandTerminal } from '../../platforms/deis/apps/commandContainer';
import { readCommandImage } from '../../platforms/deis/apps/commandImage';
import type { ConfigChanges } from '../../platforms/deis/apps/configRules';
import type { Controller } from '../../platforms/deis/clients/controllerApi';
import { rollBack } from '../../platforms/deis/apps/rollBack';
import { allowLongDomains, refuseTakenAddress, refuseTakenDomain } from '../../platforms/deis/apps/routes';
import { runInApp } from '../../platforms/deis/apps/runInApp';
import { readProcessTypes } from '../../platforms/deis/apps/serving';
import { withController } from '../../platforms/deis/apps/withController';

/** Apps on the platform. Every call needs the administrator's login and rejects with `loginRejected` without it. */
export interface AppOperations extends Disposable {
  /** Polls until the returned handle is disposed. The tree calls it while it is visible. */
  watch(): Disposable;
  /** The last known apps. Undefined: never read. */
  appsOf(clusterId: string): ClusterApps | undefined;
  /** The last known details. While calls go on, they are kept up to date. */
  detailsOf(clusterId: string, app: string): AppDetails | undefined;

  list(clusterId: string, signal: AbortSignal): Promise<App[]>;
  readDetails(clusterId: string, app: string, signal: AbortSignal): Promise<AppDetails>;
  /** Without a name, the controller chooses one. */
  create(clusterId: string, name: string | undefined, context: OperationContext): Promise<App>;
  destroy(clusterId: string, app: string, context: OperationContext): Promise<void>;
  /** The process types that can be scaled. None: the app was never deployed. */
  readProcessTypes(clusterId: string, app: string, signal: AbortSignal): Promise<readonly string[]>;
  /** Other process types keep their number. */
  scale(
    clusterId: string,
    app: string,
    processes: Readonly<Record<string, number>>,
    context: OperationContext,
  ): Promise<void>;
  /** Makes a new release. If it fails, the app keeps its earlier configuration. Resolves with what is still wrong with the new one. */
  setConfig(
    clusterId: string,
    app: string,
    values: ConfigChanges,
    context: OperationContext,
  ): Promise<string | undefined>;
  addDomain(clusterId: string, app: string, domain: string, context: OperationContext): Promise<void>;
  removeDomain(clusterId: string, app: string, domain: string, context: OperationContext): Promise<void>;
  /** Makes a new release with the image and the configuration of an earlier one. */
  rollBack(clusterId: string, app: string, version: number, context: OperationContext): Promise<void>;
  readLogs(clusterId: string, app: string, lines: number, signal: AbortSignal): Promise<string>;
  /** Runs a command in a new container of the app. With a `terminal`, the output goes there and the command can ask questions. */
  run(
    clusterId: string,
    app: string,
    command: string,
    context: OperationContext,
    terminal?: CommandTerminal,
  ): Promise<CommandOutput>;
  readonly addresses: AppAddresses;
}

export function createAppOperations(parts: OperatorParts): AppOperations {
  const { observer, log } = parts.deps;
  const watch = new AppWatch({
    clusters: () => observer.snapshots(),
    open: (clusterId, signal) => parts.jobs.open(clusterId, signal),
    withController,
    time: realTime,
    log,
    onDidChange: () => parts.changed(),
  });
  const subscription = observer.onDidChange(() => watch.noticeChange());

  async function read<T>(
    clusterId: string,
    signal: AbortSignal,
    work: (controller: Controller) => Promise<T>,
  ): Promise<T> {
    const run = await parts.jobs.open(clusterId, signal);
    // The controller answers before its database does.
    return await askController(run, () => withController(run, work));
  }

  async function readApp<T>(
    clusterId: string,
    app: string,
    signal: AbortSignal,
    work: (controller: Controller, app: string) => Promise<T>,
  ): Promise<T> {
    try {
      return await read(clusterId, signal, (controller) => work(controller, app));
    } catch (error) {
      throw ClusterError.is(error, 'notFound') ? await unknownApp(clusterId, app, error, signal) : error;
    }
  }

  /** Changes something of one app, then updates the tree. */
  async function change<T>(
    clusterId: string,
    app: string,
    context: OperationContext,
    options: {
      readonly title: string;
      readonly work: (controller: Controller, run: Run) => Promise<T>;
      readonly isCancellable?: boolean;
      readonly progress?: (controller: Controller) => Promise<string>;
    },
  ): Promise<T> {
    const work = async (controller: Controller, run: Run): Promise<T> => {
      // Most changes move processes to other ports, which the routers must learn.
      await allowLongDomains(run);
      return await options.work(controller, run);
    };
    try {
      return await callController(parts, { clusterId, context, ...options, work });
    } catch (error) {
      throw ClusterError.is(error, 'notFound') ? await unknownApp(clusterId, app, error, context.signal) : error;
    } finally {
      void watch.refresh(clusterId);
    }
  }

  /** The controller answers `Not found.` for an app as for a domain or a release of it. */
  async function unknownApp(id: string, app: string, cause: ClusterError, signal: AbortSignal): Promise<unknown> {
    const names = await read(id, signal, async (controller) => (await controller.listApps()).map((one) => one.id));
    if (names.includes(app)) return cause;
    const hint = names.length === 0 ? 'There are no apps yet.' : `Its apps: ${names.join(', ')}.`;
    return new ClusterError(`Cluster ${id} has no app "${app}". ${hint}`, {
      code: 'notFound',
      remedy: 'refresh',
      cause,
    });
  }

  return {
    watch: () => watch.watch(),
    appsOf: (clusterId) => watch.appsOf(clusterId),
    detailsOf: (clusterId, app) => watch.detailsOf(clusterId, app),
    addresses: createAppAddresses(parts),

    list: (clusterId, signal) => read(clusterId, signal, (controller) => controller.listApps()),

    readDetails: (clusterId, app, signal) => readApp(clusterId, app, signal, readDetails),

    async create(clusterId, name, context) {
      refuse(name === undefined ? undefined : appNameProblem(name));
      const send = sendOnce(
        (controller) => controller.createApp(name),
        async (controller) => {
          const created = (await controller.listApps()).find(({ id }) => id === name);
          return created ?? (await controller.createApp(name));
        },
      );
      return await change(clusterId, name ?? '', context, {
        title: name === undefined ? 'Create an app' : `Create ${name}`,
        async work(controller, run) {
          if (name !== undefined) await refuseTakenAddress(run, name);
          return await send(controller);
        },
      });
    },

    destroy: (clusterId, app, context) =>
      change(clusterId, app, context, {
        title: `Destroy ${app}`,
        work: sendOnce(
          (controller) => controller.destroyApp(app),
          async (controller) => {
            try {
              await controller.destroyApp(app);
            } catch (error) {
              if (!ClusterError.is(error, 'notFound')) throw error; // The first call has destroyed it.
            }
          },
        ),
        progress: async (controller) => {
          const left = (await controller.listProcesses(app)).length;
          return left === 1 ? '1 process left' : `${left} processes left`;
        },
      }),

    readProcessTypes: (clusterId, app, signal) =>
      read(clusterId, signal, (controller) => readProcessTypes(controller, app)),

    async scale(clusterId, app, processes, context) {
      const entries = Object.entries(processes);
      if (entries.length === 0) refuse('Enter the number of processes by type, such as { "web": 2 }.');
      for (const [type, number] of entries) {
        refuse(processTypeProblem(type));
        if (!Number.isInteger(number) || number < 0 || number > MAX_PROCESSES)
          refuse(`The number of ${type} processes must be a whole number from 0 to ${MAX_PROCESSES}.`);
      }
      await change(clusterId, app, context, {
        title: `Scale ${app} to ${entries.map(([type, number]) => `${number} ${type}`).join(', ')}`,
        work: (controller) => controller.scale(app, processes),
        progress: (controller) => countRunning(controller, app, processes),
      });
    },

    async setConfig(clusterId, app, values, context) {
      const names = Object.keys(values);
      if (names.length === 0) refuse('There are no values to set.');
      for (const [name, value] of Object.entries(values)) {
        if (value !== null) refuse(configKeyProblem(name) ?? configTextProblem(value, name));
      }
      return await change(clusterId, app, context, {
        title: `Configure ${app}`,
        isCancellable: false,
        work: changeConfig(app, values),
        progress: (controller) => countRunning(controller, app),
      });
    },

    async addDomain(clusterId, app, domain, context) {
      const parsed = parseAppDomain(domain);
      if ('problem' in parsed) throw new ClusterError(parsed.problem, { code: 'invalidInput' });
      await change(clusterId, app, context, {
        title: `Add ${parsed.domain} to ${app}`,
        work: async (controller, run) => {
          if ((await controller.listDomains(app)).includes(parsed.domain)) return;
          const names = (await controller.listApps()).map(({ id }) => id);
          await refuseTakenDomain(run, app, parsed.domain, names);
          await controller.addDomain(app, parsed.domain);
        },
      });
    },

    removeDomain: (clusterId, app, domain, context) =>
      change(clusterId, app, context, {
        title: `Remove ${domain} from ${app}`,
        work: async (controller) => {
          const domains = await controller.listDomains(app);
          if (!domains.includes(domain)) {
            refuse(`${app} has no domain ${domain}. Its domains: ${domains.join(', ') || 'none'}.`);
          }
          await controller.removeDomain(app, domain);
        },
      }),

    rollBack: (clusterId, app, version, context) =>
      change(clusterId, app, context, {
        title: `Roll back ${app} to v${version}`,
        isCancellable: false,
        work: rollBack(app, version),
        progress: (controller) => countRunning(controller, app),
      }),

    async readLogs(clusterId, app, lines, signal) {
      // Called every few seconds to follow the log, which shows why there is none.
      const run = await parts.jobs.open(clusterId, signal);
      return parseLog(await withController(run, (controller) => controller.readLogs(app, lines)));
    },

    async run(clusterId, app, command, context, terminal) {
      refuse(commandProblem(command));
      let result: CommandOutput | undefined;
      await parts.operations.beside(clusterId, context.signal, async (signal) => {
        context.report(`Reading the release of ${app}`);
        const image = await readApp(clusterId, app, signal, readCommandImage);
        const run = { ...(await parts.jobs.open(clusterId, signal)), report: (text: string) => context.report(text) };
        result = await runInApp(run, { app, image, command, terminal }, parts.snapshotOf(clusterId).units);
      });
      if (result === undefined) throw new TypeError('The command ended without a result.');
      return result;
    },

    dispose() {
      subscription.dispose();
      watch.dispose();
    },
  };
}

/** @throws ClusterError invalidInput, if there is a problem */
function refuse(problem: string | undefined): void {
  if (problem !== undefined) throw new ClusterError(problem, { code: 'invalidInput' });
}

/** `2 of 4 processes are up`. */
async function countRunning(
  controller: Controller,
  app: string,
  wanted?: Readonly<Record<string, number>>,
): Promise<string> {
  const all = await controller.listProcesses(app);
  const processes = wanted === undefined ? all : all.filter(({ type }) => wanted[type] !== undefined);
  const total =
    wanted === undefined ? processes.length : Object.values(wanted).reduce((sum, number) => sum + number, 0);
  return `${processes.filter(({ state }) => state === 'up').length} of ${total} processes are up`;
}
