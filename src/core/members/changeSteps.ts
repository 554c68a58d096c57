import { followNodesStep, leaveDnsStep } from '../dns/records/dnsSteps';
import { ClusterError } from '../model/errors';
import { findDroplets, findNamesakes, mayStillAppear } from '../machines/droplets';
import { forgetFailedResume } from '../cluster/finishedSetup';
import { refuseOpenDroplet } from '../machines/firewall';
import { userDataOf } from '../../platforms/deis/setup/userData';
import { nodeNamed } from '../nodes/nodes';
import { checkAccount, evaluateLimit } from '../preflight/accountRules';
import { checkRegion, checkSize } from '../preflight/placeRules';
import type { ClusterSpec } from '../model/cluster';
import type { Journal, JournalNode, LeavingNode, NodeChange } from '../model/journal';
import type { Run, Step } from '../ports/step';
import { refuseToLeaveCeph } from '../../platforms/deis/members/ceph';
import { keepFounderStep } from '../../platforms/deis/members/cephFounder';
import { describeUnfinished } from './describeChange';
import { listMembers, memberAt, refuseToBreakQuorum } from '../../platforms/deis/members/etcdMembers';
import { joinSteps } from '../../platforms/deis/members/joinSteps';
import { leaveSteps } from '../../platforms/deis/members/leaveSteps';
import { movedUnitsStep } from '../../platforms/deis/members/movedUnitsStep';
import { findMaxRouters, fitRoutersStep } from '../../platforms/deis/members/fitRoutersStep';
import { spreadStep } from '../../platforms/deis/members/spreadStep';
import { offers } from '../ports/cloud';

const POLL_MS = 2_000;

type Wanted = Pick<NodeChange, 'verb' | 'node'>;

/** The steps of a node change. An interrupted run continues where it stopped. */
export function changePlan(wanted: Wanted, spec: ClusterSpec): Step[] {
  const { verb, node } = wanted;
  return [
    beginStep(wanted),
    ...(verb === 'add' ? [] : [leaveDnsStep(node), ...leaveSteps(node)]),
    keepFounderStep(node),
    // Routers go last: until the node has left, Replace Node may take the place of Remove Node.
    ...(verb === 'remove' ? [fitRoutersStep, movedUnitsStep(node)] : joinSteps(node, spec)),
    followNodesStep,
    spreadStep,
    finishStep(wanted),
  ];
}

/** Checks everything before the first change, then records the change in the journal. */
const beginStep = (wanted: Wanted): Step => ({
  id: `${wanted.node}.begin`,
  title: 'Check that the change is safe',

  observe: (run) => isUnderWay(run, wanted),

  async apply(run) {
    await endEarlierChange(run, wanted);
    const node = run.journal.data.nodes.find(({ name }) => name === wanted.node) ?? { name: wanted.node, hostKeys: [] };
    await refuseToBreakQuorum(run, wanted.verb, node);
    const leaving = wanted.verb === 'add' ? undefined : await describeLeaving(run, node);
    if (wanted.verb !== 'remove') {
      await ensureDropletsAvailable(run, node, leaving?.namesakeIds?.length ?? 0);
      await refuseOpenDroplet(run);
    }
    if (leaving?.privateAddress !== undefined) {
      await refuseToLeaveCeph(run, { name: node.name, privateAddress: leaving.privateAddress });
    }
    const maxRouters = wanted.verb === 'remove' ? await findMaxRouters(run) : run.journal.data.maxRouters;
    await run.journal.change((journal) => {
      journal.maxRouters = maxRouters;
      journal.nodeChange = { ...wanted, ...(leaving === undefined ? {} : { leaving }) };
      if (!journal.nodes.some(({ name }) => name === wanted.node))
        journal.nodes.push({ name: wanted.node, hostKeys: [] });
      journal.spec = { ...journal.spec, instances: journal.nodes.length };
    });
  },

  verify: () => Promise.resolve(),
});

/** An Add Node without a droplet is undone: the account may never allow one, and other changes must not wait for it. */
async function endEarlierChange(run: Run, { verb, node }: Wanted): Promise<void> {
  const earlier = run.journal.data.nodeChange;
  await adoptNewDroplet(run, earlier?.node ?? node);
  if (earlier === undefined || (earlier.node === node && verb !== 'add')) {
    return;
  }
  if (nodeNamed(run, earlier.node).dropletId !== undefined) {
    throw new ClusterError(describeUnfinished(earlier), { code: 'invalidInput', remedy: 'resumeSetup' });
  }
  await run.journal.change(undoEmptyAdd);
}

/** Removes an Add Node that has created no droplet. */
export function undoEmptyAdd(journal: Journal): void {
  const { nodeChange, nodes } = journal;
  if (nodeChange?.verb === 'add' && nodes.find(({ name }) => name === nodeChange.node)?.dropletId === undefined) {
    delete journal.nodeChange;
    delete journal.dropletsRequestedAt;
    forgetNode(journal, nodeChange.node);
  }
}

/** An interrupted change may have created a droplet whose id was not saved. It must not stay behind. */
async function adoptNewDroplet(run: Run, name: string): Promise<void> {
  if (run.journal.data.dropletsRequestedAt === undefined) {
    return;
  }
  while ((await findDroplets(run)).get(name) === undefined && mayStillAppear(run)) {
    run.report('Checking whether an earlier request created a droplet');
    await run.provider.clock.sleep(POLL_MS, run.signal);
  }
}

/** A new droplet that was deleted again is replaced like any other. An Add Node that has not requested one begins again. */
async function isUnderWay(run: Run, { verb, node }: Wanted): Promise<boolean> {
  const { nodeChange, dropletsRequestedAt } = run.journal.data;
  if (nodeChange?.verb !== verb || nodeChange.node !== node) {
    return false;
  }
  const { dropletId } = nodeNamed(run, node);
  if (verb === 'add') {
    return dropletId !== undefined || dropletsRequestedAt !== undefined;
  }
  const isNew = dropletId !== undefined && dropletId !== nodeChange.leaving?.dropletId;
  const exists = async (id: number): Promise<boolean> =>
    mayStillAppear(run) || (await run.provider.cloud.getDroplet(id, run.signal)) !== undefined;
  return !isNew || (await exists(dropletId));
}

async function describeLeaving(run: Run, node: JournalNode): Promise<LeavingNode> {
  const { dropletId, publicAddress, privateAddress } = node;
  const memberId = memberAt(await listMembers(run), privateAddress)?.id;
  const namesakeIds = await findNamesakes(run, node);
  return {
    ...(namesakeIds.length === 0 ? {} : { namesakeIds }),
    ...(dropletId === undefined ? {} : { dropletId }),
    ...(publicAddress === undefined ? {} : { publicAddress }),
    ...(privateAddress === undefined ? {} : { privateAddress }),
    ...(memberId === undefined ? {} : { memberId }),
  };
}

/** Checked before the old droplet of `node` is deleted: a new one must be possible. */
async function ensureDropletsAvailable(run: Run, { dropletId }: JournalNode, namesakes: number): Promise<void> {
  const { cloud } = run.provider;
  const { spec } = run.journal.data;
  await userDataOf(run);
  if (!offers(cloud, 'account') || !offers(cloud, 'catalogue')) return;
  const [account, count, old, sizes, regions, image] = await Promise.all([
    cloud.getAccount(run.signal),
    cloud.countDroplets(run.signal),
    dropletId === undefined ? undefined : cloud.getDroplet(dropletId, run.signal),
    cloud.listSizes(run.signal),
    cloud.listRegions(run.signal),
    cloud.getImage(spec.image, run.signal),
  ]);
  const size = sizes.find(({ slug }) => slug === spec.sizeSlug);
  const dropletCount = { value: count - namesakes - (old === undefined ? 0 : 1) };
  const problems = [
    ...checkAccount(account),
    ...evaluateLimit({ account: { value: account }, dropletCount }, { instances: 1 }).obstacles,
    ...checkSize(sizes, spec),
    ...checkRegion(regions, spec, size),
  ]
    .filter(({ isWarning }) => !isWarning)
    .map(({ message }) => message);
  if (image === undefined) problems.push(`The image ${spec.image} of this cluster no longer exists.`);
  if (problems.length > 0) {
    throw new ClusterError(`Can't create a new droplet for this cluster. Nothing was changed. ${problems.join(' ')}`, {
      code: 'preflightFailed',
      remedy: 'showLog',
    });
  }
}

const finishStep = ({ verb, node }: Wanted): Step => ({
  id: `${node}.finish`,
  title: 'Update the records',
  observe: (run) => Promise.resolve(run.journal.data.nodeChange === undefined),
  apply: (run) =>
    run.journal.change((journal) => {
      delete journal.nodeChange;
      forgetFailedResume(journal);
      if (verb === 'remove') forgetNode(journal, node);
    }),
  verify: () => Promise.resolve(),
});

function forgetNode(journal: Journal, name: string): void {
  journal.nodes = journal.nodes.filter((node) => node.name !== name);
  journal.spec = { ...journal.spec, instances: journal.nodes.length };
  if (journal.job?.node === name) delete journal.job;
}
