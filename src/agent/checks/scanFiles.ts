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
} from './lookAtFiles';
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
  const { base } = placeOf(file, workDir);
  const own = asText(dirname(file));
  const holds = (folder: string): boolean => folder === own || (folder.length > base.length && isInFolder(folder, own));
  return checksOf(app).dismissed.some(({ kind, subject }) => {
    if (kind === 'json') return subject === undefined ? isJsonName(file) : subject === asText(file);
    if (kind === OTHER_FILES) return subject === undefined || holds(subject);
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
  const folders = new Map<string, { base: string; file: string }>();
  for (const { type, workDir, files } of replies.flatMap(({ data = [] }) => data.filter((each) => 'files' in each)))
    for (const file of types?.includes(type) === false ? [] : files) {
      const { folder, base } = placeOf(file, workDir);
      if (!isDismissedFile(app, known, file, workDir)) folders.set(asText(folder), { base, file });
    }
  const named = new Set([
    ...folders.keys(),
    ...known.flatMap(({ kind, subject }) => (kind === 'uploads' ? subject : [])),
  ]);
  const isInner = (folder: string, base: string): boolean => {
    const parent = dirname(folder);
    return parent.length > base.length && (named.has(parent) || isInner(parent, base));
  };
  return [...folders]
    .filter(([folder, { base }]) => !isInner(folder, base) && !known.some(({ subject }) => subject === folder))
    .map(([subject, { file }]) => ({ kind: OTHER_FILES, subject, example: asText(file) }));
}

/** An app may keep each record in a JSON file of its own. So several such files are named and dismissed by their folder. */
function nameKnown(app: AppRecord, found: DataAtRisk, known: readonly DataAtRisk[], workDir: string): DataAtRisk[] {
  const { folder, base } = placeOf(found.subject, workDir);
  if (found.kind !== 'json' || folder === base) return [found];
  const whole = { kind: OTHER_FILES, subject: folder, example: found.subject };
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
