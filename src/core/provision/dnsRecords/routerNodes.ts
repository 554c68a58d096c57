import { selfMovingAddress } from '../../model/cluster/reservedIp';
import { onAnyNode } from '../../ssh/nodes';
import type { Run } from '../../ports/step';

interface Options {
  /** The addresses that the DNS records have now. */
  readonly current: readonly string[];
  /** A node that is about to leave. */
  readonly without?: string | undefined;
}

/**
 * The public addresses of the nodes on which a router runs. While none runs, for example because the platform is stopped, the
 * records stay as they are. A reserved IP that moves by itself stands for all routers.
 */
export async function routerAddresses(run: Run, { current, without }: Options): Promise<string[]> {
  const reserved = selfMovingAddress(run.journal.data);
  if (reserved !== undefined) return [reserved];
  const { routers } = await onAnyNode(run, (node) => run.platform.routing.readRunning(node, run.signal));
  const nodes = run.journal.data.nodes.filter(({ name }) => name !== without);
  const withRouter = nodes.filter(({ privateAddress = '' }) => routers.includes(privateAddress));
  const addresses = (some: typeof nodes): string[] => some.flatMap(({ publicAddress }) => publicAddress ?? []);
  if (withRouter.length > 0) return addresses(withRouter);
  const kept = addresses(nodes).filter((address) => current.includes(address));
  return kept.length > 0 ? kept : addresses(nodes);
}
