/** The paths that the code of a folder calls and answers. Each is a first segment, such as `/api`, with the file that has it. */
import type { Project } from '../../../core/deploy/project/facts/project';
import { readProxyRules, WEB_SERVER_FILE, withoutHashComments, type ProxyRule } from './proxies';
import { walk } from '../../../core/deploy/source/walk';

type Found = ReadonlyMap<string, string>;

export interface Routes {
  /** The paths at the start of any text, or behind a base address, whatever the code does with them. */
  readonly mentionedPaths: Found;
  /** The paths that a request or a form has without a host. */
  readonly callsWithoutHost: Found;
  /** The paths that the code appends to a base address. */
  readonly callsBehindBase: Found;
  /** The paths that code for browsers calls at its own address, or at the developer's computer. */
  readonly browserCalls: Found;
  /** The paths that code for browsers appends to a base address, up to the route's name, such as `/api/notes`. */
  readonly browserCallsBehindBase: Found;
  /** The front end writes `/api` in its calls, so its base address has no path. */
  readonly spellsApiPrefix: boolean;
  /** The routes of the front end itself. */
  readonly pageRoutes: Found;
  /** The routes that a server has on its top level. */
  readonly topLevelRoutes: Found;
  /** The routes of a server, also those of a router that may be below a prefix. */
  readonly routesOnAnyLevel: Found;
  /** The names of those routes without a prefix, such as `/notes` for `/api/v1/notes`. */
  readonly routeNames: Found;
  readonly proxies: readonly ProxyRule[];
  /** The folders whose files it may serve, such as `client` for `../client/dist`. */
  readonly servedFolders: Found;
  /** The file of a route that the front end's own server has below `/api`. */
  readonly ownApi: string | undefined;
  /** The names without a dot that it calls, such as those of containers. */
  readonly calledHosts: Found;
  /** The line with the address of an API that no variable overrides. */
  readonly fixedAddress: { readonly host: string; readonly source: string } | undefined;
  /** The folder has more than is read. */
  readonly isIncomplete: boolean;
}

const SOURCE =
  /\.(?:[cm]?[jt]sx?|vue|svelte|astro|html|py|go|java|kt|cs|rb|php|rs|ex|properties)$|^(?:package|vercel|proxy\.conf(?:ig)?)\.json$/;
const SKIPPED =
  /^\.|\.(?:test|spec|min|d|stories|cy)\.|_test\.|^(?:node_modules|vendor|venv|env|site-packages|dist|build|out|target|coverage|(?:__)?(?:tests?|mocks?|pycache)(?:__)?|e2e|cypress|docs?|migrations|generated)$/;
const LIKELIEST = /api|config|\.conf|proxy|package|rout|urls|controller|service|(?:app|main|server)\.\w+$/i;
const LIMITS = { folders: 300, files: 400, characters: 4_000_000 } as const;

const SEGMENT = String.raw`([A-Za-z][\w-]{0,40})(?=[/?"'\x60$])`;
const QUOTE = String.raw`["'\x60]`;
const pattern = (...starts: string[]): RegExp => new RegExp(`(?:${starts.join('|')})${SEGMENT}`, 'g');

/** Go names the method before the path. */
const PATH = `${QUOTE}(?:[A-Z]{3,6} )?/`;
/** Django, NestJS, Spring and .NET need no slash. */
const WITHOUT_SLASH = String.raw`(?:path|Prefix|Controller|Mapping|Route)\(\s{0,20}r?["']\^?/?`;
const LOCALHOST = String.raw`(?:localhost|127\.0\.0\.1):\d{2,5}/`;
const MENTIONED_PATH = pattern(`${QUOTE}/`, String.raw`\}/`, LOCALHOST);
const CALL_BEHIND_BASE = pattern(String.raw`\x60\$\{[^}]{1,80}\}/`, String.raw`\+ ?${QUOTE}/`, LOCALHOST);
const BELOW_PREFIX = String.raw`(?:api/)?(?:v\d/)?`;
const PATH_WITHOUT_HOST = pattern(String.raw`(?<!\+ ?)${QUOTE}/`);
const PATH_AT_LOCALHOST = pattern(LOCALHOST);
const ROUTE_NAME_BEHIND_BASE = new RegExp(String.raw`(?:\}|\+ ?${QUOTE})/(${BELOW_PREFIX}[A-Za-z][\w-]{0,40})`, 'g');
const PAGE_ROUTE = pattern(String.raw`\bpath ?[=:] ?["']/?`);
const WHOLE_API_PATH = /["'`}\d]\/api\/(?:v\d\/)?[a-z]{2}/;
/** A server may have these below `/api`, and its routes elsewhere. */
const NO_ROUTE = /\/api\/(?:v\d\/)?(?:docs?|redoc|openapi|swagger|health|uploads)\b/g;
const CALL_WITHOUT_HOST = pattern(
  String.raw`(?:[fF]etch|[rR]equest|axios|api|\.(?:get|post|put|patch|delete))(?:<[^\n(]{1,80}>)?\(\s{0,40}${QUOTE}/`,
  String.raw`(?:action=|(?:URL|[uU]rl|BASE|API) ?[:=] ?)${QUOTE}/`,
);
const ROUTE_ON_ANY_LEVEL = pattern(
  PATH,
  WITHOUT_SLASH,
  'context-path=/',
  String.raw`(?:PREFIX|[pP]refix)\b[^\n"']{1,60}["']`,
);
const ROUTE_NAME = pattern(`(?:${PATH}|${WITHOUT_SLASH})${BELOW_PREFIX}`);
const TOP_LEVEL_ROUTE = pattern(
  String.raw`\b(?:app|server|fastify|mux|http)\.\w{1,20}\(\s{0,40}${PATH}`,
  String.raw`\bapp\.(?:include_router|register(?:_blueprint)?)\([^()]{1,100}prefix ?[:=] ?${QUOTE}/`,
  String.raw`(?:\.Static|MEDIA_URL|serveRoot|setGlobalPrefix)[ (:=]{1,3}["']/?`,
);
const SERVED =
  /(?:static|sendFile|join|resolve|Path|Dir|DIR|embed|folder|directory)[^\n]{0,80}?["'/ ]((?:front-?end|client|web|ui)[\w-]{0,20})["'/]/g;
const OWN_API = /^(?:src\/)?(?:app\/api\/(?:.*\/)?route\.|(?:pages|server)\/api\/|(?:app\/)?routes\/api[./])/;
/** A default does not count. The ports that are excepted are those of the front end itself. */
const LOCAL_ADDRESS = /(?<![|?]{2} ?)["'`](?:http|ws):\/\/(localhost|127\.0\.0\.1):(?!5173|4200)\d/;
const AT_OTHER_HOST = /["'`]https:\/\/([\w-]{1,63}\.(?:onrender\.com|up\.railway\.app|herokuapp\.com|fly\.dev))\/api\b/;
const PLAIN_HOST = /\bhttp:\/\/([a-z][\w-]{0,62})[:/]/g;
const MAY_OVERRIDE = /\benv\b(?!\.\w{1,80}_(?:KEY|TOKEN|ID)\b)|location\.(?:host|origin|port|protocol)|isDev|isProd/;
const NOT_FOR_BROWSERS = /^[^/]*\.config\.|proxy|environment|\.json$|^scripts\/|setup/i;

async function listSources(project: Project, without: readonly string[]) {
  const isSkipped = (file: string): boolean =>
    SKIPPED.test(file.slice(file.lastIndexOf('/') + 1)) || without.includes(file);
  const isRead = (name: string): boolean => SOURCE.test(name) || WEB_SERVER_FILE.test(name);
  const { names, tooMany } = await walk(project, {
    limits: LIMITS,
    enters: (name, parent) => !isSkipped(parent + name) && !isRead(name) && !/\.[a-z\d]{2,6}$/.test(name),
  });
  const files = names.filter((file) => !isSkipped(file) && isRead(file.slice(file.lastIndexOf('/') + 1)));
  files.sort((a, b) => Number(LIKELIEST.test(b)) - Number(LIKELIEST.test(a)));
  return { files, hasAllFolders: tooMany.length === 0 };
}

type Texts = readonly (readonly [file: string, text: string])[];

async function readTexts(project: Project, files: readonly string[]): Promise<Texts> {
  const texts: [string, string][] = [];
  let characters = 0;
  for (const file of files.slice(0, LIMITS.files)) {
    const text = await project.read(file);
    characters += text.length;
    if (characters > LIMITS.characters) break;
    const comments = /^[ \t]{0,80}(?:\/\*[^]{0,5000}?\*\/|(?:\/\/(?!go:)|#|\/?\*).*)/gm;
    texts.push([file, WEB_SERVER_FILE.test(file) ? withoutHashComments(text) : text.replaceAll(comments, '')]);
  }
  return texts;
}

function findAll(texts: Texts, wanted: RegExp, start = '/'): Found {
  const found = new Map<string, string>();
  for (const [file, text] of texts)
    for (const [, name = ''] of text.matchAll(wanted)) if (!found.has(start + name)) found.set(start + name, file);
  return found;
}

function findFixedAddress(texts: Texts): Routes['fixedAddress'] {
  for (const [file, text] of texts) {
    if (NOT_FOR_BROWSERS.test(file) || MAY_OVERRIDE.test(text)) continue;
    const found = LOCAL_ADDRESS.exec(text) ?? AT_OTHER_HOST.exec(text);
    if (found !== null)
      return { host: found[1] ?? '', source: `${file}:${text.slice(0, found.index).split('\n').length}` };
  }
  return undefined;
}

/** Where pages are rendered during the build, a call with a host is a browser's only in a file that says so. */
function findCallsOfBrowsers(texts: Texts): Pick<Routes, 'browserCalls' | 'browserCallsBehindBase'> {
  const hasSources = texts.some(([file]) => file.startsWith('src/'));
  const isOfFrontEnd = (file: string): boolean =>
    hasSources
      ? /^(?:src|public|app|pages|components)\/|\.html$/.test(file)
      : !/^(?:scripts|tools|bin)\/|^[^/]*\.config\./.test(file);
  const inFrontEnd = texts.filter(
    ([file, text]) => isOfFrontEnd(file) && !/["'](?:server-only|node:\w+|fs)["']|^#!/.test(text),
  );
  const isPrerendered = texts.some(
    ([file, text]) => file === 'package.json' && /"(?:next|nuxt|astro|gatsby|@sveltejs\/kit)":/.test(text),
  );
  const withHost = inFrontEnd.filter(
    ([, text]) => !isPrerendered || /["']use client["']|\b(?:useEffect|onMount(?:ed)?)\(/.test(text),
  );
  return {
    browserCalls: new Map([...findAll(withHost, PATH_AT_LOCALHOST), ...findAll(inFrontEnd, PATH_WITHOUT_HOST)]),
    browserCallsBehindBase: findAll(withHost, ROUTE_NAME_BEHIND_BASE),
  };
}

/** Whether the API has a route of the name that this path has below its prefix. Any other server may have `/api` too. */
export const hasRouteFor = ({ routeNames }: Routes, path: string): boolean =>
  routeNames.has(`/${new RegExp(`^/?${BELOW_PREFIX}([\\w-]*)`).exec(path)?.[1] ?? ''}`);

function findRoutes(texts: Texts, isIncomplete = false): Routes {
  const routes = texts.map(([file, text]) => [file, text.replaceAll(NO_ROUTE, '')] as const);
  return {
    mentionedPaths: findAll(texts, MENTIONED_PATH),
    callsWithoutHost: findAll(texts, CALL_WITHOUT_HOST),
    callsBehindBase: findAll(texts, CALL_BEHIND_BASE),
    ...findCallsOfBrowsers(texts),
    spellsApiPrefix: texts.some(([, text]) => WHOLE_API_PATH.test(text)),
    pageRoutes: findAll(texts, PAGE_ROUTE),
    topLevelRoutes: findAll(routes, TOP_LEVEL_ROUTE),
    routesOnAnyLevel: findAll(routes, ROUTE_ON_ANY_LEVEL),
    routeNames: findAll(routes, ROUTE_NAME),
    proxies: texts.flatMap(([file, text]) => readProxyRules(file, text)),
    calledHosts: findAll(texts, PLAIN_HOST, ''),
    servedFolders: findAll(texts, SERVED, ''),
    ownApi: texts.find(([file]) => OWN_API.test(file) && !file.includes('/api/hello.'))?.[0],
    fixedAddress: findFixedAddress(texts),
    isIncomplete,
  };
}

export const NO_ROUTES = findRoutes([]);

/** `without` are the subfolders that have other apps. */
export async function readRoutes(project: Project, without: readonly string[]): Promise<Routes> {
  const { files, hasAllFolders } = await listSources(project, without);
  const texts = await readTexts(project, files);
  return findRoutes(texts, !hasAllFolders || texts.length < files.length);
}
