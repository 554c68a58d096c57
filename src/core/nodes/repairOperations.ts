import type { OperatorParts } from '../operations/operatorParts';
import { ensureSameAccount } from '../provision/account';
import { ensureQuorum, explained } from '../provision/explain';
import { closeFirewallGaps, findFirewallGaps, openedPorts, type FirewallGap } from '../provision/firewall';
import { readMemberStatus, type MemberStatus } from '../provision/memberStatus';
import { refusePartlyDeleted } from '../provision/partlyDeleted';
import { createPortCheck } from '../provision/portCheck';
import { findUntagged, restoreTag } from '../provision/tagStep';
import { clusterTag } from '../model/cluster/cluster';
import { ClusterError } from '../model/errors';
import { SSH_PORT } from '../model/network';
import type { OperationContext } from '../model/cluster/requests';
import { mayHaveReservedIp } from '../model/cluster/reservedIp';
import { isTransient } from '../steps/retry';
import { REPAIR_COMMAND } from '../steps/tryAgain';
import type { Platform, PlatformRun, PlatformSetup } from '../ports/platform';
import type { Findings, Part } from '../ports/nodes';
import type { OpenJournal, Run, Step } from '../ports/step';
import { nodeNetworkPart } from '../provision/nodeNetworkPart';
import { hostFirewallPart } from '../servers/hostFirewall';
import { reservedIpNamePart, reservedIpPart } from '../reservedIp/reservedIpParts';

const tagPart: Part = {
  id: 'tag',
  title: 'Restore the tag',
  needsQuorum: false,

  async find(run) {
    const tag = clusterTag(run.clusterId);
    const untagged = await findUntagged(run);
    if (untagged.length > 0) {
      return { missing: [`the tag ${tag} on ${untagged.map(({ name }) => name).join(', ')}`], left: [] };
    }
    const isThere = (await run.provider.cloud.hasTag?.(tag, run.signal)) ?? true;
    return { missing: isThere ? [] : [`the tag ${tag}`], left: [] };
  },

  async restore(run) {
    await restoreTag(run);
  },
};

const firewallPart: Part = {
  id: 'firewall',
  title: 'Restore the cloud firewall',
  needsQuorum: false,

  find: async (run) => ({ missing: (await findFirewallGaps(run)).map((gap) => describeGap(run, gap)), left: [] }),

  restore: closeFirewallGaps,
};

function describeGap(run: Run, gap: FirewallGap): string {
  switch (gap) {
    case 'firewall': {
      const ports = [SSH_PORT, ...openedPorts(run)];
      return `the cloud firewall, with ${ports.length === 1 ? 'port' : 'ports'} ${ports.join(', ')} open to the Internet`;
    }
    case 'tag':
      return "the cluster's tag on the cloud firewall";
    case 'inside':
      return 'the firewall rules for traffic between the nodes';
  }
}

/** Repair Cluster: restores what a finished cluster has lost. It changes no firewall rule and deletes nothing. */
export type RepairOperations = ReturnType<typeof createRepairOperations>;

const partsOf = ({ repairs, settings }: Platform, { data }: OpenJournal): Part[] => [
  tagPart,
  firewallPart,
  hostFirewallPart,
  frontPart,
  nodeNetworkPart,
  ...(mayHaveReservedIp(data) ? [reservedIpPart, ...repairs.parts, reservedIpNamePart(settings)] : repairs.parts),
];

export function createRepairOperations({ runner, deps }: Pick<OperatorParts, 'runner' | 'deps'>) {
  const work = async (clusterId: string, context: OperationContext, restores: boolean): Promise<Findings> => {
    let checked: Checked = { findings: { missing: [], left: [] }, skipped: [] };
    const isSkipped = (part: Part): boolean => checked.skipped.some(({ id }) => id === part.id);
    await runner.run({
      clusterId,
      activity: 'working',
      context,
      command: REPAIR_COMMAND,
      steps: (journal, platform) =>
        restores
          ? [...partsOf(platform, journal).map((part) => toStep(part, isSkipped)), checkPortsStep(platform.setup)]
          : [],
      async before(run) {
        await refusePartlyDeleted(run);
        await ensureSameAccount(run);
        context.report('Checking the cluster');
        checked = await findAll(run, await readMemberStatus(run));
      },
    });
    return checked.findings;
  };
  return {
    /** Lists what is missing. Changes nothing. */
    find: (clusterId: string, context: OperationContext) => work(clusterId, context, false),
    /** Restores what is missing. Resolves with what was missing, and with what it can't restore. */
    async restore(clusterId: string, context: OperationContext): Promise<Findings> {
      const found = await work(clusterId, context, true);
      await deps.observer.refresh(clusterId);
      return found;
    },
    /** Makes the present number of routers the wanted one, so that those with higher numbers are no longer missing. */
    async keepRouters(clusterId: string, context: OperationContext) {
      await runner.run({
        clusterId,
        activity: 'working',
        context,
        command: REPAIR_COMMAND,
        needsQuorum: true,
        steps: (_journal, { repairs: { keepRouters } }) => (keepRouters === undefined ? [] : [keepRouters]),
        before: refusePartlyDeleted,
      });
      await deps.observer.refresh(clusterId);
    },
  };
}

interface Checked {
  readonly findings: Findings;
  /** The parts that could not be checked. They must not keep the firewall from being restored. */
  readonly skipped: readonly Part[];
}

async function findAll(run: PlatformRun, { isSilent, inQuorum }: MemberStatus): Promise<Checked> {
  const hasQuorum = inQuorum.length > 0;
  const found: Findings[] = [];
  const skipped: Part[] = [];
  for (const part of partsOf(run.platform, run.journal)) {
    run.signal.throwIfAborted();
    const isSkipped = skipped.length > 0 || (part.needsQuorum && !hasQuorum);
    const findings = isSkipped ? undefined : await findIfAnswered(run, part);
    if (findings === undefined) skipped.push(part);
    else found.push(findings);
  }
  const { subject, asks } = run.platform.repairs;
  const withoutQuorum =
    isSilent === true ? "this computer can't reach any node" : `${run.platform.consensus} has no quorum`;
  const reason = hasQuorum ? `${asks} does not answer. Run Repair Cluster again in a few minutes` : withoutQuorum;
  const [routersToKeep] = found.flatMap((each) => each.routersToKeep ?? []);
  const findings = {
    missing: found.flatMap(({ missing }) => missing),
    left: [
      ...found.flatMap(({ left }) => left),
      ...(skipped.length === 0 ? [] : [`Can't check ${subject}: ${reason}.`]),
    ],
    ...(routersToKeep === undefined ? {} : { routersToKeep }),
  };
  return { findings, skipped };
}

/** Undefined if the program that the part asks answers on no node, as in the first minutes after a lost quorum. */
async function findIfAnswered(run: Run, part: Part): Promise<Findings | undefined> {
  try {
    return await part.find(run);
  } catch (error) {
    run.signal.throwIfAborted();
    // The error may be that of another node, which is off.
    if (part.needsQuorum && isTransient(error)) return undefined;
    throw error;
  }
}

/** Checks the open ports again, because the repair may have fixed a problem that the setup reported. */
const checkPortsStep = (setup: PlatformSetup): Step => ({
  ...createPortCheck(setup).step,
  id: 'repair.outside',
  observe: (run) => Promise.resolve(run.journal.data.problem === undefined),
});

/** A part that could not be checked is skipped. A quorum that is lost later is an error. */
const toStep = (part: Part, isSkipped: (part: Part) => boolean): Step => {
  const isComplete = async (run: Run): Promise<boolean> => {
    if (isSkipped(part)) return true;
    if (part.needsQuorum) await ensureQuorum(run);
    return (await part.find(run)).missing.length === 0;
  };
  return {
    id: `repair.${part.id}`,
    title: part.title,
    observe: isComplete,
    apply: (run) => (part.needsQuorum ? explained(run, part.restore(run)) : part.restore(run)),
    noEffect: async (run) =>
      new ClusterError(`Still missing: ${(await part.find(run)).missing.join('; ')}. Run Repair Cluster again.`, {
        code: 'badReply',
        remedy: 'showLog',
      }),
  };
};

/** On this computer, a proxy stands in front of the routers. One that an earlier version made lacks HTTPS or today's limits. */
export const frontPart: Part = {
  id: 'front',
  title: 'Renew the proxy for apps',
  needsQuorum: false,

  async find({ provider, clusterId, signal }) {
    const isCurrent = (await provider.computer?.front.isCurrent(clusterTag(clusterId), signal)) ?? true;
    const missing = 'the current proxy for apps on this computer (renewing it interrupts requests for a moment)';
    return { missing: isCurrent ? [] : [missing], left: [] };
  },

  async restore({ provider, clusterId, signal }) {
    await provider.computer?.front.renew(clusterTag(clusterId), signal);
  },
};
