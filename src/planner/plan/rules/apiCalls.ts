/** How the code of a front end uses the variable that has the address of its API. */
import type { Code } from '../../../core/deploy/project/facts/code';

type Texts = Code['texts'];

const MAX_ALIASES = 20;
/** Longer lines are generated. */
const MAX_LINE = 500;
/** These take a path for something else, or refuse it. */
const NEEDS_HOST = /\b(?:io|io\.connect|socketIOClient|WebSocket|SockJS)\(\s{0,40}[\w`]|\bcreateAuthClient\(/;
const PARSES_ADDRESS = /new URL\(|\.url\(|(?:replace|startsWith|includes)\(.{1,3}http|\^https?/;
const CALL =
  /(?:\.(?:get|post|put|patch|delete)|fetch\w{0,20}|request|api\w{0,20})(?:<[^()]{1,80}>)?\(\s{0,40}["'`](\/[\w/-]{1,80})/gi;

const isOfTool = (file: string): boolean =>
  /(?:^|\/)(?:vite|next|nuxt|astro|vue|webpack)\.config\.\w+$|setupProxy/.test(file);

/** The lines that have the variable or a constant that is made from it, and a pattern for those names. */
function findUses(name: string, texts: Texts) {
  const all = [...texts].flatMap(([file, text]) => (isOfTool(file) ? [] : text.replaceAll(/=\n/g, '=').split('\n')));
  const lines = all.filter((line) => line.length <= MAX_LINE);
  const own = lines.filter((line) => line.includes(name));
  const aliases = own.flatMap(
    (line) => /\b(\w+)(?:: string)? ?[:=][\s(]+(?:import|process|env)\b/.exec(line)?.[1] ?? [],
  );
  const names = String.raw`\b(?:${[...new Set([name, ...aliases])].slice(0, MAX_ALIASES).join('|')})\b`;
  const hasName = new RegExp(names);
  return { names, lines: lines.filter((line) => hasName.test(line)) };
}

/** The configuration of the framework reads it during the build, as for the rewrites of Next.js. */
export const isInConfiguration = (name: string, texts: Texts): boolean =>
  [...texts].some(([file, text]) => isOfTool(file) && text.includes(name));

export function isOnlyInConfiguration(name: string, texts: Texts): boolean {
  const files = [...texts].flatMap(([file, text]) => (text.includes(name) ? file : []));
  return files.length > 0 && files.every(isOfTool);
}

/** The code adds the scheme or the port itself. */
export function isPartOfAddress(name: string, texts: Texts): boolean {
  const { names, lines } = findUses(name, texts);
  const part = new RegExp(String.raw`://\$\{[\w.]{0,30}${names}|${names}\}:[$\d]`);
  return lines.some((line) => part.test(line));
}

/** It says where the front end itself is served. */
export const isBaseOfFrontEnd = (name: string, texts: Texts): boolean =>
  isOnlyInConfiguration(name, texts) || findUses(name, texts).lines.some((line) => /basename|History\(/.test(line));

/** No path in the code has this segment, and no other variable may bring it. */
export const lacksApiSegment = (texts: Texts): boolean =>
  ![...texts].some(([file, text]) => !isOfTool(file) && /["'`}]\/?api\b|API_(?:PREFIX|PATH|VERSION)/.test(text));

export const needsWholeAddress = (name: string, texts: Texts): boolean =>
  [...texts.values()].some((text) => NEEDS_HOST.test(text)) ||
  findUses(name, texts).lines.some((line) => PARSES_ADDRESS.test(line));

/** What the code appends to the variable. */
export function findAppendedPaths(name: string, texts: Texts): string[] {
  const { names, lines } = findUses(name, texts);
  const appended = new RegExp(String.raw`${names}(?: ?[|?]{2} ?["'][^"']*["']\)?)?(?:\}| ?\+ ?["'\x60])([\w/-]+)`);
  return lines.flatMap((line) => appended.exec(line)?.[1] ?? []);
}

/** Those, or else the paths that the code gives to a client. */
function findCalledPaths(name: string, texts: Texts): string[] {
  const paths = findAppendedPaths(name, texts);
  if (paths.length > 0) return paths;
  return [...texts.values()].flatMap((text) => [...text.matchAll(CALL)].map(([, path = '']) => path));
}

/** The segments before the routes of the API, such as `api` and `v1`. */
function findBase({ texts }: Code): string[] {
  const first = (pattern: RegExp): string[] =>
    [...texts.values()].flatMap((text) => pattern.exec(text)?.[1] ?? []).slice(0, 1);
  return [
    ...first(/(?:["'`](?:[A-Z]{3,6} )?\/|(?:path|Prefix|Group)\(["'])(api)["'`/]/),
    ...first(/["'`](?:[A-Z]{3,6} )?(?:\/?api)?\/(v\d)["'`/]/),
  ];
}

/** The path that the variable needs so that the calls reach the API's routes. Undefined: the code does not show it. */
export function findPathByUse(name: string, frontEnd: Texts, api: Code): string | undefined {
  const { lines } = findUses(name, frontEnd);
  // The code may choose between the variable and the address for development.
  const [forDevelopment] = lines.flatMap(
    (line) => /[?:] ?["']http:\/\/localhost:\d+([\w/-]*)["']/.exec(line)?.[1] ?? [],
  );
  if (forDevelopment !== undefined) return forDevelopment;
  const base = findBase(api);
  const calls = findCalledPaths(name, frontEnd);
  if (calls.length === 0) return base.length === 0 ? '' : undefined;
  const starts = calls.map((path) => path.split('/').find(Boolean));
  const firstInCalls = base.findIndex((segment) => starts.includes(segment));
  const path = (firstInCalls < 0 ? base : base.slice(0, firstInCalls)).map((segment) => `/${segment}`).join('');
  return calls.some((call) => call.startsWith('/')) ? path : `${path}/`;
}
