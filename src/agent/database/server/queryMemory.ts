/**
 * PostgreSQL has no limit for the memory of a query. The kernel would kill the node's apps first, and then a session, which makes
 * PostgreSQL end all the others. So one session fails at a limit of its own, and the largest are ended when all have too much together.
 */
import { stat } from 'node:fs/promises';
import { totalmem } from 'node:os';
import { formatSize } from '../../../core/model/format';
import type { Agent } from '../../apps/agent';
import { databaseNodeMb, MB, readNodeKind, type Machine } from '../../limits/budget';
import { POSTGRES, readKernel, sumOf } from '../../limits/groups';
import { readIfPresent } from '../../system/files';
import { mustRun } from '../../system/program';
import { reportEnding } from './appTroubles';
import { DATA } from './folders';
import { reportIfUnexpected } from '../../system/unexpected';

/** What a restore may need to build an index. */
const INDEX_BYTES = 256 * MB;
/** An ordinary session, which is never the one that is ended. */
const HARMLESS_BYTES = 24 * MB;

/** On a large node, queries may borrow more than the database's share while nothing else needs it. */
export function planQueryMemory(machine: Pick<Machine, 'kind' | 'memory' | 'available'>) {
  const { kind, memory, available } = machine;
  const own = Math.max(INDEX_BYTES, (databaseNodeMb(machine) * MB) / 4) + 96 * MB;
  const each = kind === 'local' ? own : Math.max(own, Math.floor(memory / 4));
  // With the margin, a single runaway meets its own limit first, and keeps its connection.
  return { each, together: (available < memory / 10 ? own : each) + 64 * MB };
}

interface Session {
  readonly pid: number;
  readonly database: string;
  /** A backup or a restore. */
  readonly isOwn: boolean;
  /** It reads or writes rows for one. A row needs several times its size, and must never be too large for a backup. */
  readonly copiesRows: boolean;
  readonly bytes: number;
}

/** The sessions that must end for the others to fit. */
export function findRunaways(sessions: readonly Session[], limit: number): Session[] {
  const blameOf = ({ bytes, isOwn }: Session): number => bytes - (isOwn ? INDEX_BYTES : 0);
  const limited = sessions.filter(({ copiesRows }) => !copiesRows);
  const large = limited.filter(({ bytes }) => bytes > HARMLESS_BYTES);
  const worstFirst = large.toSorted((a, b) => blameOf(b) - blameOf(a));

  let usedBytes = limited.reduce((sum, { bytes }) => sum + bytes, 0);
  const runaways: Session[] = [];
  for (const session of worstFirst) {
    if (usedBytes <= limit) break;
    runaways.push(session);
    usedBytes -= session.bytes;
  }
  return runaways;
}

const TITLE = /^postgres: (?:deis: )?(?!walsender )(\S+) (\S+) (\[local\]|[\d.]+\(\d+\)) ?(\w*)/;

/** By the title of its process, because a node that is short of memory may not answer a query in time. */
export function readSession(pid: number): Session[] {
  const [, user, database, from, doing] = TITLE.exec(readKernel(`/proc/${pid}/cmdline`)) ?? [];
  if (database === undefined) return [];
  // The user's psql comes through the socket too, but to the database of its role.
  const isOwn = from === '[local]' && user !== database;
  const bytes = 1024 * sumOf(readKernel(`/proc/${pid}/status`), 'RssAnon', 'VmSwap');
  return [{ pid, database, isOwn, copiesRows: isOwn && doing === 'COPY', bytes }];
}

/** A process of the same user may do this without the capability that a container may lack. */
export async function limitProcess(pid: number, bytes: number | 'unlimited'): Promise<void> {
  const { uid, gid } = await stat(`/proc/${pid}`);
  const asOwner = ['setpriv', `--reuid=${uid}`, `--regid=${gid}`, '--clear-groups'];
  await mustRun([...asOwner, 'prlimit', `--pid=${pid}`, `--data=${bytes}:`]);
}

export class QueryMemory {
  readonly #machine = { kind: readNodeKind(), memory: totalmem() };
  readonly #limits = planQueryMemory({ ...this.#machine, available: 0 });
  #limited = 0;
  #known = new Set<number>();
  #ended: number[] = [];

  constructor(private readonly agent: Agent) {}

  /** Sessions inherit the limit of PostgreSQL's first process. In the unit, it would also count the stacks of Patroni's threads. */
  async limitEach(): Promise<void> {
    const pids = POSTGRES.processIds();
    const fresh = pids.filter((pid) => !this.#known.has(pid));
    // A process has no title of its own yet while its client logs in, so each is looked at until it has one.
    const titled = fresh.filter((pid) => readKernel(`/proc/${pid}/cmdline`).startsWith('postgres: '));
    this.#known = new Set([...pids.filter((pid) => this.#known.has(pid)), ...titled]);
    const own = titled.flatMap(readSession).filter(({ isOwn }) => isOwn);
    // A short session may have ended meanwhile.
    await Promise.all(own.map(({ pid }) => limitProcess(pid, 'unlimited').catch(reportIfUnexpected)));

    if (titled.length === 0) return;
    const first = parseInt((await readIfPresent(`${DATA}/postmaster.pid`)) ?? '');
    if (first === this.#limited || !pids.includes(first)) return;
    await limitProcess(first, this.#limits.each);
    this.#limited = first;
  }

  limitAll(): void {
    if (POSTGRES.usedBytes() <= this.#limits.together) return;
    const available = 1024 * sumOf(readKernel('/proc/meminfo'), 'MemAvailable');
    const { together } = planQueryMemory({ ...this.#machine, available });
    const runaways = findRunaways(POSTGRES.processIds().flatMap(readSession), together);
    const fresh = runaways.filter(({ pid }) => !this.#ended.includes(pid));
    this.#ended = runaways.map(({ pid }) => pid);
    for (const { pid, database, bytes } of fresh) {
      // Unlike a cancel, this never acknowledges a commit that the standbys lack.
      process.kill(pid, 'SIGTERM');
      reportEnding(
        this.agent,
        database,
        `it used ${formatSize(bytes)} of memory, and all sessions may use ${formatSize(together)} together. Make the query read fewer rows at once.`,
      );
    }
  }
}
