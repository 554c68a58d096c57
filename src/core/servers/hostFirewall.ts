import type { Journal } from '../model/cluster/journal';
import { isNodeFailure } from '../ssh/nodes';
import type { Part } from '../ports/nodes';
import type { Admitted, Server } from '../ports/servers';
import { unverified, type Run, type Step } from '../ports/step';
import { serverNodes, withServer } from './withServer';

/** Part of the stored format, so it must not be reworded: released versions, too, recognize this problem in a journal by it. */
const BEHIND = "The host firewall may not admit the cluster's present nodes on";

/** Without a node that is being removed. */
const membersOf = (journal: Journal) =>
  serverNodes(journal).filter(({ name }) => journal.nodeChange?.verb !== 'remove' || journal.nodeChange.node !== name);

/** Resolves with the nodes that don't answer. A node that is being set up must answer. */
async function onMembers(
  run: Run,
  work: (server: Server, admitted: Admitted, name: string) => Promise<void>,
  mustAnswer: (name: string) => boolean = () => false,
): Promise<string[]> {
  const nodes = membersOf(run.journal.data);
  const members = nodes.map(({ privateAddress }) => privateAddress);
  const results = await Promise.allSettled(
    nodes.map((node) =>
      withServer(run, node, (server) => work(server, { own: node.privateAddress, members }, node.name)),
    ),
  );
  run.signal.throwIfAborted();
  return nodes.flatMap(({ name }, i) => {
    const result = results[i];
    if (result?.status !== 'rejected') return [];
    if (mustAnswer(name) || !isNodeFailure(result.reason)) throw result.reason;
    return name;
  });
}

/** A dead node must not keep another from being replaced. The cluster shows a problem until that node's firewall is updated. */
async function protectAll(run: Run): Promise<void> {
  const { isFormed, nodeChange } = run.journal.data;
  const silent = await onMembers(
    run,
    async (server, admitted) => {
      if (!(await server.isProtected(admitted))) await server.protect(admitted);
    },
    (name) => isFormed !== true || name === nodeChange?.node,
  );
  await run.journal.change((journal) => {
    // eslint-disable-next-line local/no-reading-messages -- the journal has no other mark of this problem
    if (journal.problem?.startsWith(BEHIND) === true) delete journal.problem;
    if (silent.length > 0 && nodeChange !== undefined) {
      journal.problem ??= `${BEHIND} ${silent.join(', ')}, which did not answer. Run Repair Cluster when the server is back, or Replace Node.`;
    }
  });
}

export const hostFirewallStep: Step = {
  id: 'hostFirewall',
  title: 'Set the host firewalls',
  observe: () => Promise.resolve(false),
  apply: protectAll,
  verify: unverified, // `apply` has verified the rules with a new login to each server.
};

export const hostFirewallPart: Part = {
  id: 'hostFirewall',
  title: 'Restore the host firewalls',
  needsQuorum: false,

  async find(run) {
    // Resume Setup handles an unfinished change.
    if (run.provider.servers === undefined || run.journal.data.nodeChange !== undefined) {
      return { missing: [], left: [] };
    }
    const open: string[] = [];
    const silent = await onMembers(run, async (server, admitted, name) => {
      if (!(await server.isProtected(admitted))) open.push(name);
    });
    return {
      missing: open.toSorted().map((name) => `the host firewall on ${name}`),
      left: silent.map((name) => `Can't check the host firewall on ${name}: it does not answer.`),
    };
  },

  restore: protectAll,
};
