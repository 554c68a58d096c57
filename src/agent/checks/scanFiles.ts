/** What a change would erase on the disks of an app's processes, in any format. */
import { dirname } from 'node:path/posix';
import { OTHER_FILES, unchecked } from '../../core/model/apps/checks';
import type { DataAtRisk } from '../../core/model/cluster/diskLoss';
import { isInFolder } from '../../core/model/data/folders';
import type { Agent } from '../apps/agent';
import type { AppRecord } from '../cluster/appRecord';
import { SECOND } from '../system/timing';
import { isAmongUploads, isJsonName, placeOf } from './dataRules';
import {
  askNodes,
  asText,
  bySubject,
  describeSilence,
  findGaps,
  listKnownData,
  storeReplies,
  type NodeReply,
} from './checkWrittenFiles';
import { checksOf, hasDismissed } from './warnings';

const WAIT_MS = 10 * SECOND;
/** Earlier agents find only the known formats. */
const ALL_FORMATS_VERSION = 11;

/** Nothing in it is dismissed. */
export interface FileScan {
  /** Sorted by kind and subject. */
  readonly data: readonly DataAtRisk[];
  /** The nodes that answer, but have failed to check. Trying again can help. */
  readonly failed: readonly string[];
  /** Whole sentences about what trying again would not show. */
  readonly gaps: readonly string[];
}

/** A dismissal of uploads or of JSON data also covers the files that only their format has kept out of that warning. */
function isDismissedFile(app: AppRecord, known: readonly DataAtRisk[], file: string, workDir: string): boolean {
  const { folder: place, base } = placeOf(file, workDir);
  const own = asText(dirname(file));
  const holds = (folder: string): boolean => folder === own || (folder.length > base.length && isInFolder(folder, own));
  return checksOf(app).dismissed.some(({ kind, subject }) => {
    if (kind === 'json') return subject === undefined ? isJsonName(file) : subject === asText(file) || holds(subject);
    // A folder for uploads is dismissed only by its own name.
    if (kind === OTHER_FILES)
      return subject === undefined || (isAmongUploads(file, workDir) ? subject === asText(place) : holds(subject));
    if (kind !== 'uploads') return false;
    if (subject !== undefined) return holds(subject);
    return isAmongUploads(file, workDir) || known.some((each) => each.kind === kind && holds(each.subject));
  });
}

/** One entry for each folder that no other entry names. */
function listOtherData(
  app: AppRecord,
  replies: readonly NodeReply[],
  types: readonly string[] | undefined,
  known: readonly DataAtRisk[],
): DataAtRisk[] {
  const found = replies
    .flatMap(({ data = [] }) => data.filter((each) => 'files' in each))
    .filter(({ type }) => types?.includes(type) !== false)
    .flatMap(({ workDir, files }) =>
      files
        .filter((file) => !isDismissedFile(app, known, file, workDir))
        .map((file) => ({ ...placeOf(file, workDir), file, isUpload: isAmongUploads(file, workDir) })),
    );
  const dismissed = checksOf(app).dismissed.flatMap(({ kind, subject = [] }) => (kind === OTHER_FILES ? subject : []));
  const children = new Map<string, number>();
  for (const folder of new Set([...found.map((each) => asText(each.folder)), ...dismissed]))
    children.set(dirname(folder), (children.get(dirname(folder)) ?? 0) + 1);
  // An app may make a folder for each user, so several of them are named by their parent.
  const folders = new Map(
    found.map((each) => {
      const parent = dirname(asText(each.folder));
      const hasSiblings = !each.isUpload && parent.length > each.base.length && (children.get(parent) ?? 0) > 1;
      return [hasSiblings ? parent : asText(each.folder), each];
    }),
  );
  const uploads = new Set(known.flatMap(({ kind, subject }) => (kind === 'uploads' ? subject : [])));
  const isInner = (folder: string, place: (typeof found)[number]): boolean => {
    const parent = dirname(folder);
    if (parent.length <= place.base.length) return false;
    return uploads.has(parent) || (!place.isUpload && folders.has(parent)) || isInner(parent, place);
  };
  return [...folders]
    .filter(([folder, place]) => !isInner(folder, place) && !known.some(({ subject }) => subject === folder))
    .map(([subject, { file }]) => ({ kind: OTHER_FILES, subject, example: asText(file) }));
}

/** An app may keep each record in a JSON file of its own. So several such files are named and dismissed by their folder. */
function nameKnown(app: AppRecord, found: DataAtRisk, known: readonly DataAtRisk[], workDir: string): DataAtRisk[] {
  const { folder, base } = placeOf(found.subject, workDir);
  if (found.kind !== 'json' || folder === base) return [found];
  const whole = { kind: found.kind, subject: folder, example: found.subject };
  if (hasDismissed(app, whole)) return [];
  return [
    known.filter(({ kind, subject }) => kind === 'json' && isInFolder(folder, subject)).length > 1 ? whole : found,
  ];
}

/** Asks the nodes now, and renews the app's warnings. `types` are those whose processes end, by default all. */
export async function scanFiles(agent: Agent, app: AppRecord, types?: readonly string[]): Promise<FileScan> {
  const { peers, view } = agent;
  const replies = await askNodes(agent, app, WAIT_MS, true);
  const current = await storeReplies(app, replies);
  const isOpen = (each: DataAtRisk): boolean => !hasDismissed(current, each);

  const known = listKnownData(app, replies, types).map(({ kind, subject }) => ({ kind, subject }));
  const others = listOtherData(current, replies, types, known);
  const workDir = replies.flatMap(({ data = [] }) => data).find((each) => 'files' in each)?.workDir ?? '';
  const named = known.filter(isOpen).flatMap((each) => nameKnown(current, each, known, workDir));
  const data = [...new Map([...others, ...named].map((each) => [each.subject, each])).values()];

  const isAlive = ({ address }: NodeReply): boolean =>
    peers.answers(address) && view.known.members.some((each) => each.address === address && each.state !== 'down');
  const isOld = ({ address }: NodeReply): boolean =>
    (peers.lastReport(address)?.agentVersion ?? 0) < ALL_FORMATS_VERSION;
  const missing = replies.filter((reply) => reply.data === undefined && isOpen(describeSilence(reply)));
  const gaps = [
    ...findGaps(replies),
    ...missing.filter((reply) => !isAlive(reply)).map(describeSilence),
    ...replies
      .filter((reply) => reply.data !== undefined && isOld(reply))
      .map(({ hostname }) => unchecked(`${hostname} has an old agent, which finds only some formats`)),
  ];
  return {
    data: data.sort((a, b) => (`${a.kind} ${a.subject}` < `${b.kind} ${b.subject}` ? -1 : 1)),
    failed: missing.filter(isAlive).map(({ hostname }) => hostname),
    gaps: bySubject(gaps)
      .filter(isOpen)
      .map(({ text }) => text),
  };
}
