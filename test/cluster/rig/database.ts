/** Clusters with a database. Their nodes install Debian's packages from the rig's mirror, as the product asks for them. */
import assert from 'node:assert/strict';
import {
  DATABASE_PORTS,
  POSTGRES_PROGRAMS,
  POSTGRES_SOCKETS,
  type DatabaseStatus,
} from '../../../src/protocol/database/server';
import { AGENT_PATH, UNITS, type CallName, type Input, type Result } from '../../../src/protocol';
import { callAgent } from '../../../src/platforms/swarm/client';
import { eventually } from './eventually';
import { recordChange } from './records';
import { context, openCluster, openOperator, swarmSpec, type OpenCluster } from './window';

export async function askAgent<Name extends CallName>(
  { operator, id }: OpenCluster,
  node: string,
  name: Name,
  input: Input<Name>,
): Promise<Result<Name>> {
  const connection = await operator.nodes.connect(id, node);
  try {
    return await callAgent(connection, name, input);
  } finally {
    connection.dispose();
  }
}

/** Waits until so many nodes have a current copy, by default all. Gives the status with the names of nodes. */
export const waitForDatabase = (
  cluster: OpenCluster,
  copies?: number,
): Promise<DatabaseStatus & { primary: string; standbys: string[] }> =>
  eventually(
    async () => {
      const { nodes } = await cluster.look();
      const running = nodes.filter(({ state }) => state !== 'off');
      const { database } = await askAgent(cluster, running[0]?.name ?? '', 'status', {});
      const current = running.filter(({ privateAddress = '' }) => database?.copies.includes(privateAddress));
      const primary = current.find(({ privateAddress }) => privateAddress === database?.primary)?.name;
      assert.ok(
        database?.isSetUp === true && primary !== undefined && current.length === (copies ?? nodes.length),
        JSON.stringify(database),
      );
      return { ...database, primary, standbys: current.flatMap(({ name }) => (name === primary ? [] : name)) };
    },
    300_000,
    1_000,
  );

/** Waits until any two of five nodes may fail. After a node's return, commits wait for it a little later than its copy is current. */
export const waitForFullTolerance = (cluster: OpenCluster): ReturnType<typeof waitForDatabase> =>
  eventually(async () => {
    const database = await waitForDatabase(cluster);
    assert.equal(database.mayFail, 2, JSON.stringify(database));
    return database;
  });

/** Runs SQL on a node as the superuser. */
export const sqlOn = (cluster: OpenCluster, node: string, sql: string, database = 'postgres'): Promise<string> =>
  cluster.onNode(
    node,
    'sudo',
    `${POSTGRES_PROGRAMS}/psql`,
    '-XqAt',
    `-h${POSTGRES_SOCKETS}`,
    `-p${DATABASE_PORTS.postgres}`,
    '-Upostgres',
    '-c',
    sql,
    database,
  );

/** Sets up the server without any app's database. */
export async function setUpDatabaseServer(cluster: OpenCluster): Promise<void> {
  const names = (await cluster.look()).nodes.map(({ name }) => name);
  await Promise.all(names.map((name) => askAgent(cluster, name, 'installDatabase', {})));
  await askAgent(cluster, names[0] ?? '', 'startDatabase', {});
  await waitForDatabase(cluster);
}

/** A cluster with the server and this build's agent. A second call in the same rig finds it again. Dispose the operator. */
export async function databaseCluster(prefix = 'data', instances = 5): Promise<OpenCluster> {
  const operator = await openOperator(prefix);
  try {
    const [known] = operator.snapshots();
    if (known !== undefined) await operator.clusters.resume(known.id, context);
    const { id } = known ?? (await operator.clusters.create(swarmSpec(prefix, { instances }), context));
    const cluster = openCluster(operator, id);
    await setUpDatabaseServer(cluster);
    return cluster;
  } catch (error) {
    operator.dispose();
    throw error;
  }
}

/** The shipped agent has no such switch, so this shell script edits its copy on a node. Afterwards commits wait for no standby. */
export const TURN_SYNCHRONOUS_MODE_OFF = [
  `sed -i 's/synchronous_mode:"quorum",synchronous_mode_strict:!0/synchronous_mode:!1,synchronous_mode_strict:!1/' ${AGENT_PATH}`,
  `grep -q 'synchronous_mode:!1' ${AGENT_PATH}`,
  `sync ${AGENT_PATH}`,
  `systemctl restart ${UNITS.agent}`,
].join(' && ');

export async function turnSynchronousModeOff(cluster: OpenCluster): Promise<void> {
  const { primary, standbys } = await waitForDatabase(cluster);
  for (const node of [primary, ...standbys]) await cluster.onNode(node, 'sudo', 'sh', '-c', TURN_SYNCHRONOUS_MODE_OFF);
  await eventually(async () => assert.equal(await sqlOn(cluster, primary, 'SHOW synchronous_standby_names'), ''));
}

/** Makes the last backup a day older. */
export async function makeBackupDue(cluster: OpenCluster, node: string): Promise<void> {
  const change =
    '(text) => JSON.stringify(JSON.parse(text, (key, value) => key.endsWith("At") ? value - 864e5 : value))';
  await cluster.onNode(node, 'sudo', 'node', '-e', recordChange('deis.backups', change));
}

/** While the log is withheld, the node stays a member but gets no new commits. A reboot ends this too. */
export async function withholdLog(cluster: OpenCluster, node: string, isWithheld: boolean): Promise<void> {
  const rule = `OUTPUT -p tcp --dport ${DATABASE_PORTS.postgres} -m owner --uid-owner deis-database -j REJECT --reject-with tcp-reset`;
  await cluster.onNode(node, 'sudo', 'iptables', isWithheld ? '-I' : '-D', ...rule.split(' '));
}

/** For Destroy Cluster. */
export const deletingData = { ...context, deleteDatabases: true };

/** Runs SQL as the app's role. If that fails, the error has psql's output. */
export async function sqlAsApp({ operator, id }: OpenCluster, app: string, sql: string): Promise<string> {
  const { exitCode, output } = await operator.databases.runPsql(id, app, sql, context);
  assert.equal(exitCode, 0, `psql ended with code ${exitCode}: ${output}`);
  return output.trim();
}
