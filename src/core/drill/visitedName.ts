import { joinNames } from '../model/format';
import { describeMoving } from '../model/reservedIp';
import type { ReservedIpSnapshot } from '../model/snapshot';

/** The name that a visitor types, and where it leads before the drill. */
export interface VisitedName {
  readonly name: string;
  /** On this computer: the port that passes each request to a surviving node. */
  readonly port?: number;
  /** Empty: the name does not resolve. */
  readonly addresses: readonly string[];
  /** The names of all nodes, by public address. */
  readonly nodes: ReadonlyMap<string, string>;
  /** Whether the extension manages its DNS records. */
  readonly isManaged: boolean;
  /** The cluster's reserved IP. Its address is also in `nodes`. */
  readonly reservedIp?: ReservedIpSnapshot;
}

/** The reserved IP, if the name leads there and nowhere else. */
export const visitedReservedIp = ({ addresses, reservedIp }: VisitedName): ReservedIpSnapshot | undefined =>
  addresses.join() === reservedIp?.address ? reservedIp : undefined;

/** As a browser shows it. */
export const hostOf = ({ name, port }: VisitedName): string => (port === undefined ? name : `${name}:${port}`);

export const namesOf = ({ nodes }: VisitedName, addresses: readonly string[]): string[] =>
  addresses.map((address) => nodes.get(address) ?? `${address} (outside of this cluster)`).sort();

/** `shop.example.com points only to deis-1`. */
export function describeAddresses(visited: VisitedName): string {
  if (visited.port !== undefined)
    return `${hostOf(visited)} leads to this computer, which passes each request to a surviving node`;
  const ip = visitedReservedIp(visited);
  if (ip !== undefined) return `${visited.name} points to the reserved IP ${ip.address}, which ${describeMoving(ip)}`;
  const names = namesOf(visited, visited.addresses);
  if (names.length === 0) return `${visited.name} does not resolve on this computer`;
  return `${visited.name} points ${names.length === 1 ? 'only ' : ''}to ${joinNames(names)}`;
}
