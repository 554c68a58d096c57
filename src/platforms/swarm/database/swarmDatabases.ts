import { databaseUrlOf } from '../../../protocol/database/apps';
import { DATABASE_MEMORY, DATABASE_PROXY } from '../../../protocol/database/server';
import { psqlCommand, type NodeStatus } from '../../../protocol';
import { runInTerminal } from '../../../core/apps/runInTerminal';
import { failureTolerance } from '../../../core/model/quorum';
import type { DatabaseReading, Databases } from '../../../core/ports/database';
import type { Run } from '../../../core/ports/step';
import { nodesToAsk, withNode } from '../../../core/ssh/nodes';
import { runChange } from '../apps/agentApps';
import { callAgent, callCluster, onPrimary, readStatus, routeStream, runStream, type Progress } from '../client';
import { describeDatabase } from './describeDatabase';
import { databaseServerSteps } from './serverSteps';
import { swarmBackups } from '../backups/swarmBackups';

const READ_MS = 10_000;
const SCRIPT_MS = 30 * 60_000;

export const swarmDatabases: Databases = {
  nodeMb: DATABASE_MEMORY.nodeMb,
  setupSteps: databaseServerSteps,
  describeSetup: (nodes) => [
    `Each of the ${nodes} nodes keeps a copy of the data. Any ${failureTolerance(nodes)} of them may fail: no acknowledged commit is lost, and writes resume within about a minute.`,
    "Every node installs PostgreSQL 17, Patroni, etcd and restic from Debian's packages. That is a download of about 100 MB, and 400 MB on disk.",
    'The database takes about 100 MB of memory on each node, and about 4 MB for each connection. That memory is no longer available to apps.',
  ],
  read,

  async add(run, app, choices, names) {
    const onEvent = (event: Progress): void => {
      if (event.event === 'step') run.report(event.text);
    };
    const name = names === undefined ? 'addDatabase' : 'addFurtherDatabases';
    const input = { app, ...choices, ...(names && { names: [...names] }) };
    await routeStream(run, name, (node) => runChange(run, onEvent, (options) => runStream(node, name, input, options)));
  },
  async destroy(run, app) {
    await callCluster(run, 'destroyDatabase', { app });
  },

  runPsql: (run, app, input) =>
    onPrimary(run, async (node) => {
      const { signal } = run;
      if (typeof input !== 'string') return await runInTerminal(node, psqlCommand(app), input, signal);
      const { exitCode, stdout, stderr } = await node.exec(psqlCommand(app), {
        stdin: input,
        signal,
        timeoutMs: SCRIPT_MS,
      });
      return { exitCode: exitCode ?? 128, output: stdout + stderr };
    }),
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
    write: async ({ signal }, node, number) =>
      (await callAgent(node, 'writeDrillRow', { number }, signal)).isAcknowledged,
    read: async (run) => (await callCluster(run, 'readDrillRows', {})).numbers,
    async end(run) {
      await callCluster(run, 'endDrillRows', {});
    },
  },
};

/** Asks all nodes at once and takes the first answer with quorum, so that a dead node causes no wait. */
async function read(run: Run): Promise<DatabaseReading | undefined> {
  const deadline = run.provider.clock.deadline(READ_MS, run.signal);
  const { signal } = deadline;
  const answers: NodeStatus[] = [];
  const asked = nodesToAsk(run).map((name) =>
    withNode({ ...run, signal }, name, async (node) => {
      const status = await readStatus(node, signal);
      answers.push(status);
      if (!status.hasQuorum) throw new Error(`${name} has no quorum.`);
      if (status.database === undefined) return status;
      return { ...status, appDatabases: (await callAgent(node, 'appDatabases', {}, signal)).databases };
    }),
  );
  void Promise.allSettled(asked).then(() => deadline.dispose());
  const current = await Promise.any(asked).catch(() => undefined);
  run.signal.throwIfAborted();
  if (answers.length === 0) return undefined;
  const database = describeDatabase(current === undefined ? answers : [current], run.journal.data.nodes);
  return { database, hasQuorum: current !== undefined };
}
