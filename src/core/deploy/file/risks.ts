/** The changes of a file that only a user in the window may agree to. */
import { leadsToData } from '../../model/dataValues';
import type { Difference } from './compare';
import { pathOf } from './fields';
import { refersToStore } from './references';

/** The app that browsers can reach in a new way after this change of `app`, if there is one. */
export function exposedBy(app: string, { kind, name, wanted, live }: Difference): string | undefined {
  if (kind === 'public') return wanted === 'true' && live === 'false' ? app : undefined;
  return kind === 'path' && wanted !== undefined ? pathOf(name, wanted).app : undefined;
}

const storesIn = (text: string): string =>
  [...new Set(text.match(/\{\{\s*(?:redis|database)\.(?:\w+\.)?/g))].sort().join();

/** Whether the app would leave its data behind. Another form of the same store's address does not count. */
export function replacesData({ kind, name, wanted = '', live, hasOwnAddress }: Difference): boolean {
  if (kind !== 'value' || live === undefined) return hasOwnAddress;
  if (refersToStore(live)) return storesIn(live) !== storesIn(wanted);
  // A number or a switch, such as the size of a pool, is no address.
  return leadsToData(name, live) && !/^(?:\d*|true|false)$/.test(live);
}
