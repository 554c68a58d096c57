/** The state of the whole server, from the reports of the nodes. */
import { formatSize, joinNames } from '../../../core/model/format';
import { remainingTolerance } from '../../../core/model/quorum';
import type { Agent } from '../../apps/agent';
import type { CopyReport, DatabaseServerRecord } from '../../cluster/databaseServerRecord';
import { ASIDE_FOLDER, type DatabaseStatus } from '../../../protocol/database/server';
import { findCopyShortage } from '../../../protocol/database/copies';
import { warnOfTrouble } from './appTroubles';
import { appConnections, readNodeMb } from './sizing';
import { ROOM } from '../../limits/databaseRoom';

export type Copy = CopyReport & { readonly address: string; readonly hostname: string };

/** One for each node of the swarm that answers. */
export const readCopies = ({ view, peers }: Agent): Copy[] =>
  view.known.members
    .filter(({ address }) => peers.answers(address))
    .map(({ address, hostname }) => ({ ...peers.lastReport(address)?.database, address, hostname }));

/** For a moment, a former primary may still report itself. */
export const findPrimary = (server: DatabaseServerRecord, copies: readonly Copy[]): Copy | undefined =>
  copies
    .filter(({ generation, primary }) => generation === server.generation && primary !== undefined)
    .sort((a, b) => (b.primary?.timeline ?? 0) - (a.primary?.timeline ?? 0))[0];

function warnOfDisks(copies: readonly Copy[], isReadOnly: boolean): string[] {
  const advice = 'Delete data with Open psql (TRUNCATE and DROP TABLE free space at once), or use larger disks.';
  if (isReadOnly) return [`The disks are nearly full, so apps can't write to their databases. ${advice}`];
  const least = Math.min(...copies.map(({ freeBytes = Infinity }) => freeBytes));
  const fullest = copies.find(({ freeBytes }) => freeBytes === least);
  if (fullest === undefined || least >= ROOM.warning) return [];
  return [
    `${fullest.hostname} has less than ${Math.floor(least / 2 ** 30) + 1} GB of free disk. Databases become read-only when most nodes have less than ${formatSize(ROOM.readOnly)}. ${advice}`,
  ];
}

const namesOf = (copies: readonly Copy[]): string => joinNames(copies.map(({ hostname }) => hostname).sort());

function warnOfWrites(currentStandbys: number, awaited: number, behind: readonly Copy[], areAllUp: boolean): string[] {
  if (behind.length > 0 && currentStandbys < Math.max(1, awaited))
    return [
      `${namesOf(behind)} ${behind.length === 1 ? 'is' : 'are'} catching up with the primary. Writes may wait until then, and continue by themselves.`,
    ];
  if (currentStandbys > 0) return [];
  const advice = areAllUp ? 'See the warnings about the other nodes.' : 'Power on or replace the nodes that are down.';
  return [`Only the primary has a current copy, so writes wait. ${advice}`];
}

function warnOfCopy({ hostname, rebuild, hasOldCopy, hasStalledCopy, problem, ending }: Copy): string[] {
  const stalled = `${hostname} can't catch up from the primary's log, and needs a new copy.`;
  const stage = problem === undefined ? rebuild?.stage : undefined;
  return [
    stage === 'waiting' && `${stalled} It waits for its turn, because only one standby gives up its copy at a time.`,
    stage === 'noRoom' && `${stalled} It waits because its disk has too little room for that. Free some space there.`,
    hasStalledCopy === true &&
      `${hostname} has moved its copy to ${ASIDE_FOLDER}, because it could not catch up and few other nodes were current. The node deletes it when enough copies are current again.`,
    hasOldCopy === true &&
      `${hostname} keeps an older copy in ${ASIDE_FOLDER}, from before a recovery or another new start of its copy. It may have commits that the database lacks. Save what you need, then delete that folder.`,
    ending,
    problem !== undefined && `The database does not run on ${hostname}: ${problem}`,
  ].filter((warning) => typeof warning === 'string');
}

export function describeServer(server: DatabaseServerRecord, all: readonly Copy[]): DatabaseStatus {
  const present = server.members.flatMap(
    ({ name }) => all.find((copy) => copy.name === name && copy.generation === server.generation) ?? [],
  );
  const leader = findPrimary(server, present);
  const { standbys = [], awaited = 0, sizes = {}, withoutTables, isReadOnly = false } = leader?.primary ?? {};
  const current = present.filter((copy) => copy === leader || standbys.includes(copy.name ?? ''));
  const behind = present.filter(
    (copy) =>
      leader !== undefined && !current.includes(copy) && copy.problem === undefined && copy.rebuild?.stage !== 'noRoom',
  );
  const areAllUp = present.length === server.members.length && present.length > 1;
  const keepers = all.filter(({ hasOldCopy }) => hasOldCopy === true);
  const spareVotes = remainingTolerance(server.members.length, present.filter(({ votes }) => votes === true).length);
  return {
    isSetUp: server.isSetUp,
    primary: leader?.address,
    members: server.members.map(({ address }) => address),
    copies: current.map(({ address }) => address),
    catchingUp: behind.map(({ address }) => address),
    withOldCopy: keepers.map(({ address }) => address),
    // Writes need a primary and one standby.
    mayFail: Math.max(0, Math.min(spareVotes, awaited, current.length - 2)),
    connections: leader?.primary?.connections ?? appConnections(readNodeMb()),
    sizes,
    withoutTables,
    isReadOnly,
    warnings: [
      ...(server.isSetUp && leader !== undefined ? warnOfWrites(current.length - 1, awaited, behind, areAllUp) : []),
      ...warnOfDisks(all, isReadOnly),
      ...(leader?.appTroubles ?? []).map((trouble) => warnOfTrouble(trouble)),
      ...all.flatMap(warnOfCopy),
    ],
  };
}

/** Whether some members have no current copy, and none of them is catching up. Without a primary, that is unknown. */
export function lacksOnlyAbsent(server: DatabaseServerRecord, all: readonly Copy[]): boolean {
  const { primary, members, copies, catchingUp = [] } = describeServer(server, all);
  return primary !== undefined && copies.length < members.length && catchingUp.length === 0;
}

export function readDatabaseStatus(agent: Agent): DatabaseStatus | undefined {
  const server = agent.view.known.state.databaseServer;
  return server && describeServer(server, readCopies(agent));
}

/** What keeps a node that has the turn from going down, as clauses. `shortage` may last; `delay` ends by itself. */
export function findDatabaseWork(
  agent: Agent,
  address: string,
  isLeaving: boolean,
): { shortage?: string | undefined; delay?: string } {
  const status = readDatabaseStatus(agent);
  if (status?.isSetUp !== true) return {};
  const shortage = findCopyShortage(status, address, isLeaving);
  if (status.primary === address) return { shortage, delay: "the database's primary has not moved yet" };
  const behind = readCopies(agent).find(
    (copy) => copy.address !== address && copy.problem === undefined && !status.copies.includes(copy.address),
  );
  return { shortage, ...(behind && { delay: `the database on ${behind.hostname} is catching up` }) };
}
