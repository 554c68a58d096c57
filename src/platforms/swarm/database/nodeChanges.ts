/** The database's part in Remove Node, Replace Node, Repair Cluster and Recover Quorum. */
import { ASIDE_FOLDER } from '../../../protocol/database/server';
import { findCopyShortage } from '../../../protocol/database/copies';
import { findGone } from '../../../core/nodes/quorumLoss';
import { notFound } from '../../../core/model/errors';
import { joinNames } from '../../../core/model/format';
import { quorumSize } from '../../../core/model/quorum';
import { waitFor } from '../../../core/steps/poll';
import { tryAgain } from '../../../core/steps/tryAgain';
import type { Part } from '../../../core/ports/nodes';
import type { Run } from '../../../core/ports/step';
import { nodeNamed, nodesLacking, onAllNodes, onEachNode, withNode } from '../../../core/ssh/nodes';
import { callAgent, readStatus } from '../client';
import { findRedisObstacle } from '../redis/nodeChanges';
import { addCopies, readDatabase, waitForCopies } from './serverSteps';

/** Long enough for a fail-over. */
const SETTLE_MS = 90_000;
const POWER_ON = 'Power on the other nodes, or run Repair Cluster.';

export const RECOVERY_ADVICE =
  'If the cluster has databases, they continue from the newest remaining copy, and commits that only the lost nodes had are lost. ' +
  `A node that returns moves its own copy to ${ASIDE_FOLDER}.`;

export async function warnOfOldCopy(run: Run, name: string): Promise<string | undefined> {
  const { withOldCopy = [] } = (await readDatabase(run).catch(() => undefined)) ?? {};
  if (!withOldCopy.includes(nodeNamed(run, name).privateAddress ?? '')) return undefined;
  return `${name} keeps an older copy of the databases in ${ASIDE_FOLDER}, which may have commits that no other node has. Save it first if you need it.`;
}

/** @throws ClusterError timedOut unless the database and every Redis can do without the node's copy. `isLast`: the primary must have moved too. */
export async function ensureSpareCopy(run: Run, name: string, isLast: boolean): Promise<void> {
  const { privateAddress = '' } = nodeNamed(run, name);
  let reason: string | undefined;
  let advice = POWER_ON;
  const isSpare = async (): Promise<boolean> => {
    const database = await readDatabase(run);
    const isPrimary = isLast && database?.isSetUp === true && database.primary === privateAddress;
    reason =
      findCopyShortage(database, privateAddress, true) ??
      (isPrimary ? "it is still the database's primary" : await findRedisObstacle(run, privateAddress));
    advice = (database?.catchingUp ?? []).length > 0 ? 'Try again when the standbys have caught up.' : POWER_ON;
    if (reason !== undefined) run.report(`Waiting: ${reason}`);
    return reason === undefined;
  };
  await waitFor(run, isSpare, {
    timeoutMs: SETTLE_MS,
    remedy: 'repairCluster',
    message: () =>
      `${name} can't leave, because ${reason ?? 'the cluster does not answer'}. Its data was not touched. ${advice}`,
  });
}

/** Undefined unless most members of the database don't answer. */
async function findMinority(run: Run): Promise<{ survivors: string[]; lost: string[] } | undefined> {
  const database = await readDatabase(run);
  if (database?.isSetUp !== true) return undefined;
  const { nodes } = run.journal.data;
  const down = await nodesLacking(run, async (node) => (await readStatus(node, run.signal)).parts.agent);
  const members = nodes.flatMap(({ name, privateAddress = '' }) =>
    database.members.includes(privateAddress) ? name : [],
  );
  const lost = members.filter((name) => down.includes(name));
  if (members.length - lost.length >= quorumSize(database.members.length)) return undefined;
  return { survivors: nodes.flatMap(({ name }) => (down.includes(name) ? [] : name)), lost };
}

/** Does nothing if the database still has a majority of its own: it then loses no commit. */
export async function recoverDatabase(run: Run): Promise<void> {
  const { survivors } = (await findMinority(run)) ?? {};
  if (survivors === undefined) return;
  run.report('Looking for the newest copy of the database');
  const answers = await onAllNodes({ ...run, scope: survivors }, (node) =>
    callAgent(node, 'inspectDatabaseCopy', {}, run.signal),
  );
  const [newest, ...others] = [...answers]
    .flatMap(([name, { position }]) => (position === undefined ? [] : { name, ...position }))
    .sort((a, b) => b.timeline - a.timeline || b.offset - a.offset);
  if (newest === undefined) {
    throw notFound(
      `No running node has a copy of the database. Power on a node that has one, or restore a backup on a new cluster. ${tryAgain(run)}`,
      'powerOnNode',
    );
  }
  const followers = others.flatMap(({ name, timeline }) =>
    timeline === newest.timeline ? (nodeNamed(run, name).privateAddress ?? []) : [],
  );
  run.log.warn(`${run.clusterId}: The database continues from the copy on ${newest.name}.`);
  await withNode(run, newest.name, (node) => callAgent(node, 'recoverDatabase', { followers }, run.signal));
  await waitForCopies({ ...run, scope: [newest, ...others].map(({ name }) => name) });
}

/** The deleted members, if the database can never have a majority again. Swarm may still have one, so Recover Quorum would refuse. */
async function findDeletedMajority(run: Run): Promise<string[]> {
  const { lost = [] } = (await findMinority(run)) ?? {};
  return (await findGone({ ...run, scope: lost })).length === lost.length ? lost : [];
}

/** Leaves out the node of an unfinished change, which is Resume Setup's. */
async function findUninstalled(run: Run): Promise<string[]> {
  const outcomes = await onEachNode(run, (node) => callAgent(node, 'checkDatabaseNode', {}, run.signal));
  return outcomes.flatMap((each) =>
    'value' in each && !each.value.isInstalled && each.name !== run.journal.data.nodeChange?.node ? each.name : [],
  );
}

/** The agents restart and rebuild their copies by themselves. */
export const databasePart: Part = {
  id: 'database',
  title: 'Restore the copies of the database',
  needsQuorum: true,
  async find(run) {
    const database = await readDatabase(run);
    if (database?.isSetUp !== true) return { missing: [], left: [] };
    const missing = (await findUninstalled(run)).map((name) => `a copy of the database on ${name}`);
    const deleted = await findDeletedMajority(run);
    if (deleted.length > 0)
      missing.push(
        `the database from its newest remaining copy, without any commit that only ${joinNames(deleted)} had`,
      );
    if (missing.length > 0) return { missing, left: [] };
    const noPrimary = 'The database has no primary. Power on the nodes that are down: they may have its newest data.';
    return { missing, left: [...(database.primary === undefined ? [noPrimary] : []), ...database.warnings] };
  },
  async restore(run) {
    if ((await findDeletedMajority(run)).length > 0) await recoverDatabase(run);
    await addCopies({ ...run, scope: await findUninstalled(run) });
  },
};
