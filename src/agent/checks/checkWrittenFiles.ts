/** Asks the nodes what an app's processes have written, and stores the warnings in the app's record. */
import * as v from 'valibot';
import { ALSO_ERASED, isAboutData, unchecked } from '../../core/model/apps/checks';
import { folderPathProblem, isInFolder } from '../../core/model/data/folders';
import type { Member } from '../../protocol';
import { MAX_SUBJECT, type Finding } from '../../protocol/checks';
import type { Agent } from '../apps/agent';
import type { AppRecord } from '../cluster/appRecord';
import { readJson } from '../system/http';
import { now, SECOND, sleep } from '../system/timing';
import { reportIfUnexpected } from '../system/unexpected';
import { askNode, nodesOfRelease, releaseOf } from './processes';
import { checksOf, storeFindings } from './warnings';
import { mergeData, NodeData, type WrittenData } from './writtenData';

/** A file's name may have line breaks, or marks that turn the text around. */
export const asText = (path: string): string => path.slice(0, MAX_SUBJECT).replaceAll(/\p{C}/gu, '?');

export const bySubject = (all: readonly Finding[]): Finding[] => [
  ...new Map(all.map((each) => [each.subject, each])).values(),
];

function describeDatabase({ database }: AppRecord, kind: 'sqlite' | 'json', subject: string): Finding {
  const remedy =
    database?.url === undefined
      ? 'Run Add Database to get PostgreSQL, and make the app connect to DATABASE_URL.'
      : 'Make the app connect to DATABASE_URL, which is its PostgreSQL database.';
  const what = kind === 'sqlite' ? 'the SQLite database' : 'data to the file';
  const text = `The app has written ${what} ${subject}. Each process has its own, and the next release erases it. ${ALSO_ERASED} ${remedy}`;
  return { kind, subject, text };
}

function describeData(app: AppRecord, { kind, path, holdsCode }: WrittenData, all: readonly WrittenData[]): Finding {
  const subject = asText(path);
  if (kind !== 'uploads') return describeDatabase(app, kind, subject);
  const cause = `The app has written pictures or documents to ${subject}. Only one process sees each file, and the next release erases them. ${ALSO_ERASED}`;
  if (app.folder !== undefined)
    return { kind, subject, text: `${cause} Make the app store them in its shared folder, ${app.folder.path}.` };
  const holdsDatabase = all.some((each) => each.kind === 'sqlite' && isInFolder(path, each.path));
  return holdsCode || holdsDatabase || folderPathProblem(path) !== undefined
    ? { kind, subject, text: `${cause} Make the app store them in a folder of their own, and run Add Shared Folder.` }
    : { kind, subject, text: `${cause} Run Add Shared Folder with this path.`, folder: path };
}

/** An agent that has just died counts as answering for five seconds, so a failed request is repeated for longer than that. */
const RETRY_MS = 6 * SECOND;
/** A node that sends no reports may still answer at once. */
const SILENT_WAIT_MS = SECOND;
const POLL_MS = 100;

/** `data` is absent if the node has not answered. */
export type NodeReply = Pick<Member, 'address' | 'hostname'> & { readonly data: NodeData | undefined };

/** It waits only for the nodes that keep sending their reports. */
export function askNodes(agent: Agent, app: AppRecord, waitMs: number, withOthers = false): Promise<NodeReply[]> {
  const start = now();
  const read = async (address: string, signal: AbortSignal): Promise<NodeData | undefined> => {
    while (!signal.aborted && now() - start <= RETRY_MS) {
      try {
        const query = { ...releaseOf(app), withOthers };
        return v.parse(NodeData, await readJson(await askNode(agent, address, '/data', query, signal)));
      } catch (error) {
        reportIfUnexpected(error);
        await sleep(SECOND);
      }
    }
    return undefined;
  };
  const giveUp = async (address: string, signal: AbortSignal): Promise<undefined> => {
    while (!signal.aborted && now() - start < (agent.peers.answers(address) ? waitMs : SILENT_WAIT_MS))
      await sleep(POLL_MS);
  };
  return Promise.all(
    nodesOfRelease(agent, app).map(async ({ address, hostname }) => {
      const ended = new AbortController();
      const data = await Promise.race([read(address, ended.signal), giveUp(address, ended.signal)]);
      ended.abort();
      return { address, hostname, data };
    }),
  );
}

export const findGaps = (replies: readonly NodeReply[]): Finding[] =>
  replies.flatMap(({ data = [] }) =>
    data.flatMap((each) => ('unchecked' in each ? unchecked(asText(each.unchecked)) : [])),
  );

export const describeSilence = ({ hostname }: NodeReply): Finding => unchecked(`${hostname} did not answer in time`);

/** The data of known formats, of all process types or only of these. Only a scan of all files can tell that known data has gone. */
export function listKnownData(app: AppRecord, replies: readonly NodeReply[], types?: readonly string[]): Finding[] {
  const found = replies.flatMap(({ data = [] }) => data.filter((each) => 'path' in each));
  const data = mergeData(found.filter(({ type }) => type === undefined || types?.includes(type) !== false));
  const isWhole = replies.every((reply) => reply.data !== undefined) && findGaps(replies).length === 0;
  const earlier = isWhole ? [] : checksOf(app).findings.filter(isAboutData);
  return bySubject([...earlier, ...data.map((each) => describeData(app, each, data))]);
}

export const storeReplies = (app: AppRecord, replies: readonly NodeReply[]): Promise<AppRecord> =>
  storeFindings(
    app,
    ['sqlite', 'json', 'uploads', 'unchecked'],
    [...listKnownData(app, replies), ...bySubject(findGaps(replies))],
  );

/** Resolves with a warning for each node that has not answered. These are not stored, because they say nothing about the app. */
export async function checkWrittenFiles(agent: Agent, app: AppRecord, waitMs = 30 * SECOND): Promise<Finding[]> {
  const replies = await askNodes(agent, app, waitMs);
  await storeReplies(app, replies);
  return replies.filter(({ data }) => data === undefined).map(describeSilence);
}
