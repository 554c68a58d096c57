import type { IncomingMessage, ServerResponse } from 'node:http';
import type { HttpHandler } from '../../../ports';
import { splitReference } from '../../docker/images';
import type { ContainerContext } from '../context';
import { MAX_BODY_BYTES, readBody, send, sendJson, targetOf } from '../http';
import * as apps from './appRoutes';
import type { Call, Reply, UserCall } from './call';
import * as certificates from './certificateRoutes';
import * as domains from './domainRoutes';
import { forbidden, Refusal, unauthorized } from './errors';
import * as keys from './keyRoutes';
import { Platform } from './platform';
import * as releases from './releaseRoutes';
import { runCommand } from './runCommand';
import * as users from './userRoutes';
import { reportIfUnexpected } from '../../../unexpected';

type Route = (call: Call) => Reply | Promise<Reply>;
type UserRoute = (call: UserCall) => Reply | Promise<Reply>;
type Methods = Readonly<Record<string, Route>>;

/** Of an image with another kind of tag, such as `latest`. */
const DEFAULT_VERSION = '1.13.4';
const SERVER_ERROR = '<h1>Server Error (500)</h1>';

const user =
  (route: UserRoute): Route =>
  (call) =>
    route({ ...call, user: users.userOf(call) });

/** deis-builder has a key of its own. */
const builder =
  (route: UserRoute): Route =>
  (call) => {
    const key = call.context.etcd.peek('/deis/controller/builderKey');
    if (key === undefined || call.headers['x-deis-builder-auth'] !== key) throw forbidden();
    return releases.byBuilder(route)(call);
  };

/** Parts of a path in braces are given to the route by name. The slash at the end may be missing. */
const ROUTES: readonly (readonly [path: string, methods: Methods])[] = [
  ['/', { GET: user(() => ({ status: 200, body: {} })) }],
  ['/auth/register', { POST: users.register }],
  ['/auth/login', { POST: users.logIn }],
  ['/auth/passwd', { POST: user(users.changePassword) }],
  ['/auth/tokens', { POST: user(users.regenerateToken) }],
  ['/auth/cancel', { DELETE: user(users.cancelAccount) }],
  ['/users', { GET: user(users.listUsers) }],
  ['/admin/perms', { GET: user(users.listAdmins), POST: user(users.addAdmin) }],
  ['/admin/perms/{username}', { DELETE: user(users.removeAdmin) }],
  ['/keys', { GET: user(keys.listKeys), POST: user(keys.addKey) }],
  ['/keys/{key}', { GET: user(keys.showKey), DELETE: user(keys.removeKey) }],
  ['/certs', { GET: user(certificates.listCertificates), POST: user(certificates.addCertificate) }],
  ['/certs/{name}', { GET: user(certificates.showCertificate), DELETE: user(certificates.removeCertificate) }],
  ['/hooks/config', { POST: builder(releases.builderConfig) }],
  ['/hooks/build', { POST: builder(releases.builderBuild) }],
  ['/hooks/push', { POST: builder(releases.builderPush) }],
  ['/apps', { GET: user(apps.listApps), POST: user(apps.createApp) }],
  ['/apps/{app}', { GET: user(apps.showApp), POST: user(apps.updateApp), DELETE: user(apps.destroyApp) }],
  ['/apps/{app}/scale', { POST: user(apps.scaleApp) }],
  ['/apps/{app}/logs', { GET: user(apps.readLogs) }],
  ['/apps/{app}/run', { POST: user(runCommand) }],
  ['/apps/{app}/containers', { GET: user(apps.listProcesses) }],
  ['/apps/{app}/containers/restart', { POST: user(apps.restartProcesses) }],
  ['/apps/{app}/containers/{type}/restart', { POST: user(apps.restartProcesses) }],
  ['/apps/{app}/containers/{type}/{num}/restart', { POST: user(apps.restartProcesses) }],
  ['/apps/{app}/containers/{type}/{num}', { GET: user(apps.showProcess) }],
  ['/apps/{app}/containers/{type}', { GET: user(apps.listProcesses) }],
  ['/apps/{app}/config', { GET: user(releases.showConfig), POST: user(releases.changeConfig) }],
  ['/apps/{app}/builds', { GET: user(releases.listBuilds), POST: user(releases.createBuild) }],
  ['/apps/{app}/releases', { GET: user(releases.listReleases) }],
  ['/apps/{app}/releases/rollback', { POST: user(releases.rollBack) }],
  ['/apps/{app}/releases/v{version}', { GET: user(releases.showRelease) }],
  ['/apps/{app}/domains', { GET: user(domains.listDomains), POST: user(domains.addDomain) }],
  ['/apps/{app}/domains/{domain}', { DELETE: user(domains.removeDomain) }],
  ['/apps/{app}/perms', { GET: user(users.listPermissions), POST: user(users.addPermission) }],
  ['/apps/{app}/perms/{username}', { DELETE: user(users.removePermission) }],
];

const PATTERNS = ROUTES.map(
  ([path, methods]) => [new RegExp(`^/v1${path.replace(/\{(\w+)\}/g, '(?<$1>[^/]+)')}/?$`), methods] as const,
);

/** The REST API of Deis 1.13, version 1.7. */
export function controllerHandler(context: ContainerContext): HttpHandler {
  const platform = new Platform(context);
  return (request, response) => {
    const { path, query } = targetOf(request);
    if (/^\/healthz?\/?$/.test(path)) {
      send(response, 200, 'OK');
      return;
    }
    answer({ context, platform, request, path, query }).then(
      (reply) => write(context, response, reply),
      (error: unknown) => {
        reportIfUnexpected(error);
        if (context.signal.aborted) {
          response.destroy();
          return;
        }
        if (!(error instanceof Refusal)) {
          context.log(`ERROR Internal Server Error: ${path}`);
          context.log(error instanceof Error ? error.message : String(error));
        }
        write(context, response, error instanceof Refusal ? error : { status: 500, text: SERVER_ERROR });
      },
    );
  };
}

interface Asked {
  readonly context: ContainerContext;
  readonly platform: Platform;
  readonly request: IncomingMessage;
  readonly path: string;
  readonly query: URLSearchParams;
}

async function answer({ context, platform, request, path, query }: Asked): Promise<Reply> {
  const method = request.method ?? 'GET';
  const [pattern, methods] = PATTERNS.find(([candidate]) => candidate.test(path)) ?? [];
  if (pattern === undefined || methods === undefined) return { status: 404, text: '<h1>Not Found</h1>' };
  const route = methods[method];
  const text = await readBody(request);
  if (Buffer.byteLength(text) > MAX_BODY_BYTES) throw new Refusal(413, { detail: 'The request body is too large.' });
  const body = bodyOf(text);
  const groups = Object.entries(pattern.exec(path)?.groups ?? {});
  const call: Call = {
    context,
    platform,
    database: platform.database,
    method,
    url: path,
    query,
    body,
    path: Object.fromEntries(groups.map(([name, value]) => [name, decode(value)])),
    headers: Object.fromEntries(Object.entries(request.headers).map(([name, value]) => [name, String(value)])),
  };
  if (route === undefined) {
    if (call.headers['authorization'] === undefined) throw unauthorized();
    throw new Refusal(405, { detail: `Method '${method}' not allowed.` });
  }
  const reply = await route(call);
  await context.inside.filesSaved();
  return reply;
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** JSON, or a form. @throws Refusal 400 */
function bodyOf(text: string): Readonly<Record<string, unknown>> {
  if (text.trim() === '') return {};
  if (!/^\s*[[{"\d]/.test(text)) return Object.fromEntries(new URLSearchParams(text));
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? { ...value } : {};
  } catch (error) {
    throw new Refusal(400, { detail: `JSON parse error - ${error instanceof Error ? error.message : ''}` });
  }
}

function write({ record }: ContainerContext, response: ServerResponse, reply: Reply): void {
  const { status, body, text, headers } = reply;
  const version = /^v(\d+\.\d+\.\d+)$/.exec(splitReference(record.image).tag)?.[1] ?? DEFAULT_VERSION;
  const all = { DEIS_API_VERSION: '1.7', DEIS_PLATFORM_VERSION: version, ...headers };
  if (text !== undefined) send(response, status, text, all);
  else if (status === 204 || body === undefined) send(response, status, '', all);
  else sendJson(response, status, body, all);
}
