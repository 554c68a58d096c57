import { formatMoney, type Price } from '../machines/cost';
import type { Journal } from './journal';
import { joinNames } from '../format';
import type { ReservedIpSnapshot } from './snapshot';
import { type AtProvider, billingOf } from '../machines/providers';

/** The price of a reserved IP while it is not assigned to a machine. */
export function unassignedPrice(at: AtProvider): Price {
  const { unassignedIpMonthly: monthly, hoursPerMonth } = billingOf(at);
  return { monthly, hourly: monthly / hoursPerMonth };
}

export const unassignedCost = (at: AtProvider): string =>
  `about ${formatMoney(unassignedPrice(at).monthly, at)} a month`;

export const describeMoving = ({ movesByItself }: Pick<ReservedIpSnapshot, 'movesByItself'>): string =>
  movesByItself ? 'moves by itself' : 'moves only while VS Code is open';

/**
 * The reserved IP, if DNS records should point to it. If only the extension can move it, it may stay on a dead node for days, so the
 * routers' addresses are safer.
 */
export const selfMovingAddress = ({ reservedIp }: Pick<Journal, 'reservedIp'>): string | undefined =>
  reservedIp?.movesByItself === true ? reservedIp.address : undefined;

/** Also true while the reply to a create call is missing. */
export const mayHaveReservedIp = (journal: Pick<Journal, 'reservedIp' | 'reservedIpRequest'>): boolean =>
  journal.reservedIp !== undefined || journal.reservedIpRequest !== undefined;

export const WITHOUT_RESERVED_IP =
  'Without a reserved IP, an sslip.io name points to one node, and apps are unreachable while that node is down.';

/** Reserved IPs without a machine that are not known to be the cluster's. */
export function describeOtherIps(addresses: readonly string[], at: AtProvider): string {
  const isOne = addresses.length === 1;
  const subject = isOne ? `IP ${joinNames(addresses)} was` : `IPs ${joinNames(addresses)} were`;
  const it = isOne ? 'it' : 'them';
  return (
    `The reserved ${subject} kept, because this computer has no record of creating ${it}. ` +
    `An unassigned reserved IP costs ${unassignedCost(at)}: delete ${it} in the control panel, or assign ${it}.`
  );
}
