import { POSTGRES_VERSION } from '../../../core/defaults/database';
import { databaseUrlOf } from '../../../protocol/database/apps';
import { DATABASE_MEMORY, DATABASE_PROXY } from '../../../protocol/database/server';
import { psqlCommand } from '../../../protocol';
import { failureTolerance } from '../../../core/model/quorum';
import type { DatabaseReading, Databases } from '../../../core/ports/database';
import type { Run } from '../../../core/ports/step';
import { streamChange } from '../apps/agentApps';
import { askAllNodes, runClient } from '../apps/dataService';
import { callAgent, callCluster, streamCluster, onPrimary } from '../client';
import { describeDatabase } from './describeDatabase';
import { databaseServerSteps } from './serverSteps';
import { swarmBackups } from '../backups/swarmBackups';

const SCRIPT_MS = 30 * 60_000;

export const swarmDatabases: Databases = {
  nodeMb: DATABASE_MEMORY.nodeMb,
  setupSteps: databaseServerSteps,
  describeSetup: (nodes, isOnThisComputer) => [
    `Each of the ${nodes} nodes keeps a copy of the data. Any ${failureTolerance(nodes)} of them may fail: no acknowledged commit is lost, and writes resume within about a minute.`,
    isOnThisComputer
      ? `The nodes come with PostgreSQL ${POSTGRES_VERSION}, Patroni, etcd and restic. Only nodes that were created with version 0.9.0 or earlier install them now.`
      : `Every node installs PostgreSQL ${POSTGRES_VERSION}, Patroni, etcd and restic from Debian's packages. That is a download of about 100 MB, and 400 MB on disk.`,
    'The database takes about 100 MB of memory on each node, and about 4 MB for each connection. That memory is no longer available to apps.',
  ],
  read,

  async add(run, app, choices, names) {
    const name = names === undefined ? 'addDatabase' : 'addFurtherDatabases';
    await streamChange(run, name, { app, ...choices, ...(names && { names: [...names] }) });
  },
  async destroy(run, app) {
    await streamCluster(run, 'destroyDatabase', { app });
  },

  runPsql: (run, app, input) =>
    onPrimary(run, (node) => runClient(node, psqlCommand(app), input, { signal: run.signal, timeoutMs: SCRIPT_MS })),
  async readUrl(run, app) {
    const login = await callCluster(run, 'databaseLogin', { app });
    return databaseUrlOf(login, login.scheme);
  },
  tunnel: (run, client) => onPrimary(run, (node) => node.tunnel(DATABASE_PROXY, client, run.signal)),

  backups: swarmBackups,
  drillRows: {
    async begin(run) {
      await callCluster(run, 'beginDrillRows', {});
    },
    write: ({ signal }, node, number) => callAgent(node, 'writeDrillRow', { number }, signal),
    read: async (run) => (await callCluster(run, 'readDrillRows', {})).numbers,
    async end(run) {
      await callCluster(run, 'endDrillRows', {});
    },
  },
};

async function read(run: Run): Promise<DatabaseReading | undefined> {
  const reading = await askAllNodes(run, async (status, node, signal) =>
    status.database === undefined
      ? status
      : { ...status, appDatabases: (await callAgent(node, 'appDatabases', {}, signal)).databases },
  );
  return (
    reading && { database: describeDatabase(reading.answers, run.journal.data.nodes), hasQuorum: reading.hasQuorum }
  );
}
