/** What the agent of the primary does. */
import * as v from 'valibot';
import { quorumSize } from '../../../core/model/quorum';
import { APPS_ROLE } from '../../../protocol/database/server';
import type { Agent } from '../../apps/agent';
import { PrimaryReport, type DatabaseServerRecord } from '../../cluster/databaseServerRecord';
import { log, now, SECOND } from '../../system/timing';
import { runSql } from '../sql';
import { updateServer } from './calls';
import { callPatroni } from './clients';
import { sharedSettings } from './settings';
import { appConnections, chooseAccess, readNodeMb, type Access } from './sizing';
import { findDatabaseWork, readCopies } from './status';
import { renewLostSlot } from './slots';
import { pollRows } from '../pollRows';
import { reportIfUnexpected } from '../../system/unexpected';

const REPLICATION = String.raw`SELECT
  ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int AS timeline,
  coalesce(substring(names FROM '^ANY (\d+)')::int, 0) AS awaited,
  array(SELECT application_name FROM pg_stat_replication
    WHERE state = 'streaming' AND (sync_state <> 'async' OR names = '') AND pg_current_wal_lsn() - flush_lsn < 2 ^ 27
      AND application_name <> 'pg_basebackup'
    ORDER BY application_name) AS standbys
  FROM current_setting('synchronous_standby_names') names`;

/**
 * The files tell whether a database has tables, because a session in it would count as its app's first connection. PostgreSQL's own files
 * have numbers below 16384. The file of a dropped table stays until the next checkpoint.
 */
const DATABASES = String.raw`SELECT datname AS name, coalesce(pg_database_size(oid), 0) AS bytes,
  (SELECT max(substring(file FROM '^\d+')::bigint) < 16384 FROM pg_ls_dir('base/' || oid, true, false) file) IS TRUE AS "isEmpty"
  FROM pg_database WHERE NOT datistemplate AND datname <> 'postgres'`;
const Database = v.object({ name: v.string(), bytes: v.number(), isEmpty: v.boolean() });

const LOST_SLOTS = 'SELECT slot_name FROM pg_replication_slots WHERE invalidation_reason IS NOT NULL';

const FIRST_SQL = String.raw`SELECT 'CREATE ROLE ${APPS_ROLE}' WHERE to_regrole('${APPS_ROLE}') IS NULL \gexec
REVOKE ALL ON DATABASE postgres, template1 FROM PUBLIC;
GRANT CONNECT ON DATABASE postgres TO rewinder;
-- pg_rewind refuses a read-only server.
ALTER DATABASE postgres SET default_transaction_read_only = off;`;

/** The sessions that go on filling the disks. The user's own psql, on the socket, is never among them. */
const FILLERS = {
  readOnly: 'client_addr IS NOT NULL AND backend_xid IS NOT NULL',
  closed: 'client_addr IS NOT NULL OR datname <> usename',
};

/** A switchover begins with a checkpoint, which Patroni waits for without a time limit. It continues if that statement fails. */
const CANCEL_CHECKPOINT = `SELECT pg_cancel_backend(pid) FROM pg_stat_activity
  WHERE usename = 'postgres' AND application_name = 'Patroni' AND query = 'CHECKPOINT' AND query_start < now() - interval '10 s'`;

export class PrimaryWork {
  #measured: Pick<PrimaryReport, 'sizes' | 'withoutTables'> = { sizes: {} };
  #measuredAt = -Infinity;
  #renewedAt = -Infinity;
  #switchedAt = -Infinity;
  #settings = '';

  constructor(private readonly agent: Agent) {}

  async read(access: Access): Promise<PrimaryReport | undefined> {
    if (now() - this.#measuredAt > 10 * SECOND) {
      this.#measuredAt = now();
      const rows = await pollRows(Database, DATABASES);
      this.#measured = {
        sizes: Object.fromEntries(rows.map(({ name, bytes }) => [name, bytes])),
        withoutTables: rows.filter(({ isEmpty }) => isEmpty).map(({ name }) => name),
      };
    }
    const [row] = await pollRows(v.omit(PrimaryReport, ['connections', 'sizes', 'isReadOnly']), REPLICATION);
    return (
      row && { ...row, connections: appConnections(readNodeMb()), ...this.#measured, isReadOnly: access !== 'open' }
    );
  }

  async run(server: DatabaseServerRecord, { standbys, timeline }: PrimaryReport, access: Access): Promise<void> {
    const { agent } = this;
    if (server.isSetUp && access !== 'open') {
      await runSql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity
        WHERE usename <> 'postgres' AND pg_has_role(usesysid, '${APPS_ROLE}', 'member') AND (${FILLERS[access]})`);
    }
    if (!agent.view.hasQuorum) return;
    const settings = JSON.stringify([timeline, sharedSettings(server)]);
    if (settings !== this.#settings) await callPatroni(server, agent.address, '/config', sharedSettings(server));
    this.#settings = settings;
    if (server.isSetUp) {
      await this.#handOver(server, standbys, access);
      await this.#renewSlots(standbys);
    } else if (standbys.length + 1 >= quorumSize(server.nodes)) {
      await runSql(FIRST_SQL);
      await updateServer(agent, (stored) =>
        stored.generation === server.generation ? { ...stored, isSetUp: true } : stored,
      );
    }
  }

  /** Not for a standby that still waits for its rebuild: its new slot would keep a log that it can't use. */
  async #renewSlots(standbys: readonly string[]): Promise<void> {
    if (now() - this.#renewedAt < 10 * SECOND) return;
    this.#renewedAt = now();
    if ((await pollRows(v.unknown(), LOST_SLOTS)).length === 0) return;
    const copying = readCopies(this.agent).flatMap(({ name = '', rebuild }) =>
      rebuild?.stage === 'copying' ? name : [],
    );
    await renewLostSlot([...standbys, ...copying]);
  }

  /** Before this node goes down, and when its disk is full while most others have room. */
  async #handOver(server: DatabaseServerRecord, standbys: readonly string[], access: Access): Promise<void> {
    const { address, view, database } = this.agent;
    const { turn } = view.known.state;
    const copies = readCopies(this.agent).filter((copy) => copy.votes === true && copy.address !== turn?.address);
    const able = standbys.flatMap((name) => copies.find((copy) => copy.name === name) ?? []);
    const roomy = able.filter(({ freeBytes = 0 }) => chooseAccess(freeBytes, 'readOnly') === 'open');
    const isDrained =
      turn?.address === address &&
      turn.drains &&
      findDatabaseWork(this.agent, address, turn.purposes.includes('leave')).shortage === undefined;
    const isCramped = access !== 'open' && roomy.length >= quorumSize(server.members.length);
    if (!(isDrained || isCramped) || able.length === 0 || now() - this.#switchedAt < 20 * SECOND) return;
    this.#switchedAt = now();
    log("Handing the database's primary over to another node.");
    try {
      // The request must name no successor. Patroni would promote it even if it lacked acknowledged commits that other standbys have.
      await callPatroni(server, address, '/switchover', { leader: database.name });
    } catch (error) {
      // The request fails after 20 seconds without a new primary. By then PostgreSQL may already refuse connections.
      await runSql(CANCEL_CHECKPOINT).catch(reportIfUnexpected);
      throw error;
    }
  }
}
