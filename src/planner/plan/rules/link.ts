/** How browsers reach the API of a site, as far as the code of both shows it. */
import path from 'node:path';
import { isPublicName } from '../../../core/model/apps/buildVariables';
import type { ProxyRule } from '../read/proxies';
import { hasRouteFor, NO_ROUTES, type Routes } from '../read/routes';
import { isOnlyInConfiguration } from './apiCalls';
import type { Candidate } from './candidates';
import { findFront, runsOwnServer } from './front';
import type { Layout } from './parts';
import { isBaseOfCalls, namesApi } from './siteVariables';
import { isStatic as servesOnlyFiles } from './staticPages';
import { merge } from './examinedVariable';
import { sampleOf } from './variableSigns';
import type { PathCaveat } from './caveats';

export interface Link {
  /** `paths`: on the address of the front end. `address`: on one of its own. */
  readonly way: 'paths' | 'address';
  /** For `address`, the user may still choose these. */
  readonly prefixes: readonly string[];
  /** Those of all routes that the API has on its top level. */
  readonly routes: readonly string[];
  /** Whether the API has a route for a path that the front end calls. */
  readonly answers: (path: string) => boolean;
  /** Why that way is only offered. */
  readonly caveat: PathCaveat | undefined;
  readonly source: string;
  readonly isStatic: boolean;
  /** The front end's own server answers `/api`. */
  readonly ownsApi: boolean;
  readonly pageRoutes: Routes['pageRoutes'];
  /** The prefixes that a proxy of the front end removes, and that the API lacks. */
  readonly stripped: readonly string[];
  /** What the server of the front end passes on to the API. */
  readonly passedOn: readonly ProxyRule[];
}

/** An API that has one of these has its routes below it. */
const API_PREFIXES = ['/api', '/graphql', '/trpc', '/v1'];
/** The front end gets the addresses of such files from the API, so its code need not name them. */
const FILE_PREFIXES = ['/uploads', '/media'];
/** The routers answer these, or the front end does. */
const NEVER_SENT = /^\/(?:health-check|assets|static|[._].*)$/;
const MAX_PREFIXES = 20;

/** The prefixes below which the API has its routes. If a proxy removes one, the API does not have it. */
function findCommonPrefixes(frontEnd: Routes, api: Routes): string[] {
  const mounted = API_PREFIXES.filter((prefix) => api.topLevelRoutes.has(prefix));
  const declared = API_PREFIXES.filter((prefix) => api.routesOnAnyLevel.has(prefix)).slice(0, 1);
  // The code of the API may be in a language whose routes are not found.
  const assumed = api.routesOnAnyLevel.size === 0 && frontEnd.mentionedPaths.has('/api') ? ['/api'] : [];
  const isStripped = (prefix: string): boolean =>
    frontEnd.proxies.some((rule) => rule.prefix === prefix && rule.isStripped);
  return [...[...declared, ...assumed].filter((prefix) => !isStripped(prefix)), ...mounted];
}

/** The additional paths of the API that the front end calls. */
function findCalledPrefixes(frontEnd: Routes, api: Routes, hasCommon: boolean): string[] {
  const proxied = frontEnd.proxies
    .filter(({ prefix, isStripped }) => !isStripped && (prefix === '/api' || api.routesOnAnyLevel.has(prefix)))
    .map(({ prefix }) => prefix);
  const called = [...frontEnd.callsWithoutHost.keys(), ...frontEnd.callsBehindBase.keys()];
  const mounted = [...api.topLevelRoutes.keys()].filter(
    (each) => frontEnd.mentionedPaths.has(each) && !frontEnd.pageRoutes.has(each),
  );
  if (hasCommon)
    return [
      ...proxied,
      ...mounted.filter((each) => each === '/ws' || (frontEnd.spellsApiPrefix && called.includes(each))),
    ];
  // Such calls are relative to the prefix that the proxy removes.
  if (frontEnd.proxies.some(({ isStripped }) => isStripped)) return proxied;
  return [...proxied, ...mounted, ...called.filter((each) => api.routesOnAnyLevel.has(each))];
}

function findExtraPrefixes({ part }: Candidate, { topLevelRoutes }: Routes): string[] {
  const hasSockets = part.needs.code.packages.some(({ name }) => /socket\.?io$/.test(name));
  return [...(hasSockets ? ['/socket.io'] : []), ...FILE_PREFIXES.filter((prefix) => topLevelRoutes.has(prefix))];
}

const variablesOf = ({ part: { services, needs, build } }: Candidate) =>
  merge([
    ...services.flatMap(({ variables }) => variables),
    ...needs.variables.map((each) => ({ ...each, source: path.posix.join(build?.place ?? '', each.source) })),
  ]);

/** The file of a public variable that the plan points to the API: by its name, or by the port that the API has on the user's computer. */
function findAddressFile(frontEnd: Candidate, api: Candidate, isStatic: boolean): string | undefined {
  const ports = [
    ...api.part.services.flatMap((service) => service.ports.map(({ published }) => published)),
    ...variablesOf(api).flatMap((each) => (each.name === 'PORT' ? sampleOf(each) : [])),
  ];
  const { pageTexts } = frontEnd.part.needs;
  return variablesOf(frontEnd).find((each) => {
    const { name } = each;
    if (!isPublicName(name) || isOnlyInConfiguration(name, pageTexts)) return false;
    const port = /^\w+:\/\/(?:localhost|127\.0\.0\.1):(\d+)/.exec(sampleOf(each))?.[1];
    return (
      namesApi(name) || (isStatic && isBaseOfCalls(name, pageTexts)) || (port !== undefined && ports.includes(port))
    );
  })?.source;
}

/** The API becomes public unasked only if a static front end calls it, and no proxy of the project stands before it. */
export function findLink(frontEnd: Candidate, api: Candidate, layout: Layout): Link {
  const own = frontEnd.folder?.routes ?? NO_ROUTES;
  const answers = api.folder?.routes ?? NO_ROUTES;
  const front = findFront(frontEnd, api, layout, [...API_PREFIXES, ...answers.topLevelRoutes.keys()]);
  const calls = { ...own, proxies: [...own.proxies, ...front.rules] };
  const isStatic = frontEnd.folder?.isStatic === true || servesOnlyFiles(frontEnd.part);
  const ownsApi = !isStatic && calls.ownApi !== undefined;
  const common = findCommonPrefixes(calls, answers);
  const called = findCalledPrefixes(calls, answers, common.length > 0);
  const found = [...common, ...called].filter((prefix) => !NEVER_SENT.test(prefix));
  const declared = front.rules.flatMap((rule) =>
    rule.isStripped || NEVER_SENT.test(rule.path) ? [] : rule.path || [],
  );
  const guessed = [...(found.length > 0 ? found : ['/api']), ...findExtraPrefixes(api, answers)];
  const prefixes = [...new Set(declared.length > 0 ? declared : guessed)];

  const callOfBrowsers = (prefix: string): string | undefined =>
    own.browserCalls.get(prefix) ??
    [...own.browserCallsBehindBase].find(
      ([each]) => `${each}/`.startsWith(`${prefix}/`) && hasRouteFor(answers, each),
    )?.[1];
  // Where a server renders the pages, a path behind a base address may be a call of that server.
  const callOf = (prefix: string): string | undefined =>
    own.proxies.find((rule) => rule.prefix === prefix)?.source ??
    (isStatic ? callOfBrowsers(prefix) : own.callsWithoutHost.get(prefix));
  const call = found.map(callOf).find((file) => file !== undefined);
  const addressFile = findAddressFile(frontEnd, api, isStatic);
  const evidence = call === undefined ? addressFile : path.posix.join(frontEnd.folder?.name ?? '', call);
  const isTaken = ownsApi && prefixes.some((prefix) => `${prefix}/`.startsWith('/api/'));
  const hasPrefix = (declared.length > 0 || found.some((prefix) => API_PREFIXES.includes(prefix))) && !isTaken;
  const way = addressFile !== undefined && !hasPrefix ? 'address' : 'paths';

  const isRendered = !isStatic || runsOwnServer(frontEnd);
  const caveats: readonly (PathCaveat | false | undefined)[] = [
    front.caveat === 'passedOn' && front.caveat,
    isTaken && way === 'paths' && 'ownApi',
    found.length + declared.length === 0 && way === 'paths' && calls.proxies.length > 0 && 'noPrefix',
    front.caveat,
    own.isIncomplete && (isRendered || evidence === undefined) && 'unread',
    evidence === undefined && isStatic && found.some((prefix) => own.mentionedPaths.has(prefix)) && 'unclearCalls',
    evidence === undefined && 'noCalls',
    isRendered && 'rendered',
  ];
  return {
    way,
    prefixes: prefixes.slice(0, MAX_PREFIXES),
    routes: [...new Set([...found, ...findExtraPrefixes(api, answers), ...answers.topLevelRoutes.keys()])]
      .filter((prefix) => !NEVER_SENT.test(prefix) && !prefix.startsWith('/health'))
      .slice(0, MAX_PREFIXES),
    answers: (called) => hasRouteFor(answers, called),
    caveat: caveats.find((each) => typeof each === 'string'),
    source: front.rules[0]?.source ?? evidence ?? '',
    isStatic,
    ownsApi,
    pageRoutes: own.pageRoutes,
    stripped: calls.proxies.flatMap(({ prefix, isStripped }) => (isStripped && !common.includes(prefix) ? prefix : [])),
    passedOn: front.caveat === 'passedOn' || front.caveat === 'failingProxy' ? front.rules : [],
  };
}
