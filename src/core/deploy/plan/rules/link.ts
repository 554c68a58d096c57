/** How browsers reach the API of a site, as far as the code of both shows it. */
import path from 'node:path';
import { isPublicName } from '../../../model/buildValues';
import type { ActiveService } from '../read/files';
import { GUARD, rulesOfProxy } from '../read/proxies';
import { NO_ROUTES, type Routes } from '../read/routes';
import type { Candidate } from './candidates';
import type { PathDoubt } from './findings';
import { isStatic as servesOnlyFiles } from './staticPages';

export interface Link {
  /** `paths`: on the address of the pages. `address`: on one of its own. */
  readonly way: 'paths' | 'address';
  /** For `address`, the user may still choose these. */
  readonly prefixes: readonly string[];
  /** Why that way is only offered. */
  readonly doubt: PathDoubt | undefined;
  readonly source: string;
  readonly isStatic: boolean;
  /** The front end's own server answers `/api`. */
  readonly ownsApi: boolean;
  readonly pageRoutes: Routes['shown'];
  /** The prefixes that a proxy of the pages removes, and that the API lacks. */
  readonly stripped: readonly string[];
}

/** An API that has one of these has its routes below it. */
const API_PREFIXES = ['/api', '/graphql', '/trpc', '/v1'];
/** The pages get the addresses of such files from the API, so their code need not name them. */
const FILE_PREFIXES = ['/uploads', '/media'];
/** The routers or the pages answer these themselves. */
const NEVER_SENT = /^\/(?:health-check|assets|static|[._].*)$/;
const MAX_PREFIXES = 20;

/** A configuration that can't be read may have a password too. */
const isGuarded = ({ role, proxyFiles = [] }: ActiveService): boolean =>
  role === 'proxy' && proxyFiles.some((text) => text === '' || GUARD.test(text));

/** The prefixes below which the API has its routes. If a proxy removes one, the API does not have it. */
function findCommonPrefixes(pages: Routes, api: Routes): string[] {
  const mounted = API_PREFIXES.filter((prefix) => api.mounted.has(prefix));
  const declared = API_PREFIXES.filter((prefix) => api.declared.has(prefix)).slice(0, 1);
  // The code of the API may be in a language whose routes are not found.
  const assumed = api.declared.size === 0 && pages.named.has('/api') ? ['/api'] : [];
  const isStripped = (prefix: string): boolean =>
    pages.proxies.some((rule) => rule.prefix === prefix && rule.isStripped);
  return [...[...declared, ...assumed].filter((prefix) => !isStripped(prefix)), ...mounted];
}

/** The further paths of the API that the pages call. */
function findCalledPrefixes(pages: Routes, api: Routes, hasCommon: boolean): string[] {
  const proxied = pages.proxies
    .filter(({ prefix, isStripped }) => !isStripped && (prefix === '/api' || api.declared.has(prefix)))
    .map(({ prefix }) => prefix);
  const called = [...pages.requested.keys(), ...pages.based.keys()];
  const mounted = [...api.mounted.keys()].filter((each) => pages.named.has(each) && !pages.shown.has(each));
  if (hasCommon)
    return [...proxied, ...mounted.filter((each) => each === '/ws' || (pages.spellsPrefix && called.includes(each)))];
  // Such calls are relative to the prefix that the proxy removes.
  if (pages.proxies.some(({ isStripped }) => isStripped)) return proxied;
  return [...proxied, ...mounted, ...called.filter((each) => api.declared.has(each))];
}

/** What a proxy of the Compose file has passed on counts like the rules of the pages' own. */
function withDroppedProxies({ folder }: Candidate, others: readonly ActiveService[]): Routes {
  const { routes = NO_ROUTES, name = '' } = folder ?? {};
  const rules = others
    .flatMap(rulesOfProxy)
    .map((rule) => ({ ...rule, source: path.posix.relative(`/${name}`, `/${rule.source}`) }));
  return { ...routes, proxies: [...routes.proxies, ...rules] };
}

function findExtraPrefixes({ part }: Candidate, { mounted }: Routes): string[] {
  const hasSockets = part.needs.code.packages.some(({ name }) => /socket\.?io$/.test(name));
  return [...(hasSockets ? ['/socket.io'] : []), ...FILE_PREFIXES.filter((prefix) => mounted.has(prefix))];
}

/** The file that gives the pages the address of their API. */
function findAddressValue({ part, folder }: Candidate): string | undefined {
  const file = folder?.routes.addressValue;
  if (folder !== undefined && file !== undefined) return path.posix.join(folder.name, file);
  const declared = part.services.flatMap(({ variables }) => variables);
  return declared.find(({ name, value = '' }) => isPublicName(name) && /\/\/localhost:|^\/api/.test(value))?.source;
}

export function findLink(pages: Candidate, api: Candidate, others: readonly ActiveService[]): Link {
  const calls = withDroppedProxies(pages, others);
  const answers = api.folder?.routes ?? NO_ROUTES;
  const isStatic = pages.folder?.isStatic === true || servesOnlyFiles(pages.part);
  const ownsApi = !isStatic && calls.ownApi !== undefined;
  const common = findCommonPrefixes(calls, answers);
  const called = findCalledPrefixes(calls, answers, common.length > 0);
  const found = [...common, ...called].filter((prefix) => !NEVER_SENT.test(prefix));
  const prefixes = [...new Set([...(found.length > 0 ? found : ['/api']), ...findExtraPrefixes(api, answers)])];

  // Where a server renders the pages, a path behind a base address may be a call of that server.
  const callOf = (prefix: string): string | undefined =>
    calls.proxies.find((rule) => rule.prefix === prefix)?.source ??
    (isStatic ? calls.named : calls.requested).get(prefix);
  const call = found.map(callOf).find((file) => file !== undefined);
  const addressValue = findAddressValue(pages);
  const evidence = call === undefined ? addressValue : path.posix.join(pages.folder?.name ?? '', call);
  const isTaken = ownsApi && prefixes.includes('/api');
  const hasPrefix = found.some((prefix) => API_PREFIXES.includes(prefix)) && !isTaken;
  const way = addressValue !== undefined && !hasPrefix ? 'address' : 'paths';

  const labels = [pages, api].flatMap(({ part }) => part.services.flatMap(({ proxyLabels }) => proxyLabels));
  const hasGuard =
    calls.guard !== undefined ||
    others.some(isGuarded) ||
    labels.some((each) => GUARD.test(each) || each.endsWith('.middlewares'));
  const doubts: readonly (PathDoubt | false)[] = [
    hasGuard && 'guarded',
    isTaken && way === 'paths' && 'ownApi',
    found.length === 0 && way === 'paths' && calls.proxies.length > 0 && 'noPrefix',
    evidence === undefined && 'noCalls',
  ];
  const doubt = doubts.find((each) => each !== false);
  return {
    way,
    prefixes: prefixes.slice(0, MAX_PREFIXES),
    doubt,
    source: evidence ?? '',
    isStatic,
    ownsApi,
    pageRoutes: new Map([...calls.shown, ...calls.fileRoutes]),
    stripped: calls.proxies.flatMap(({ prefix, isStripped }) => (isStripped && !common.includes(prefix) ? prefix : [])),
  };
}
