/** How HAProxy follows the setting Paths. It looks a request up once, so the paths of the target don't apply, and none can loop. */
import type { AppPath } from '../../core/model/apps/appPaths';
import { RUN_FOLDER } from '../system/files';
import type { Route } from './routes';

export const PATH_MAP = `${RUN_FOLDER}/paths.map`;
export const STRIP_MAP = `${RUN_FOLDER}/strip.map`;

/** A value for each `APP/PREFIX/`, longest first. The last slash keeps `/api` from matching `/apiary`. */
const mapOf = (routes: readonly Route[], valueOf: (path: AppPath) => string): (readonly [string, string])[] =>
  routes
    .flatMap(({ app: owner, settings }) =>
      settings.paths.map((path) => [`${owner}${path.prefix}/`, valueOf(path)] as const),
    )
    .sort(([a], [b]) => b.length - a.length);

export const pathMap = (routes: readonly Route[]) => mapOf(routes, ({ app }) => app);

/** The number of characters that are removed: the prefix with the slash after it, or none. */
export const stripMap = (routes: readonly Route[]) =>
  mapOf(routes, ({ prefix, strip }) => String(strip ? prefix.length + 1 : 0));

const NOTE_PATH = '  http-request set-var(txn.path) path';
const STRIP = `  http-request set-var(txn.strip) var(txn.app),concat(,txn.path,/),map_beg_int(${STRIP_MAP},0)
  http-request set-path /%[path,bytes(txn.strip)] if { var(txn.strip) -m int gt 0 }`;

/** A byte, also if it is encoded several times. No repetition backtracks, because PCRE would give up on a long path, and let it pass. */
const encoded = (...bytes: string[]): string => bytes.map((byte) => `%(?:25)*+${byte}`).join('');
const anyOf = (...patterns: string[]): string => `(?:${patterns.join('|')})`;

/** What some server reads as this character: also overlong UTF-8, `%u`, and the wide form, which Unicode's normalization replaces. */
const spellings = (ascii: string, overlong: [string, string], wide: string): string =>
  anyOf(
    `\\x${ascii}`,
    encoded(ascii),
    encoded(`u00${ascii}`),
    encoded(...overlong),
    encoded('e0', overlong[0].replace('c', '8'), overlong[1]),
    encoded('ef', 'bc', wide),
  );
const DOT = anyOf(spellings('2e', ['c0', 'ae'], '8e'), encoded('e2', '80', 'a4'), encoded('ef', 'b9', '92'));
const SLASH = anyOf(spellings('2f', ['c0', 'af'], '8f'), spellings('5c', ['c1', '9c'], 'bc'));
/** Parsers of URLs drop these. */
const BLANKS = `(?:${encoded('(?:[01][0-9a-f]|20)')})*+`;
const TWO_DOTS = anyOf(DOT + BLANKS + DOT, encoded('e2', '80', 'a5'));
const SEGMENT_END = anyOf('$', SLASH, '[;#]', encoded('(?:3b|3f|23)'));
/** An escape whose own digits are escaped, such as `%%32%65`. No encoder writes that, and it can spell any of the above. */
const NESTED_ESCAPE = encoded('[0-9a-f]?', '(?:3[0-9]|[46][1-6])');
export const LEAVES = anyOf(SLASH + BLANKS + TWO_DOTS + anyOf(encoded('00'), BLANKS + SEGMENT_END), NESTED_ESCAPE);

/** The target might resolve `/api/../admin` to `/admin`, which no path leads to. Browsers never send such a segment. */
const STAY_IN_PATH = `  http-request deny deny_status 400 if { var(txn.app),concat(,txn.path,/),map_beg(${PATH_MAP}) -m found } { path -i -m reg '${LEAVES}' }`;
const CHOOSE_APP = `  http-request set-var(txn.app) var(txn.app),concat(,txn.path,/),map_beg(${PATH_MAP})`;

/** They follow the redirects, which belong to the domain's app. Counts and limits come later, and belong to the target. */
export function pathRules(routes: readonly Route[]): string {
  const paths = routes.flatMap(({ settings }) => settings.paths);
  if (paths.length === 0) return '';
  return [NOTE_PATH, STAY_IN_PATH, ...(paths.some(({ strip }) => strip) ? [STRIP] : []), CHOOSE_APP].join('\n');
}
