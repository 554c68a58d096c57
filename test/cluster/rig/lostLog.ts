import assert from 'node:assert/strict';
import { sqlOn } from './database';
import { eventually } from './eventually';
import type { OpenCluster } from './window';

/** Makes the primary drop the log that its absent standbys need, as it does when its disk has no more room. */
export async function loseLog(cluster: OpenCluster, primary: string): Promise<void> {
  const run = async (...statements: string[]): Promise<void> => {
    for (const sql of statements) await sqlOn(cluster, primary, sql);
  };
  const keeping = "SELECT count(*) FROM pg_replication_slots WHERE NOT active AND wal_status <> 'lost'";
  await run("ALTER SYSTEM SET max_slot_wal_keep_size = '128MB'", 'SELECT pg_reload_conf()');
  await eventually(
    async () => {
      await run(
        "SELECT pg_logical_emit_message(false, 'test', ''), pg_switch_wal() FROM generate_series(1, 12)",
        'CHECKPOINT',
      );
      assert.equal(await sqlOn(cluster, primary, keeping), '0');
    },
    30_000,
    5_000,
  );
  await run('ALTER SYSTEM RESET max_slot_wal_keep_size', 'SELECT pg_reload_conf()');
}
