/** Messages consist of fixed sentences, numbers and names. They never quote an error, which could contain a secret. */
import { SHRINKAGE_DAYS } from '../../core/model/data/backups';
import type { Message } from '../cluster/alertsRecord';
import { newId } from '../cluster/recordStore';
import { MINUTE } from '../system/timing';
import { RECURRING, type Change, type Kind, type Problem } from './alarms';
import { quorumSize } from '../../core/model/quorum';

/** Chat apps turn even a bare domain into a link, so its dots are put in brackets. A name like `cron.1` is safe. */
export const plainName = (name: string): string =>
  name
    .slice(0, 100)
    .replaceAll(/[^a-z0-9 .-]/gi, '-')
    .replaceAll(/\.(?!\d{1,3} )/g, '[.]');

const ENDINGS: Readonly<Record<Kind, (name: string) => Record<'ended' | 'removed', string> | string>> = {
  node: (name) => ({ ended: `Node ${name} is back.`, removed: `Node ${name} has been removed from the cluster.` }),
  quorum: (name) => `Node ${name} reports that the quorum is back.`,
  database: () => 'The database accepts writes, and has a current copy on every node that is up.',
  redis: (name) => ({
    ended: `The Redis of ${name} accepts writes, and has a current copy on every node that is up.`,
    removed: `The Redis of ${name} has been destroyed.`,
  }),
  redisMemory: (name) => ({
    ended: `The Redis of ${name} has room again.`,
    removed: `The Redis of ${name}, which was nearly full, has been destroyed.`,
  }),
  backup: () => ({ ended: 'Backups work again.', removed: 'The failing backups have been stopped.' }),
  expiry: () => ({
    ended: 'Expired backups are deleted again.',
    removed: 'The backups that did not expire have been stopped.',
  }),
  restoreTest: (name) => ({
    ended: `The backup of ${name} can be restored again.`,
    removed: `The backups of ${name}, whose restore test had failed, have ended.`,
  }),
  restoreGaps: (name) => ({
    ended: `The backup of ${name} is restored completely again.`,
    removed: `The database ${name}, whose restore test was incomplete, is no longer backed up.`,
  }),
  restoreRoom: () => ({
    ended: 'The disks have room for a restore of every database again.',
    removed: 'The backups that had too little room for a restore have been stopped.',
  }),
  shrinkage: (name) => ({
    ended: `The database of ${name} has grown again, or has been smaller for ${SHRINKAGE_DAYS} days. Its size is no longer reported.`,
    removed: `The database ${name}, which had lost most of its size, is no longer backed up.`,
  }),
  job: (name) => ({
    ended: `The scheduled job ${name} has succeeded again.`,
    removed: `The failed scheduled job ${name} has been changed or removed.`,
  }),
  app: (name) => ({ ended: `App ${name} is no longer failing.`, removed: `App ${name} has been destroyed.` }),
  requests: (name) => ({
    ended: `The visitors of ${name} no longer get errors.`,
    removed: `App ${name}, whose visitors got errors, has been destroyed.`,
  }),
  connections: (name) => `${name === '' ? 'The apps have' : `App ${name} has`} free database connections again.`,
  locks: (name) => `The release command of ${name} no longer makes statements wait.`,
  folder: (name) => ({
    ended: `The shared folder of ${name} works again.`,
    removed: `The failing shared folder of ${name} has been removed.`,
  }),
  sqlite: (name) => `${name} no longer has an SQLite file in a shared folder.`,
  data: (name) => ({
    ended: `App ${name} no longer has a warning about data on its own disk.`,
    removed: `App ${name}, which kept data on its own disk, has been destroyed.`,
  }),
  disk: (name) => ({
    ended: `The disk of ${name} has enough free space again.`,
    removed: `Node ${name}, whose disk was nearly full, has been removed.`,
  }),
  certificate: (name) => ({
    ended: `The certificate of ${name} has been renewed.`,
    removed: `The certificate of ${name} is no longer used.`,
  }),
  reboot: (name) => ({
    ended: `Node ${name} has returned from its weekly reboot. The other nodes wait for the next window.`,
    removed: `Node ${name}, which did not return from its weekly reboot, has been removed.`,
  }),
  rebootDue: () => 'The nodes have rebooted, or will do so in the weekly window.',
  updates: () => 'Security updates work again.',
  updatesWait: (name) => `Security updates no longer wait for the data of ${name}.`,
  oldSystem: () => "The nodes' version of Debian has more than half a year of regular support left.",
  reservedIp: () => ({
    ended: 'The cluster can move its reserved IP again.',
    removed: 'The reserved IP token has been withdrawn.',
  }),
};

/** What every message says about the cluster. */
export interface Summary {
  readonly cluster: string;
  readonly nodes: number;
  readonly up: number;
  readonly mayFail: number;
  /** Absent without a database. */
  readonly copies?: number | undefined;
}

function compose(
  { cluster, nodes, up, mayFail, copies = nodes }: Summary,
  about: Pick<Message, 'status' | 'kind' | 'subject'>,
  cause: string,
  ...advice: string[]
): Message {
  const time = new Date(Date.now()).toISOString();
  const needed = quorumSize(nodes);
  const margin = up < needed ? `${needed} are needed` : `${mayFail === 0 ? 'no' : mayFail} more may fail`;
  const sentences = [
    `Cluster ${plainName(cluster)}: ${cause}`,
    `${up} of ${nodes} nodes ${up === 1 ? 'is' : 'are'} up, and ${margin}.`,
    ...(copies < nodes && about.kind !== 'database' ? [`The database has ${copies} of ${nodes} copies.`] : []),
    ...advice,
    // A message may be delivered much later.
    `(${time.slice(0, 10)} ${time.slice(11, 16)} UTC)`,
  ];
  return { id: newId(), time, cluster, ...about, mayFail, text: sentences.join(' ') };
}

export function writeMessage(summary: Summary, change: Change): Message {
  const { kind, subject } = change;
  if (change.event !== 'began') {
    const ending = ENDINGS[kind](plainName(subject));
    const cause = typeof ending === 'string' ? ending : ending[change.event];
    return compose(summary, { status: 'resolved', kind, subject }, cause);
  }
  const note = `This problem has returned, so its end will be reported only after ${RECURRING.endMs / MINUTE} minutes without it.`;
  const { cause, advice } = change.problem;
  return compose(summary, { status: 'problem', kind, subject }, cause, advice, ...(change.isRecurring ? [note] : []));
}

/** With the other sentences, a reminder stays below Discord's limit of 2,000 characters. */
const REMINDER_CHARACTERS = 1_500;

/** Each problem has its advice, because the first message may be long gone. */
export function writeReminder(summary: Summary, problems: readonly Problem[]): Message {
  const told: string[] = [];
  for (const { cause, advice } of problems) {
    const text = `${cause} ${advice}`;
    if ([...told, text].join(' ').length <= REMINDER_CHARACTERS) told.push(text);
  }
  const more = problems.length - told.length;
  const sentences = [
    `${problems.length === 1 ? 'A problem is' : `${problems.length} problems are`} still open.`,
    ...told,
    ...(more > 0 ? [`See the Clusters view for ${more} more.`] : []),
  ];
  return compose(summary, { status: 'problem', kind: 'reminder', subject: '' }, sentences.join(' '));
}

export const writeTestMessage = (summary: Summary, node: string): Message =>
  compose(summary, { status: 'test', kind: 'test', subject: node }, `This is a test alert from ${plainName(node)}.`);
