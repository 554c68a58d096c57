/** What the configuration of a proxy passes on, and whether it asks for a password. */
import path from 'node:path';
import type { Project } from '../../facts/project';
import type { Service } from './service';

export interface ProxyRule {
  /** The first segment, such as `/api`. Empty if it passes on every path that is no page. */
  readonly prefix: string;
  readonly source: string;
  readonly isForDevelopment: boolean;
  /** The API gets the path without the prefix. */
  readonly isStripped: boolean;
  /** Of nginx: the name that it calls, and whether it sends the visitor's `Host` there. */
  readonly host?: string | undefined;
  readonly keepsHost?: boolean;
}

export const WEB_SERVER_FILE = /\.conf(?:\.template)?$|(?:^|\/)Caddyfile$/;
const OF_DEV_SERVER =
  /^(?:src\/)?(?:(?:vite|vue|webpack|rsbuild|astro|quasar)\.config|proxy\.conf(?:ig)?|setupProxy)\.\w+$/;
const WITH_REWRITES = /^(?:next\.config\.\w+|vercel\.json)$/;
/** As in `path.replace(/^\/api/, '')` or `'^/api': ''`. */
const STRIPS = /\^\\?(\/[\w-]{1,50})[\\/"']{1,4}[,:] ?["']\/?["']/g;
const UPSTREAM = /\bupstream ([\w-]{1,63})\s{0,20}\{[^}]{0,200}?\bserver ([\w.-]+)/g;
const MAX_MOUNTED = 20;

/** A password, or a limit to some addresses, in the words of nginx, Caddy, Traefik and HAProxy. */
export const GUARD = /auth_basic|auth_request|(?:basic|forward|digest|http)_?auth|ip(?:allow|white)list|\ballow \d/i;

function readNginx(source: string, text: string): ProxyRule[] {
  const upstreams = new Map([...text.matchAll(UPSTREAM)].map(([, name = '', server]) => [name.toLowerCase(), server]));
  return text.split(/\blocation\b/).flatMap((block) => {
    const name = /\bproxy_pass\s{1,20}(?:https?:\/\/)?([\w.${}-]+)/.exec(block)?.[1]?.toLowerCase();
    if (name === undefined) return [];
    const host = upstreams.get(name) ?? name;
    const prefix = /^[\s^~=*]{1,20}(\/[\w.-]+)/.exec(block)?.[1] ?? '';
    const isStripped = /\bproxy_pass\s{1,20}https?:\/\/[^\s/;]{1,200}\/;|\brewrite [^;]{1,100} \/\$\d/.test(block);
    return {
      prefix,
      source,
      isStripped,
      isForDevelopment: false,
      host,
      keepsHost: /\sHost\s{1,40}\$(?:http_)?host/.test(block),
    };
  });
}

export const rulesOfProxy = ({
  source,
  proxyFiles = [],
}: Service & { readonly proxyFiles?: readonly string[] }): ProxyRule[] => readNginx(source, proxyFiles.join('\n'));

export function readProxyRules(source: string, text: string): ProxyRule[] {
  const stripped = new Set(/proxy/i.test(source + text) ? [...text.matchAll(STRIPS)].map(([, prefix]) => prefix) : []);
  const rules = (pattern: RegExp, isForDevelopment: boolean): ProxyRule[] =>
    [...text.matchAll(pattern)].map(([, prefix = '']) => ({
      prefix,
      source,
      isForDevelopment,
      isStripped: stripped.has(prefix),
    }));
  if (WEB_SERVER_FILE.test(source)) return readNginx(source, text);
  if (source === 'package.json') return rules(/"proxy": ?"http/g, true);
  if (WITH_REWRITES.test(source))
    return rules(
      /source"?: ?["'`](\/[\w.-]{1,50})[^,]{1,100},\s{0,40}"?destination"?:\s{0,40}(?![\s"'`]{1,40}\/)/g,
      false,
    );
  if (!OF_DEV_SERVER.test(source) || !/proxy/i.test(source + text)) return [];
  const end = /proxy/i.test(source) ? '' : ' ?:';
  return rules(new RegExp(String.raw`["']\^?(/[\w.-]{1,50})[\w./*-]{0,50}["']${end}`, 'g'), true);
}

export const withoutHashComments = (text: string): string => text.replaceAll(/#.*/g, '');

/** The texts that a Compose file mounts or builds into its proxy. One that can't be read is empty. */
export async function readProxyFiles(top: Project, { volumes, build }: Service): Promise<string[]> {
  const isConfiguration = (target: string): boolean =>
    /nginx|caddy|haproxy|traefik|\.conf$/i.test(target) &&
    !/html|www|ssl|cert|logs?\b|cache|acme|share|static/.test(target);
  const mounted = volumes.filter(({ from, target }) => /[./]/.test(from) && isConfiguration(target));
  const texts: string[] = [];
  for (const place of [...mounted.map(({ from }) => from), ...(build ? [build.context] : [])].slice(0, MAX_MOUNTED)) {
    const inside = (await top.list(place)).filter((name) => WEB_SERVER_FILE.test(name)).slice(0, MAX_MOUNTED);
    for (const file of inside.length === 0 ? [place] : inside.map((name) => path.posix.join(place, name)))
      texts.push(withoutHashComments(await top.read(file)));
  }
  return texts;
}
