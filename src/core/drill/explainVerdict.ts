import { formatDuration, joinNames } from '../model/format';
import type { OutageWords } from '../model/machines/outage';
import { type ProviderName, descriptorOf, vendorWord } from '../model/machines/providers';
import type { DrillMeasurement } from './measurement';
import { losesApp } from './moves';
import { describeAddresses, namesOf, visitedReservedIp, type VisitedName } from './visitor';

/** Where the name led visitors, and what that meant while the nodes were off. */
export function explainName({ visited, plan, nameChanges, offAt }: DrillMeasurement, words: OutageWords): string {
  if (visited.port !== undefined || visitedReservedIp(visited) !== undefined) return `${describeAddresses(visited)}.`;
  const names = namesOf(visited, visited.addresses);
  const off = names.filter((name) => plan.nodes.includes(name));
  const changes = nameChanges.map(({ at, addresses }) => {
    const when = at < offAt ? `Before the ${words.stop}` : `${formatDuration(at - offAt)} after the ${words.stop}`;
    const now = addresses.length === 0 ? 'did not resolve' : `pointed to ${joinNames(namesOf(visited, addresses))}`;
    return `${when}, the name ${now}.`;
  });
  return [`${describeAddresses(visited)}${describeLoss(names, off, isOneNode(visited))}`, ...changes].join(' ');
}

function describeLoss(names: readonly string[], off: readonly string[], isOneNode: boolean): string {
  if (names.length === 0) return ', so it is unreachable from here even while all nodes are on.';
  if (off.length === 0)
    return isOneNode ? ', which stayed on. While that node is off, no visitor gets an answer.' : '.';
  const were = off.length === 1 ? 'was' : 'were';
  if (off.length === names.length) return `, which ${were} off.`;
  return `. ${off.join(' and ')} ${were} off, and a browser waits 20 seconds or more at such an address before it tries the next.`;
}

const isOneNode = ({ addresses, nodes }: VisitedName): boolean =>
  addresses.length === 1 && nodes.has(addresses[0] ?? '');

/** What the owner can change so that fewer requests fail. Empty: nothing is known. */
export function findAdvice(measured: DrillMeasurement, provider: ProviderName): string[] {
  return [adviseOnName(measured, provider), adviseOnProcesses(measured)].filter((advice) => advice !== undefined);
}

function adviseOnName({ visited, plan }: DrillMeasurement, provider: ProviderName): string | undefined {
  const { addresses, nodes, isManaged, port } = visited;
  if (port !== undefined || visitedReservedIp(visited) !== undefined) return undefined;
  if (addresses.length === 0 || addresses.some((address) => !nodes.has(address))) {
    return 'Run Check DNS to see whether the name points to the routers.';
  }
  if (isOneNode(visited) && !isManaged) {
    const effect = 'Then a lost node fails only its share of the requests, until its address is removed.';
    return descriptorOf({ provider }).dns === undefined
      ? `Run Configure Platform and choose a domain with a record for each node. ${effect}`
      : `Run Configure Platform and choose DNS records at ${vendorWord({ provider })}. ${effect} Or get a reserved IP there, which moves to a surviving node.`;
  }
  if (!namesOf(visited, addresses).some((name) => plan.nodes.includes(name))) return undefined;
  return isManaged
    ? 'The DNS records drop a lost node only while the Clusters view is open, and that takes up to three minutes to reach visitors. A load balancer with health checks in front of the routers is faster.'
    : 'Remove the address of a lost node from your DNS records, or put a load balancer with health checks in front of the routers.';
}

function adviseOnProcesses({ plan: { app }, placement }: DrillMeasurement): string | undefined {
  return losesApp(placement, app)
    ? 'The app had no process on a node that stayed on. Use Scale App to run it on more nodes.'
    : undefined;
}
