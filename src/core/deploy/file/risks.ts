/** The changes of a file that only a user in the editor may agree to. */
import { fieldId } from '../../model/apps/appFile';
import { addressIn } from '../../model/data/dataVariables';
import type { Difference } from './compare';
import { lacksCount, pathOf, type LiveApp } from './fields';
import { referencesIn, refersToStore, STORES } from './references';
import type { AppKeys } from './schema';

/** The app that browsers can reach in a new way after this change of `app`, if there is one. */
export function exposedBy(app: string, { kind, name, wanted, live }: Difference): string | undefined {
  if (kind === 'public') return wanted === 'true' && live === 'false' ? app : undefined;
  return kind === 'path' && wanted !== undefined ? pathOf(name, wanted).app : undefined;
}

/** The app that browsers can no longer reach in some way after this change of `app`, if there is one. */
export function closedBy(app: string, { kind, name, wanted, live }: Difference): string | undefined {
  if (kind === 'public') return wanted === 'false' ? app : undefined;
  if (kind !== 'path' || live === undefined) return undefined;
  const target = pathOf(name, live).app;
  return wanted !== undefined && pathOf(name, wanted).app === target ? undefined : target;
}

/** Whether an app that visitors reach would get web processes only because the file no longer has their number. */
export const startsWebByDefault = (
  declared: AppKeys,
  { settings, isBehindPath }: LiveApp,
  { id, live }: Difference,
): boolean =>
  id === fieldId('count', 'web') &&
  live === '0' &&
  lacksCount(declared, 'web') &&
  (!settings.isPrivate || isBehindPath);

/** The stores that a variable refers to, each marked if the variable also has its server from there. */
const storesIn = (text: string): string =>
  [
    ...new Set(
      referencesIn(text)
        .filter(([first = '']) => STORES.includes(first))
        .flatMap((words) => {
          const store = words.slice(0, -1).join('.');
          return ['url', 'host'].includes(words.at(-1) ?? '') ? [store, `${store} server`] : store;
        }),
    ),
  ]
    .sort()
    .join();

/** Whether the app would leave its data behind with the variable `after`. Another form of the same store's address does not count. */
export function replacesAddress(name: string, before: string, after = ''): boolean {
  // Without a reference, the app keeps its store and the variable that the cluster sets.
  if (refersToStore(before)) return after !== '' && storesIn(before) !== storesIn(after);
  const address = addressIn(name, before);
  return address !== undefined && address !== addressIn(name, after);
}

/** The same for a change of the file. A new store takes the place of the app's own address. */
export function replacesData({ kind, name, wanted, live, provided, hasOwnAddress }: Difference): boolean {
  const before = live ?? provided;
  return kind !== 'value' || before === undefined ? hasOwnAddress : replacesAddress(name, before, wanted);
}
