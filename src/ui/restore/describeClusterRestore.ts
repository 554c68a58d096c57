/** The texts of Restore Cluster. */
import { TTL_SECONDS } from '../../core/defaults/dns';
import {
  PAUSE_RULES,
  type FoundApp,
  type FoundCluster,
  type RestoredApp,
  type RestoredCluster,
} from '../../core/model/data/restoreCluster';
import { joinNames } from '../../core/model/format';
import { escapeMarkdown } from '../words';
import { formatTime } from '../backups/chooseBackup';

/** A dialog can't scroll. */
const SHOWN_NOTES = 6;

const END_PAUSE = 'End Pause After Restore';

export const STATES: Record<FoundApp['state'], string> = {
  new: '',
  needsData: 'unfinished, will be resumed',
  needsStart: 'unfinished, will be resumed',
  restored: 'already restored, and is left as it is',
  exists: 'exists here, and is left as it is',
};

const describeRows = ({ backup, isKept }: FoundApp['databases'][number]): string =>
  backup ? `from ${formatTime(backup.takenAt)}` : isKept === true ? 'as it was kept' : 'missing';

export const describeFound = ({ state, databases, redis, inherits, domains, obstacle, refusal }: FoundApp): string =>
  refusal ??
  [
    ...(obstacle === undefined ? [] : ["can't be started"]),
    ...(inherits === 'foreign' ? ['takes over the data of a destroyed app'] : []),
    ...databases.map((each) => `database ${each.id} ${state === 'needsStart' ? 'is loaded' : describeRows(each)}`),
    ...(redis === undefined ? [] : [redis.hasSnapshot === true ? 'Redis with its keys' : 'Redis without its keys']),
    ...(domains.length === 0 ? [] : [joinNames(domains, 3)]),
  ].join(' · ');

/** `isOwn`: the backup is of the cluster that gets the apps. */
export function describePlan({ otherDatabases }: FoundCluster, apps: readonly FoundApp[], isOwn: boolean): string {
  // What happens to kept data must not be among the notes that are cut off.
  const sorted = apps.toSorted((a, b) => Number(a.inherits === 'nothing') - Number(b.inherits === 'nothing'));
  const notes = [...apps.flatMap(({ obstacle }) => obstacle ?? []), ...sorted.flatMap((app) => app.notes)];
  const withKeys = apps.flatMap(({ name, redis }) => (redis?.hasSnapshot === true ? name : []));
  return [
    withKeys.length > 0 &&
      `The Redis of ${joinNames(withKeys)} comes back as it was at the backup, so jobs that were waiting then may run again.`,
    ...notes.slice(0, SHOWN_NOTES),
    notes.length > SHOWN_NOTES && `The report at the end has ${notes.length - SHOWN_NOTES} more such notes.`,
    otherDatabases.length > 0 &&
      `These databases belong to no app of this backup, so only Restore Database brings them back: ${joinNames(otherDatabases)}.`,
    !isOwn &&
      'Unless this cluster has had git keys, it gets those of the old one. The nodes install PostgreSQL and Redis if the apps need them.',
    !isOwn && `If the old cluster may still run, restore with a pause. ${PAUSE_RULES}`,
  ]
    .filter((paragraph) => paragraph !== false)
    .join('\n\n');
}

function describeOutcome({ name, outcome, status }: RestoredApp): string {
  if (outcome === 'skipped') return `${name} was left as it is.`;
  if (outcome === 'unfinished') return `${name} is not finished. Remove the cause, then run Restore Cluster again.`;
  return `${name} is restored${status === undefined ? '' : `, and answers with status ${status}`}.`;
}

/** As Markdown. The notes quote dumps and the output of apps. */
export function describeResult(title: string, { apps, records }: RestoredCluster, isPaused: boolean): string {
  const zone = records.flatMap(({ name, addresses }) =>
    addresses.map((to) => `    ${name}. ${TTL_SECONDS} IN A ${to}`),
  );
  return [
    `# ${escapeMarkdown(title)}`,
    ...apps.flatMap((app) => [describeOutcome(app), app.notes.map((note) => `- ${escapeMarkdown(note)}`).join('\n')]),
    '## Next steps',
    zone.length > 0 && 'To send visitors to this cluster, replace the A, AAAA and CNAME records of these names with:',
    zone.join('\n'),
    isPaused && `${PAUSE_RULES} When the old cluster is gone, run **${END_PAUSE}**.`,
    'A restore does not set up backups. Run **Set Up Backups** if this cluster has none, and **Add Git Remote** to push to it.',
  ]
    .filter(Boolean)
    .join('\n\n');
}
