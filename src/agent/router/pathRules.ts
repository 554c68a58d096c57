/** How HAProxy follows the setting Paths. It looks a request up once, so the paths of the target don't apply, and none can loop. */
import type { AppPath } from '../../core/model/appPaths';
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
const CHOOSE_APP = `  http-request set-var(txn.app) var(txn.app),concat(,txn.path,/),map_beg(${PATH_MAP})`;

/** They follow the redirects, which belong to the domain's app. Counts and limits come later, and belong to the target. */
export function pathRules(routes: readonly Route[]): string {
  const paths = routes.flatMap(({ settings }) => settings.paths);
  if (paths.length === 0) return '';
  return [NOTE_PATH, ...(paths.some(({ strip }) => strip) ? [STRIP] : []), CHOOSE_APP].join('\n');
}
