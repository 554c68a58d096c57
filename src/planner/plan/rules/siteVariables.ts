/** The variables by which the two apps of a site know each other: the front end's for its API, and the API's for its allowed origin. */
import { referenceTo as refer } from '../../../core/deploy/file/references';
import { isPublicName, withoutPublicPrefix } from '../../../core/model/apps/buildVariables';
import { isLocal } from '../../../core/deploy/env/hosts';
import { findText, type Code } from '../../../core/deploy/project/facts/code';
import { isNear, itemsOf, keptItemsOf, listLike } from './addresses';
import {
  findPathByUse,
  isBaseOfFrontEnd,
  isOnlyInConfiguration,
  isPartOfAddress,
  lacksApiSegment,
  needsWholeAddress,
} from './apiCalls';
import type { Site } from './site';
import { examine, type Surroundings, type ExaminedVariable } from './examinedVariable';
import { consistsOf } from '../../../core/deploy/env/nameWords';
import { isPlaceholder, sampleOf } from './variableSigns';

const OF_ADDRESS = 'APP BASE ROOT URL URI HOST ORIGIN ENDPOINT ADDRESS DOMAIN PUBLIC PROD PRODUCTION';
const OF_API = `${OF_ADDRESS} API BACK END SERVER REST HTTP GRAPHQL WS SOCKET WEBSOCKET IO INTERNAL PROXY TARGET REACT NEXT NUXT DJANGO FAST EXPRESS`;
const OF_FRONT_END = `${OF_ADDRESS} CORS ALLOW ALLOWED TRUSTED WHITELIST ORIGINS URLS CLIENT FRONT END FE WEB UI SIDE BACKEND DJANGO CSRF SOCKET`;
/** Where the development servers of front ends listen. */
const PAGE_PORTS = ['5173', '5174', '4173', '4200', '4321'];
/** Browsers take `/./users` for `/users`. An empty value would give way to the default after `||`, and `//users` is a host. */
export const SAME_ORIGIN = '/.';
const SERVES_FILES = /express\.static\(|@fastify\/static|[sS]erveStatic|StaticFiles\(|http\.FileServer/;

function parseAddress(text: string) {
  const [, scheme, host = '', port = '', path = ''] =
    /^(http|ws)s?:\/\/([^/:]+)(?::([^/]+))?(\/[\w./-]*)?$/.exec(text) ?? [];
  return scheme === undefined ? undefined : { scheme, host, port, path };
}

/** Any other word, as in `VITE_WEATHER_API_URL`, may be another service. */
export function namesApi(name: string): boolean {
  const words = withoutPublicPrefix(name);
  return /API|BACK_?END|SERVER|GRAPHQL|SOCKET|WS/.test(words) && consistsOf(words, OF_API);
}

/** Static front ends that read a variable such as `VITE_BASE_URL` put it before their calls, unless it says where they are served. */
export const isBaseOfCalls = (name: string, texts: Code['texts']): boolean =>
  /^(?:APP_)?(?:BASE_?)?URL$/.test(withoutPublicPrefix(name)) &&
  name !== 'PUBLIC_URL' &&
  !isBaseOfFrontEnd(name, texts);

/** Its sample is the API's service, or the API on the developer's computer. */
function pointsToApi(
  { name, sample }: ExaminedVariable,
  site: Site,
  { hosts, localPorts, apiNeeds }: Surroundings,
): boolean {
  const { host = '', port = '' } = parseAddress(sample) ?? parseAddress(`http://${sample}`) ?? {};
  const service = hosts.get(host);
  if (service !== undefined) return typeof service === 'object' && service.app === site.api;
  if (!isLocal(host) && host !== '0.0.0.0') return false;
  const owner = localPorts.get(port)?.app;
  if (owner !== undefined && owner !== site.api && owner !== site.frontEnd) return false;
  // The server of the front end may have routes of its own, and pass the calls on.
  if (owner === site.frontEnd && !site.isStatic)
    return namesApi(name) && (site.isApiPublic || site.prefixes.length > 0);
  const apiPorts = apiNeeds?.variables.filter((each) => /^(?:APP_|API_|SERVER_)?PORT$/.test(each.name)).map(sampleOf);
  return namesApi(name) || owner === site.api || (port !== '' && apiPorts?.includes(port) === true);
}

export function isForApi(value: ExaminedVariable, site: Site, around: Surroundings): boolean {
  const { name, sample, written } = value;
  if (!/^\w+$/.test(name) || (site.isStatic && !isPublicName(name))) return false;
  // What the user has written for a server only follows its service, so that later deploys see its edits.
  if (!isPublicName(name) && around.hosts.has(parseAddress(written ?? '')?.host ?? '')) return false;
  if (pointsToApi(value, site, around)) return isPublicName(name) || sample.includes('://');
  const isBase = site.isStatic && isBaseOfCalls(name, around.needs.pageTexts);
  if ((!namesApi(name) && !isBase) || written !== undefined) return false;
  if (namesApi(name) && (isPlaceholder(sample) || sample.startsWith('/'))) return true;
  const address = parseAddress(sample);
  if (address === undefined ? !isPlaceholder(sample) : PAGE_PORTS.includes(address.port)) return false;
  if (!isBase && isLocal(address?.host)) return false;
  // A server outside is where the author has deployed this API, unless another variable is for that.
  const others = [...around.variables.values()].filter((each) => each.name !== name && isPublicName(each.name));
  return !others.some((each) => (isBase && namesApi(each.name)) || pointsToApi(examine(each, around), site, around));
}

function findPath(
  { name, sample, fallback = '' }: ExaminedVariable,
  { needs, apiNeeds, site }: Surroundings,
): string | undefined {
  const pathOf = (text: string) => (/^\/[\w./-]*$/.test(text) ? text : parseAddress(text)?.path);
  // The calls are written for a path that the code has as its default, whatever an example says.
  const shown = (fallback.startsWith('/') ? pathOf(fallback) : undefined) ?? pathOf(sample) ?? pathOf(fallback);
  if (isPartOfAddress(name, needs.pageTexts)) return undefined;
  // Only /api reaches the API, so a sample with which no call would go there is outdated.
  const isOutdated =
    shown === '' && name.includes('API') && site?.prefixes.join() === '/api' && lacksApiSegment(needs.pageTexts);
  if (shown !== undefined && !isOutdated) return shown;
  if (/(?:WS|WEBSOCKET|GRAPHQL)(?:_|$)/.test(name)) return undefined;
  if (name.includes('SOCKET') || isOnlyInConfiguration(name, needs.pageTexts)) return '';
  return findPathByUse(name, needs.pageTexts, (apiNeeds ?? needs).code);
}

/** Undefined: nothing shows the path, or browsers can't reach the API there. */
export function findApiAddress(value: ExaminedVariable, site: Site, around: Surroundings): string | undefined {
  const { name, sample } = value;
  const { pageTexts } = around.needs;
  const path = findPath(value, around);
  if (path === undefined) return undefined;
  const scheme = parseAddress(sample)?.scheme ?? 'http';
  const internal =
    (scheme === 'ws' ? `ws://${refer(site.api, 'internalHost')}` : refer(site.api, 'internalUrl')) + path;
  if (!isPublicName(name) || (!site.isStatic && isOnlyInConfiguration(name, pageTexts))) return internal;

  const folder = path.endsWith('/') ? path : `${path}/`;
  const isRouted = site.prefixes.some((prefix) => folder.startsWith(`${prefix}/`) || prefix.startsWith(folder));
  // The server of the front end may pass such a path on.
  if (sample.startsWith('/') && (isRouted || !site.isStatic || !site.isApiPublic)) return path;
  const mark = (app: string): string => refer(app, scheme === 'ws' ? 'socketUrl' : 'url');
  const stripped = site.stripped?.find((prefix) => folder.startsWith(`${prefix}/`)) ?? '';
  if (!isRouted && site.isForServer === true) return internal;
  if (!isRouted) return site.isApiPublic ? mark(site.api) + path.slice(stripped.length) : undefined;
  // A bare path also fits every later domain, and HTTPS.
  if (site.isStatic && scheme === 'http' && !needsWholeAddress(name, pageTexts)) return path || SAME_ORIGIN;
  return mark(site.frontEnd) + path;
}

/** For the built front end of a server that serves it itself. */
export function findAddressInOneApp(value: ExaminedVariable, around: Surroundings): string | undefined {
  const { app, needs } = around;
  if (findText(needs.code, /./, SERVES_FILES).length === 0) return undefined;
  return findApiAddress(value, { frontEnd: app, api: app, prefixes: [''], isApiPublic: true, isStatic: true }, around);
}

/** For a variable of the API that allows the front end's origin, or links to it. */
export function findFrontEndAddress(value: ExaminedVariable, site: Site): string | undefined {
  const { name, sample, written } = value;
  const near = parseAddress(itemsOf(value).find(isNear) ?? '');
  const isNamed =
    /CORS|ORIGIN|FRONT|(?:CLIENT|FE|WEB|UI)\w*(?:UR[LI]|HOST)/i.test(name) && consistsOf(name, OF_FRONT_END);
  if (!isNamed && !PAGE_PORTS.includes(near?.port ?? '')) return undefined;
  if (/^(?:true|false|[01]|localhost)$/i.test(sample) || written?.includes('*') === true) return undefined;
  const isList = itemsOf(value).length > 1 || value.isJson === true || sample.startsWith('["');
  if (written !== undefined && near === undefined && !isList && sample.includes('.')) return undefined;
  // An origin has no path, not even a slash.
  const path = /CORS|ORIGIN/i.test(name) ? '' : (near?.path ?? '');
  return listLike(value, [refer(site.frontEnd, 'url') + path, ...(isList ? keptItemsOf(value) : [])]);
}

/** The API puts its own address into links and callbacks, which browsers follow through the address of the front end. */
export function findOwnAddress(
  { name, sample, written }: ExaminedVariable,
  site: Site,
  around: Surroundings,
): string | undefined {
  if (!site.isApiPublic && site.prefixes.length === 0) return undefined;
  const { host, port = '', path = '' } = parseAddress(sample) ?? {};
  const isNamed = around.meanings.get(name) === 'address' || /^(?:BACKEND|SERVER)_(?:BASE_)?URL$/.test(name);
  const isOwn = isLocal(host)
    ? isNamed || around.localPorts.get(port)?.app === site.api
    : isNamed && written === undefined && isPlaceholder(sample);
  return isOwn ? refer(site.prefixes.length > 0 ? site.frontEnd : site.api, 'url') + path : undefined;
}
