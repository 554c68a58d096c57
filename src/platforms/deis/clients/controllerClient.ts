import { ClusterError } from '../../../core/model/errors';
import type { HttpReply, NodeConnection } from '../../../core/ports/nodeConnection';
import {
  looksLikeTime,
  parseApp,
  parseApps,
  parseBuilds,
  parseConfig,
  parseDomains,
  parseKeys,
  parseLogin,
  parseProcesses,
  parseReleases,
  parseUser,
  parseUsers,
} from './controller';
import type { Controller, ControllerApi } from './controllerApi';
import { call, describeRefusal, send, type Call } from './controllerCall';
import type { EtcdApi } from './etcdApi';

/** The controller waits up to 20 minutes for each new process. */
const START_MS = 25 * 60_000;
/** More than any list of a small cluster. */
const PAGE = '?page_size=1000';
const MOVING = "The platform's registry or database may be moving to another node: try again in a minute.";

/** `watchMs`: see `Call`. */
export function createControllerApi(etcd: EtcdApi, watchMs?: number): ControllerApi {
  return {
    async isUp(node, signal) {
      try {
        await call(etcd, node, { method: 'GET', path: '/', signal });
        return true;
      } catch (error) {
        signal?.throwIfAborted();
        // A call without login is answered with 401, or with 404 by later versions.
        if (ClusterError.is(error, 'loginRejected', 'notFound')) return true;
        if (ClusterError.is(error, 'controllerUnavailable')) return false;
        throw error;
      }
    },

    async register(node, user, { token, signal }) {
      return parseUser(
        (await call(etcd, node, { method: 'POST', path: '/auth/register/', body: user, token, signal })).body,
      );
    },

    async login(node, username, password, signal) {
      const body = { username, password };
      try {
        return parseLogin((await call(etcd, node, { method: 'POST', path: '/auth/login/', body, signal })).body);
      } catch (error) {
        if (!ClusterError.is(error, 'controllerRefused')) throw error;
        throw new ClusterError(`The Deis controller rejected the password of "${username}".`, {
          code: 'loginRejected',
          remedy: 'logIn',
          cause: error,
        });
      }
    },

    async isRegistrationOpen(node, { token, signal }) {
      // The controller checks the permission first, then refuses a registration without a username.
      const reply = await send(etcd, node, { method: 'POST', path: '/auth/register/', body: {}, token, signal });
      if (reply.status === 400) return true;
      if (reply.status === 401 || reply.status === 403) return false;
      throw describeRefusal(reply);
    },

    async cancelAccount(node, token, signal) {
      await call(etcd, node, { method: 'DELETE', path: '/auth/cancel/', token, signal });
    },

    open: (node, token, signal) => openController(etcd, node, { token, signal, watchMs }),
  };
}

function openController(
  etcd: EtcdApi,
  node: NodeConnection,
  login: Pick<Call, 'token' | 'signal' | 'watchMs'>,
): Controller {
  const request = (method: Call['method'], path: string, body?: unknown, timeoutMs?: number): Promise<HttpReply> =>
    call(etcd, node, { ...login, method, path, body, ...(timeoutMs === undefined ? {} : { timeoutMs }) });
  /** The controller answers 500 if it can't pull an image, put it into the platform's registry or write to its database. */
  const release = async (path: string, body: unknown, problem: string): Promise<void> => {
    const reply = await send(etcd, node, { ...login, method: 'POST', path, body, timeoutMs: START_MS });
    if (reply.status === 500) throw new ClusterError(problem, { code: 'controllerRefused' });
    if (reply.status >= 400) throw describeRefusal(reply);
  };
  const read = async (path: string): Promise<string> => (await request('GET', path)).body;
  const appPath = (app: string, rest = ''): string => `/apps/${encodeURIComponent(app)}/${rest}`;
  return {
    listUsers: async () => parseUsers(await read(`/users${PAGE}`)),

    listKeys: async () => parseKeys(await read(`/keys${PAGE}`)),
    async addKey(id, publicKey) {
      await request('POST', '/keys/', { id, public: publicKey });
    },

    listApps: async () => parseApps(await read(`/apps${PAGE}`)),
    createApp: async (id) => parseApp((await request('POST', '/apps/', id === undefined ? {} : { id })).body),
    async destroyApp(app) {
      await request('DELETE', appPath(app), undefined, START_MS);
    },

    listProcesses: async (app) => parseProcesses(await read(appPath(app, `containers/${PAGE}`))),
    async scale(app, structure) {
      await request('POST', appPath(app, 'scale/'), structure, START_MS);
    },

    async getConfig(app) {
      const config = parseConfig(await read(appPath(app, 'config/')));
      // The controller shows a time with +00:00, on which releases fail, with a Z, which is harmless. etcd has the text that was set.
      for (const [name, value] of Object.entries(config)) {
        if (!value.endsWith('Z') || !looksLikeTime(value.slice(0, -1))) continue;
        const set = await etcd.getKey(node, `/deis/config/${app}/${name.toLowerCase()}`, login.signal);
        if (set?.endsWith('+00:00') === true && set.startsWith(value.slice(0, -1))) config[name] = set;
      }
      return config;
    },
    async setConfig(app, values) {
      const path = appPath(app, 'config/');
      const reply = await send(etcd, node, { ...login, method: 'POST', path, body: { values }, timeoutMs: START_MS });
      // "Config changes already in progress."
      if (reply.status === 409) {
        throw new ClusterError(`Another change to ${app} is running. Try again when it has finished.`, {
          code: 'locked',
          remedy: 'refresh',
        });
      }
      if (reply.status >= 400) throw describeRefusal(reply);
    },

    listDomains: async (app) => parseDomains(await read(appPath(app, `domains/${PAGE}`))),
    async addDomain(app, domain) {
      await request('POST', appPath(app, 'domains/'), { domain });
    },
    async removeDomain(app, domain) {
      await request('DELETE', appPath(app, `domains/${encodeURIComponent(domain)}`));
    },

    async deploy(app, build) {
      const other =
        build.sha === undefined
          ? " Otherwise the image may be private, or Docker Hub's pull limit is reached: check its name, or try again in an hour."
          : '';
      const problem = `The Deis controller can't release ${build.image}. ${MOVING}${other}`;
      await release(appPath(app, 'builds/'), build, problem);
    },
    listBuilds: async (app) =>
      parseBuilds(await read(appPath(app, `builds/${PAGE}`)), await read(appPath(app, `releases/${PAGE}`))),
    listReleases: async (app) => parseReleases(await read(appPath(app, `releases/${PAGE}`))),
    async rollBack(app, version) {
      // It answers so too when the health check fails.
      const problem = `The Deis controller can't run v${version} of ${app}. Run Show App Logs to see whether its processes fail. ${MOVING}`;
      await release(appPath(app, 'releases/rollback/'), { version }, problem);
    },

    readLogs: async (app, lines) => await read(appPath(app, `logs/?log_lines=${lines}`)),
  };
}
