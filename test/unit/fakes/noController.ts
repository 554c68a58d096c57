import { ClusterError } from '../../../src/core/model/errors';
import type { Controller, ControllerApi } from '../../../src/platforms/deis/clients/controllerApi';

const refuse = (): Promise<never> =>
  Promise.reject(new ClusterError('The Deis controller is not running.', { code: 'controllerUnavailable' }));

const controller: Controller = {
  listUsers: refuse,
  listKeys: refuse,
  addKey: refuse,
  listApps: refuse,
  createApp: refuse,
  destroyApp: refuse,
  listProcesses: refuse,
  scale: refuse,
  getConfig: refuse,
  setConfig: refuse,
  listDomains: refuse,
  addDomain: refuse,
  removeDomain: refuse,
  deploy: refuse,
  listBuilds: refuse,
  listReleases: refuse,
  rollBack: refuse,
  readLogs: refuse,
};

/** A cluster without a controller. */
export const noController: ControllerApi = {
  isUp: () => Promise.resolve(false),
  register: refuse,
  login: refuse,
  isRegistrationOpen: refuse,
  cancelAccount: refuse,
  open: () => controller,
};
