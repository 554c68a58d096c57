import { runSql, withArguments } from '../sql';
import dropLostSlot from './slots.sql';

/**
 * A slot that has once passed its limit never keeps any log again, although its standby streams from it after a rebuild. Patroni leaves
 * it on the primary, but creates a slot that is missing. So this drops one of the lost slots of the standbys with these names.
 */
export const renewLostSlot = (names: readonly string[]): Promise<unknown> =>
  runSql(withArguments(dropLostSlot, { standbys: names.join() }));
