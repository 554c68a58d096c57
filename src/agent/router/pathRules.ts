/** How HAProxy follows the setting Paths. It looks a request up once, so the paths of the target don't apply, and none can loop. */
import { RUN_FOLDER } from '../system/files';
import type { Route } from './routes';

export const PATH_MAP = `${RUN_FOLDER}/paths.map`;

/** The target of each `APP/PREFIX/`, longest first. The last slash keeps `/api` from matching `/apiary`. */
export const pathMap = (routes: readonly Route[]): (readonly [string, string])[] =>
  routes
    .flatMap(({ app: owner, settings }) =>
      settings.paths.map(({ prefix, app }) => [`${owner}${prefix}/`, app] as const),
    )
    .sort(([a], [b]) => b.length - a.length);

const RULES = `  http-request set-var(txn.path) path
  http-request set-var(txn.app) var(txn.app),concat(,txn.path,/),map_beg(${PATH_MAP})`;

/** They follow the redirects, which belong to the domain's app. Counts and limits come later, and belong to the target. */
export const pathRules = (routes: readonly Route[]): string => (pathMap(routes).length > 0 ? RULES : '');
