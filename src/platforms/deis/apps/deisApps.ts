import { refuse, requireDomain } from '../../../core/model/apps/appRules';
import type { App, AppProcess } from '../../../core/model/cluster/apps';
import { ignoring } from '../../../core/model/errors';
import type { PlatformApps } from '../../../core/ports/apps';
import type { Controller } from '../clients/controllerApi';
import { readDetails } from './appDetails';
import {
  appNameProblem,
  commandProblem,
  configKeyProblem,
  configValueProblem,
  domainProblem,
  processTypeProblem,
  configTextProblem,
  MAX_NAME_LENGTH,
} from './appRules';
import { askController } from './askController';
import { callController, sendOnce } from './callController';
import { changeConfig } from './changeConfig';
import { imageProblem } from './imageName';
import { followLogs, readLogs } from './logs';
import { rollBack } from './rollBack';
import { refuseTakenAddress, refuseTakenDomain } from './routes';
import { runInApp } from './runInApp';
import { readProcessTypes } from './serving';
import { withController } from './withController';

/** Apps through the controller, as its administrator. */
export const deisApps: PlatformApps = {
  rules: {
    appNameProblem,
    commandProblem,
    configKeyProblem,
    configValueProblem,
    domainProblem,
    processTypeProblem,
    maxNameLength: MAX_NAME_LENGTH,
    imageProblem,
  },
  refusals: ['controllerRefused'],

  list: (run) => withController(run, (controller) => controller.listApps()),
  readDetails: (run, app) => withController(run, (controller) => readDetails(controller, app, run.provider.clock)),
  readProcessTypes: (run, app) => withController(run, (controller) => readProcessTypes(controller, app)),
  readConfig: (run, app) => withController(run, (controller) => controller.getConfig(app)),
  readLogs,
  followLogs,
  // The controller answers before its database does.
  whenReady: askController,

  create(name) {
    const send = sendOnce(
      (controller) => controller.createApp(name),
      async (controller) =>
        (await controller.listApps()).find(({ id }) => id === name) ?? (await controller.createApp(name)),
    );
    return callController(async (controller, run) => {
      if (name !== undefined) await refuseTakenAddress(run, name);
      return await send(controller);
    });
  },

  destroy(app) {
    const send = (controller: Controller): Promise<void> => controller.destroyApp(app);
    // The first call may have destroyed it.
    const resume = (controller: Controller): Promise<void> => send(controller).catch(ignoring('notFound'));
    return callController(sendOnce(send, resume), {
      async progress(controller) {
        const left = (await controller.listProcesses(app)).length;
        return left === 1 ? '1 process left' : `${left} processes left`;
      },
    });
  },

  scale: (app, processes) =>
    callController((controller) => controller.scale(app, processes), { progress: countRunning(app, processes) }),

  setConfig(app, values) {
    // The length is checked later: a value that is too long may be shortened.
    for (const [name, value] of Object.entries(values)) {
      if (value !== null) refuse(configKeyProblem(name) ?? configTextProblem(value, name));
    }
    return callController(changeConfig(app, values), { isCancellable: false, progress: countRunning(app) });
  },

  addDomain: (app, domain) =>
    callController(async (controller, run) => {
      if ((await controller.listDomains(app)).includes(domain)) return;
      const names = (await controller.listApps()).map(({ id }) => id);
      await refuseTakenDomain(run, app, domain, names);
      await controller.addDomain(app, domain);
    }),

  removeDomain: (app, domain) =>
    callController(async (controller) => {
      requireDomain(app, domain, await controller.listDomains(app));
      await controller.removeDomain(app, domain);
    }),

  rollBack: (app, version) =>
    callController(rollBack(app, version), { isCancellable: false, progress: countRunning(app) }),

  run: runInApp,
};

const countRunning =
  (app: string, wanted?: App['structure']) =>
  async (controller: Controller): Promise<string> =>
    describeRunning(await controller.listProcesses(app), wanted);

type Process = Pick<AppProcess, 'type' | 'number' | 'release' | 'state'>;

const versionOf = ({ release }: Process): number => Number(release.slice(1));

/** `2 of 4 processes are up`. During a release the controller also lists the old processes, which do not count. */
export function describeRunning(all: readonly Process[], wanted?: App['structure']): string {
  const processes = wanted === undefined ? all : all.filter(({ type, number }) => number <= (wanted[type] ?? 0));
  const newest = Math.max(...processes.map(versionOf));
  const up = processes.filter((process) => process.state === 'up' && versionOf(process) === newest).length;
  const total =
    wanted === undefined
      ? new Set(processes.map(({ type, number }) => `${type}.${number}`)).size
      : Object.values(wanted).reduce((sum, number) => sum + number, 0);
  return total === 0 ? 'stopping the processes' : `${up} of ${total} processes are up`;
}
