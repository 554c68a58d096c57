/** What the configuration of a proxy passes on, and whether it asks for a password. */
import path from 'node:path';
import { parseDockerfile } from '../../../core/deploy/dockerfile/parse';
import type { Project } from '../../../core/deploy/project/facts/project';
import type { Service } from './service';

export interface ProxyRule {
  /** The first segment, such as `/api`. Empty if it passes on every path that is no page. */
  readonly prefix: string;
  /** All segments, such as `/api/public`. */
  readonly path: string;
  readonly source: string;
  readonly isForDevelopment: boolean;
  /** The API gets the path without the prefix. */
  readonly isStripped: boolean;
  /** Of a web server: the name that it calls, and whether it sends the visitor's `Host` there. */
  readonly host?: string | undefined;
  readonly keepsHost?: boolean;
  /** It is seen to pass on every path, and not only those of a prefix, a pattern or a matcher. */
  readonly isForAllPaths?: boolean;
}

export const WEB_SERVER_FILE = /\.conf(?:\.template)?$|(?:^|\/)Caddyfile$/;
const OF_DEV_SERVER =
  /^(?:src\/)?(?:(?:vite|vue|webpack|rsbuild|astro|quasar)\.config|proxy\.conf(?:ig)?|setupProxy)\.\w+$/;
const WITH_REWRITES = /^(?:next\.config\.\w+|vercel\.json)$/;
/** As in `path.replace(/^\/api/, '')` or `'^/api': ''`. */
const STRIPS = /(?:\^|\breplace\(["'/])\\?(\/[\w-]{1,50})[\\/"']{1,4}[,:] ?["']\/?["']/g;
const UPSTREAM = /\bupstream ([\w-]{1,63})\s{0,20}\{[^}]{0,200}?\bserver ([\w.-]+)/g;
const MAX_MOUNTED = 20;

/** A password, or a limit to some addresses, in the words of nginx, Caddy, Traefik and HAProxy. */
export const GUARD = /auth_basic|auth_request|(?:basic|forward|digest|http)_?auth|ip(?:allow|white)list|\ballow \d/i;
/** The other statements with which those servers turn a request away, or leave that to a script or to a file that is not read. */
const TURNS_AWAY = [
  String.raw`auth\w{0,30}|deny|internal|abort|limit_except|secure_link|ssl_verify_client|client_?auth|middlewares`,
  String.raw`(?:return|respond|error)\b[^;\n]{0,200}\b4\d\d`,
  String.raw`(?:http|tcp)-request [^\n]{0,40}\b(?:deny|reject|auth|tarpit|silent-drop)`,
  String.raw`[^;\n]{0,80}\b(?:remote_ip|client_ip|verify required)`,
  String.raw`Require(?! all granted)|<Limit\w{0,6}`,
  String.raw`\w{1,20}_by_lua\w{0,10}|js_\w{1,20}|import`,
  String.raw`include(?! [^;]{0,100}(?:mime\.types|_params|ssl|conf\.d\/\*|-enabled\/\*))`,
];
const REFUSING_STATEMENT = new RegExp(String.raw`(?:^|[;{}])[ \t]{0,80}(?:${TURNS_AWAY.join('|')})(?![\w.-])`, 'im');

/** In Caddy's JSON, any other handler or matcher may be a rule of access. */
const IN_JSON =
  /"handler": ?"(?!(?:reverse_proxy|subroute|encode|headers|file_server)")|"match":\s{0,80}\[(?!\s{0,80}\{\s{0,80}"host":[^\]]{1,500}\]\s{0,80}\})/;
/** A location for one of the files that browsers and crawlers ask every site for. */
const OF_USUAL_FILE = /\blocation (?:= ?)?\/[\w-]{1,40}\.(?:ico|png|svg|txt)\s{0,20}\{[^{}]{0,300}\}/g;
/** After `location`: the root, a pattern that matches everything, or a name to which other locations fall back. */
const ALL_PATHS = /^\s{0,20}(?:(?:\^~ ?)?\/|~\*? ?\^?\/?(?:\(?\.\*\)?\$?)?|@\w+)\s{0,20}\{/;

const IN_CADDY =
  /(?:\b(?:handle|route)(_path)? ([/@]\S{0,100}) \{[^}]{0,300}?)?\breverse_proxy (?:([/@]\S{0,100}) )?(?:https?:\/\/)?([\w.${}-]+)/g;
const IN_APACHE = /\bProxyPass(?:Match)? "?\^?(\/\S{0,100}) "?\w+:\/\/([\w.${}-]+)/g;

/** `pattern` is what a rule matches, such as `/api/public/*`. */
function toPaths(pattern = ''): Pick<ProxyRule, 'prefix' | 'path'> {
  const [whole = '', prefix = ''] = /^(\/[\w.-]+)(?:\/[\w.-]+)*/.exec(pattern) ?? [];
  return { prefix, path: whole };
}

function readNginx(text: string) {
  const upstreams = new Map([...text.matchAll(UPSTREAM)].map(([, name = '', server]) => [name.toLowerCase(), server]));
  return text.split(/\blocation\b/).flatMap((block, index) => {
    const name = /\b(?:proxy|uwsgi)_pass\s{1,20}(?:https?:\/\/)?([\w.${}-]+)/.exec(block)?.[1]?.toLowerCase();
    if (name === undefined) return [];
    return {
      ...toPaths(block.replace(/^[\s^~=*]{1,20}/, '')),
      isStripped: /\bproxy_pass\s{1,20}https?:\/\/[^\s/;]{1,200}\/;|\brewrite [^;]{1,100} \/\$\d/.test(block),
      isForAllPaths: index === 0 || ALL_PATHS.test(block),
      host: upstreams.get(name) ?? name,
      keepsHost: /\sHost\s{1,40}\$(?:http_)?host/.test(block),
    };
  });
}

export function readWebServer(source: string, text: string): ProxyRule[] {
  const ofCaddy = [...text.matchAll(IN_CADDY)].map(([, strips, outer, own, host]) => {
    const keepsHost = !/\bheader_up Host \{(?:http\.reverse_proxy\.)?upstream/.test(text);
    const matcher = own ?? outer ?? '/*';
    const isForAllPaths = matcher === '/*' || text.includes(`${matcher} host `);
    return { ...toPaths(matcher), isStripped: strips !== undefined, host, keepsHost, isForAllPaths };
  });
  const ofApache = [...text.matchAll(IN_APACHE)].map(([, own, host]) => ({
    ...toPaths(own),
    isStripped: false,
    host,
    isForAllPaths: own === '/',
  }));
  return [...readNginx(text), ...ofCaddy, ...ofApache].map((rule) => ({ ...rule, source, isForDevelopment: false }));
}

export const rulesOfProxy = ({
  source,
  proxyFiles = [],
}: Service & { readonly proxyFiles?: readonly string[] }): ProxyRule[] => readWebServer(source, proxyFiles.join('\n'));

/** A server of nginx that passes nothing on, such as the one that Certbot leaves for HTTP, protects nothing with its own answer. */
const withoutOwnAnswers = (text: string): string =>
  text
    .replaceAll(OF_USUAL_FILE, (location) => (location.includes('_pass') ? location : ''))
    .split(/(?=\bserver\s{0,20}\{)/)
    .map((server) =>
      /^server\s/.test(server) && !server.includes('_pass') ? server.replaceAll(/\breturn 4\d\d/g, '') : server,
    )
    .join('');

/** Whether a configuration may keep some requests from its app. One that can't be read is empty. */
export const mayRefuseRequests = (text: string): boolean =>
  text === '' || GUARD.test(text) || IN_JSON.test(text) || REFUSING_STATEMENT.test(withoutOwnAnswers(text));

export function readProxyRules(source: string, text: string): ProxyRule[] {
  const stripped = new Set(/proxy/i.test(source + text) ? [...text.matchAll(STRIPS)].map(([, prefix]) => prefix) : []);
  const rules = (pattern: RegExp, isForDevelopment: boolean): ProxyRule[] =>
    [...text.matchAll(pattern)].map(([, matched]) => {
      const paths = toPaths(matched);
      return { ...paths, source, isForDevelopment, isStripped: stripped.has(paths.prefix) };
    });
  if (WEB_SERVER_FILE.test(source)) return readWebServer(source, text);
  if (source === 'package.json') return rules(/"proxy": ?"http/g, true);
  if (WITH_REWRITES.test(source))
    return rules(/source"?: ?["'`](\/[\w.-][^,]{1,150}),\s{0,40}"?destination"?:\s{0,40}(?![\s"'`]{1,40}\/)/g, false);
  if (!OF_DEV_SERVER.test(source) || !/proxy/i.test(source + text)) return [];
  const end = /proxy/i.test(source) ? '' : ' ?:';
  const named = rules(new RegExp(String.raw`["']\^?(/[\w.-]{1,50})[\w./*-]{0,50}["']${end}`, 'g'), true);
  // The path may be a constant.
  return named.length > 0 ? named : rules(/\bproxy: ?\{\s{0,40}\[/g, true);
}

export const withoutHashComments = (text: string): string => text.replaceAll(/#.*/g, '');

/** Of a path in a container. */
export const isServerConfiguration = (target: string): boolean =>
  /nginx|caddy|haproxy|traefik|apache2\/conf|\.conf$/i.test(target) &&
  !/html|www|ssl|cert|logs?\b|cache|acme|share|static/.test(target);

/** By path, the texts of these files, and of the configurations in these folders. One that can't be read is empty. */
async function readConfigurations(project: Project, places: readonly string[]): Promise<Map<string, string>> {
  const texts = new Map<string, string>();
  for (const place of places.slice(0, MAX_MOUNTED)) {
    const inside = (await project.list(place)).filter((name) => WEB_SERVER_FILE.test(name)).slice(0, MAX_MOUNTED);
    for (const file of inside.length === 0 ? [place] : inside.map((name) => path.posix.join(place, name)))
      texts.set(path.posix.normalize(file), withoutHashComments(await project.read(file)));
  }
  return texts;
}

/** The texts that a Compose file mounts or builds into its proxy. */
export async function readProxyFiles(top: Project, { volumes, build }: Service): Promise<string[]> {
  const mounted = volumes.filter(({ from, target }) => /[./]/.test(from) && isServerConfiguration(target));
  const places = [...mounted.map(({ from }) => from), ...(build ? [build.context] : [])];
  return [...(await readConfigurations(top, places)).values()];
}

/** By path, the texts that a Dockerfile copies into the configuration of a web server. */
export async function readServerFiles(context: Project, dockerfile: string): Promise<ReadonlyMap<string, string>> {
  const places = parseDockerfile(dockerfile).flatMap(({ name, rest }) => {
    const words = /^(?:COPY|ADD)$/.test(name) && !rest.startsWith('<<') ? (rest.match(/[^\s"',[\]]+/g) ?? []) : [];
    const sources = words.slice(0, -1);
    return isServerConfiguration(words.at(-1) ?? '') ? sources : sources.filter((word) => WEB_SERVER_FILE.test(word));
  });
  // An earlier stage usually has the context in a folder such as /app.
  return await readConfigurations(
    context,
    places.map((place) => place.replace(/^\/(?:usr\/src\/)?[^/]+\//, '')),
  );
}
