import { joinNames } from '../model/joinNames';

/** The name that a visitor types, and where it leads before the drill. */
export interface VisitedName {
  readonly name: string;
  /** Empty: the name does not resolve. */
  readonly addresses: readonly string[];
  /** The names of all nodes, by public address. */
  readonly nodes: ReadonlyMap<string, string>;
  /** Whether the extension manages its DNS records. */
  readonly isManaged: boolean;
}

export const namesOf = ({ nodes }: VisitedName, addresses: readonly string[]): string[] =>
  addresses.map((address) => nodes.get(address) ?? `${address} (outside of this cluster)`).sort();

/** `shop.example.com points only to deis-1`. */
export function describeAddresses(visited: VisitedName): string {
  const names = namesOf(visited, visited.addresses);
  if (names.length === 0) return `${visited.name} does not resolve on this computer`;
  return `${visited.name} points ${names.length === 1 ? 'only ' : ''}to ${joinNames(names)}`;
}
