import { UNITS, type NodeStatus, type Part as NodePart } from '../../../protocol';
import { onEachNode } from '../../../core/ssh/nodes';
import type { Part, Repairs } from '../../../core/ports/nodes';
import type { Run } from '../../../core/ports/step';
import { failedWith, readStatus } from '../client';
import { databasePart } from '../database/nodeChanges';
import { agentStep } from '../setup/agentStep';
import { isOutdated } from '../setup/chooseAgent';
import { isManagerIn, readClusterStatus, rejoin } from '../setup/rejoin';
import { machinesPart } from '../reservedIp/reservedIpMover';

/** Leaves out the node of an unfinished change, because Resume Setup handles that node. */
async function readNodes(run: Run) {
  const outcomes = await onEachNode(run, (node) => readStatus(node, run.signal));
  return outcomes.filter(({ name }) => name !== run.journal.data.nodeChange?.node);
}

async function describeFaults(name: string, status: NodeStatus): Promise<string[]> {
  const down = Object.entries(UNITS).filter(([part]) => !status.parts[part as NodePart]);
  return [
    ...down.map(([, unit]) => `${unit} on ${name}, which is not running`),
    ...(status.upkeep?.missingPackages ?? []).map((each) => `the package ${each} on ${name}`),
    ...((await isOutdated(status)) ? [`this extension's version of the agent on ${name}`] : []),
  ];
}

/** By node. Undefined: it does not answer. */
async function findFaults(run: Run): Promise<{ name: string; faults: string[] | undefined }[]> {
  return await Promise.all(
    (await readNodes(run)).map(async ({ name, ...outcome }) => {
      if ('value' in outcome) return { name, faults: await describeFaults(name, outcome.value) };
      const isAgentDown = failedWith(outcome.error, 'agentDown');
      return { name, faults: isAgentDown ? [`${UNITS.agent} on ${name}, which is not running`] : undefined };
    }),
  );
}

/** A node whose Swarm has failed joins anew, which needs a quorum of the others and room on its disk. */
async function describeStranded(run: Run): Promise<string[]> {
  const nodes = (await readNodes(run)).flatMap((each) => ('value' in each ? { name: each.name, ...each.value } : []));
  const hasQuorum = nodes.some((node) => node.hasQuorum);
  const causes = nodes.flatMap(({ name, upkeep }) => {
    if (upkeep?.swarmFailure === undefined) return [];
    if (upkeep.isDiskFull) return `Swarm can't start on ${name}, because its disk is full. Free some space.`;
    return hasQuorum ? [] : `Swarm can't start on ${name}: ${upkeep.swarmFailure.reason}.`;
  });
  return hasQuorum || causes.length === 0
    ? causes
    : [...causes, 'Power on all nodes. If that does not restore quorum, run Recover Quorum.'];
}

/** Needs no quorum: a Docker that was stopped may be the reason why there is none. */
const nodeParts: Part = {
  id: 'nodeParts',
  title: 'Start and update the parts of the nodes',
  needsQuorum: false,

  async find(run) {
    const nodes = await findFaults(run);
    return {
      missing: nodes.flatMap(({ faults = [] }) => faults),
      left: nodes
        .flatMap(({ name, faults }) => (faults === undefined ? `Can't check ${name}: it does not answer.` : []))
        .concat(await describeStranded(run)),
    };
  },

  async restore(run) {
    const scope = (await findFaults(run)).flatMap(({ name, faults = [] }) => (faults.length > 0 ? name : []));
    await agentStep.apply({ ...run, scope });
  },
};

async function findOutsiders(run: Run): Promise<string[]> {
  const nodes = await readNodes(run);
  const cluster = await readClusterStatus(run);
  const canJoin = ({ upkeep }: NodeStatus): boolean => upkeep?.swarmFailure === undefined || !upkeep.isDiskFull;
  return nodes.flatMap((each) =>
    'value' in each && !isManagerIn(cluster, each.value) && canJoin(each.value) ? each.name : [],
  );
}

const managers: Part = {
  id: 'managers',
  title: 'Make every node a manager again',
  needsQuorum: true,
  find: async (run) => ({
    missing: (await findOutsiders(run)).map((name) => `${name} as a manager of the swarm`),
    left: [],
  }),
  async restore(run) {
    for (const name of await findOutsiders(run)) await rejoin(run, name);
  },
};

export const swarmRepairs: Repairs = {
  parts: [nodeParts, managers, databasePart, machinesPart],
  subject: 'the managers',
  asks: 'Swarm',
};
