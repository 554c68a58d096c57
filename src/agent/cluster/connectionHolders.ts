import { joinNames } from '../../core/model/format';
import type { Holders } from '../../protocol/checks';

/** How an app's name is written for a reader. Undefined: the reader may not learn it. */
export type Naming = (app: string) => string | undefined;

/** For a reader who sees only these apps. */
export const namingOf =
  (apps: readonly { readonly name: string }[]): Naming =>
  (app) =>
    apps.some(({ name }) => name === app) ? app : undefined;

/** `staging (27), shop (2)`, or `other apps (27), shop (2)`. */
export function describeHolders(holders: Holders, nameOf: Naming): string {
  const named = holders.flatMap(({ app, count }) => (nameOf(app) === undefined ? [] : `${nameOf(app)} (${count})`));
  const others = holders.reduce((sum, { app, count }) => sum + (nameOf(app) === undefined ? count : 0), 0);
  return joinNames([...(others > 0 ? [`other apps (${others})`] : []), ...named]);
}
