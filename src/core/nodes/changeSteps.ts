import { leaveReservedIpStep } from '../reservedIp/reservedIpSteps';
import { followNodesStep, leaveDnsStep } from '../provision/dnsRecords/dnsSteps';
import { ClusterError, invalidInput } from '../model/errors';
import { ensureSameAccount } from '../provision/account';
import { findMachines, findNamesakes, mayStillAppear } from '../provision/machines';
import { forgetFailedResume } from '../operations/finishedSetup';
import { refuseOpenMachine } from '../provision/firewall';
import { nodeNamed } from '../ssh/nodes';
import { checkAccount, evaluateLimit } from '../preflight/accountRules';
import { checkRegion, checkSize } from '../preflight/placeRules';
import type { ClusterSpec } from '../model/cluster/cluster';
import type { Journal, JournalNode, LeavingNode } from '../model/cluster/journal';
import { inScope, unverified, type Run, type Step } from '../ports/step';
import { describeUnfinished } from '../model/cluster/describeChange';
import { createsMachines, machineWord } from '../model/machines/providers';
import { activeStep } from '../provision/activeStep';
import { machinesStep } from '../provision/machinesStep';
import { firewallStep } from '../provision/firewallStep';
import { hostKeyStep } from '../provision/hostKeyStep';
import { sshKeyStep } from '../provision/sshKeyStep';
import { tagStep } from '../provision/tagStep';
import type { WantedChange } from '../ports/nodes';
import type { Platform } from '../ports/platform';
import { ensureVotes } from './forecastVotes';
import { deleteMachineStep } from './oldMachine';
import { offers } from '../ports/cloud';
import { nodeImageStep } from '../provision/nodeImageStep';
import { arriveSteps, firewallsFollow, isOtherServer, releaseStep, type ServerChange } from '../servers/changeSteps';
import { admitServer } from '../servers/checkServers';

const POLL_MS = 2_000;

/** The steps of a node change. An interrupted run continues where it stopped. */
export function changePlan(
  wanted: WantedChange,
  spec: ClusterSpec,
  platform: Platform,
  given: ServerChange = {},
): Step[] {
  const { verb, node } = wanted;
  const { leave, between = [], join, settle = [] } = platform.members.steps(wanted, spec);
  const makeMachine = createsMachines(spec)
    ? [machinesStep(spec, platform.setup), activeStep(spec), hostKeyStep].map((step) => inScope([node], step))
    : arriveSteps(node);
  const endMachine = createsMachines(spec)
    ? [deleteMachineStep(node, spec)]
    : [releaseStep(node, given), ...(verb === 'remove' ? [firewallsFollow(node)] : [])];
  return [
    // It may fail, so it comes before anything is deleted.
    ...(verb === 'remove' ? [] : [nodeImageStep]),
    beginStep(wanted, platform, given),
    ...(verb !== 'add' && spec.reservedIp === true ? [leaveReservedIpStep(node)] : []),
    ...(verb === 'add' ? [] : [leaveDnsStep(node), ...leave, ...endMachine]),
    ...between,
    ...(verb === 'remove' ? [] : [sshKeyStep, tagStep, firewallStep, ...makeMachine, ...join]),
    followNodesStep,
    ...settle,
    finishStep(wanted),
  ];
}

/** Checks everything before the first change, then records the change in the journal. */
const beginStep = (wanted: WantedChange, platform: Platform, { server }: ServerChange): Step => ({
  id: `${wanted.node}.begin`,
  title: 'Check that the change is safe',

  observe: async (run) => !isOtherServer(run, server) && (await isUnderWay(run, wanted)),

  async apply(run) {
    const earlier = run.journal.data.nodeChange?.arriving?.login;
    await endEarlierChange(run, wanted);
    const node = run.journal.data.nodes.find(({ name }) => name === wanted.node) ?? { name: wanted.node, hostKeys: [] };
    ensureVotes(run, wanted.verb, await platform.members.countVotes(run, node));
    const leaving = wanted.verb === 'add' ? undefined : await describeLeaving(run, node);
    const needsServer = wanted.verb !== 'remove' && (!createsMachines(run.journal.data.spec) || server !== undefined);
    const arriving = needsServer ? await admitServer(run, wanted.node, server ?? earlier) : undefined;
    if (wanted.verb !== 'remove' && !needsServer) {
      await platform.setup.userData(run);
      await ensureMachinesAvailable(run, node, leaving?.namesakeIds?.length ?? 0);
      await refuseOpenMachine(run);
    }
    const { memberId, maxRouters } = (await platform.members.check?.(run, wanted, node)) ?? {};
    await run.journal.change((journal) => {
      journal.maxRouters = maxRouters;
      journal.nodeChange = {
        ...wanted,
        ...(leaving && { leaving: { ...leaving, memberId } }),
        ...(arriving && { arriving }),
      };
      if (!journal.nodes.some(({ name }) => name === wanted.node))
        journal.nodes.push({ name: wanted.node, hostKeys: [] });
      journal.spec = { ...journal.spec, instances: journal.nodes.length };
    });
  },

  verify: unverified, // An Add Node counts as under way only when it has requested its machine.
});

/** An Add Node without a machine is undone: the account may never allow one, and other changes must not wait for it. */
async function endEarlierChange(run: Run, { verb, node }: WantedChange): Promise<void> {
  const earlier = run.journal.data.nodeChange;
  await adoptNewMachine(run, earlier?.node ?? node);
  if (earlier === undefined || (earlier.node === node && verb !== 'add')) {
    return;
  }
  if (nodeNamed(run, earlier.node).instanceId !== undefined) {
    throw invalidInput(describeUnfinished(earlier), 'resumeSetup');
  }
  await run.journal.change(undoEmptyAdd);
}

/** Removes an Add Node that has created no machine. */
export function undoEmptyAdd(journal: Journal): void {
  const { nodeChange, nodes } = journal;
  if (nodeChange?.verb === 'add' && nodes.find(({ name }) => name === nodeChange.node)?.instanceId === undefined) {
    delete journal.nodeChange;
    delete journal.machinesRequestedAt;
    forgetNode(journal, nodeChange.node);
  }
}

/** An interrupted change may have created a machine whose id was not saved. It must not stay behind. */
async function adoptNewMachine(run: Run, name: string): Promise<void> {
  if (run.journal.data.machinesRequestedAt === undefined) {
    return;
  }
  while ((await findMachines(run)).get(name) === undefined && mayStillAppear(run)) {
    run.report(`Checking whether an earlier request created a ${machineWord(run.journal.data.spec)}`);
    await run.provider.clock.sleep(POLL_MS, run.signal);
  }
}

/** A new machine that was deleted again is replaced like any other. An Add Node that has not requested one begins again. */
async function isUnderWay(run: Run, { verb, node }: WantedChange): Promise<boolean> {
  const { nodeChange, machinesRequestedAt } = run.journal.data;
  if (nodeChange?.verb !== verb || nodeChange.node !== node) {
    return false;
  }
  const { instanceId } = nodeNamed(run, node);
  if (verb === 'add') {
    return instanceId !== undefined || machinesRequestedAt !== undefined;
  }
  const isNew = instanceId !== undefined && instanceId !== nodeChange.leaving?.instanceId;
  return !isNew || (await exists(run, instanceId));
}

/**
 * Whether the machine of an interrupted Add Node has been deleted. It may already be a member, and only replacing the node removes
 * that member.
 */
export async function hasLostNewMachine(run: Run): Promise<boolean> {
  const { nodeChange } = run.journal.data;
  const instanceId = nodeChange?.verb === 'add' ? nodeNamed(run, nodeChange.node).instanceId : undefined;
  if (instanceId === undefined || (await exists(run, instanceId))) return false;
  await ensureSameAccount(run); // With another team's token every machine looks deleted.
  return true;
}

const exists = async (run: Run, instanceId: number): Promise<boolean> =>
  mayStillAppear(run) || (await run.provider.cloud.getMachine(instanceId, run.signal)) !== undefined;

async function describeLeaving(run: Run, node: JournalNode): Promise<LeavingNode> {
  const { instanceId, publicAddress, privateAddress } = node;
  const namesakeIds = await findNamesakes(run, node);
  return { instanceId, publicAddress, privateAddress, ...(namesakeIds.length === 0 ? {} : { namesakeIds }) };
}

/** Checked before the old machine of `node` is deleted: a new one must be possible. */
async function ensureMachinesAvailable(run: Run, { instanceId }: JournalNode, namesakes: number): Promise<void> {
  const { cloud } = run.provider;
  const { spec } = run.journal.data;
  if (!offers(cloud, 'account') || !offers(cloud, 'catalogue')) return;
  const [account, count, old, sizes, regions, image] = await Promise.all([
    cloud.getAccount(run.signal),
    cloud.countMachines(run.signal),
    instanceId === undefined ? undefined : cloud.getMachine(instanceId, run.signal),
    cloud.listSizes(run.signal),
    cloud.listRegions(run.signal),
    cloud.getImage(spec.image, run.signal),
  ]);
  const size = sizes.find(({ slug }) => slug === spec.sizeSlug);
  const machineCount = { value: count - namesakes - (old === undefined ? 0 : 1) };
  const problems = [
    ...checkAccount(account, count, spec),
    ...evaluateLimit({ account: { value: account }, machineCount }, { ...spec, instances: 1 }).obstacles,
    ...checkSize(sizes, spec, run.platform.planning),
    ...checkRegion(regions, spec, size),
  ]
    .filter(({ isWarning }) => !isWarning)
    .map(({ message }) => message);
  if (image === undefined) problems.push(`The image ${spec.image} of this cluster no longer exists.`);
  if (problems.length > 0) {
    throw new ClusterError(
      `Can't create a new ${machineWord(spec)} for this cluster. Nothing was changed. ${problems.join(' ')}`,
      {
        code: 'preflightFailed',
        remedy: 'showLog',
      },
    );
  }
}

const finishStep = ({ verb, node }: WantedChange): Step => ({
  id: `${node}.finish`,
  title: 'Update the records',
  observe: (run) => Promise.resolve(run.journal.data.nodeChange === undefined),
  apply: (run) =>
    run.journal.change((journal) => {
      delete journal.nodeChange;
      forgetFailedResume(journal);
      if (verb === 'remove') forgetNode(journal, node);
    }),
});

function forgetNode(journal: Journal, name: string): void {
  journal.nodes = journal.nodes.filter((node) => node.name !== name);
  journal.spec = { ...journal.spec, instances: journal.nodes.length };
  if (journal.job?.node === name) delete journal.job;
}
