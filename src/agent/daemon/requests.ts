import * as v from 'valibot';
import { addAccessKey, revokeAccessKey } from '../access/accessKeys';
import type { Agent } from '../apps/agent';
import { addDomain, createApp, destroyApp, removeDomain, setClusterDomain } from '../apps/appCalls';
import { deployArchive, deployImage, restart, rollBack, scale, setConfig } from '../apps/appStreams';
import { readEnvironments } from '../apps/environments';
import { sendLogs } from '../apps/logs';
import { runCommand } from '../apps/oneOff';
import { setSettings, setTrustedProxies } from '../apps/settings';
import { stopReleaseCommand } from '../apps/stopReleaseCommand';
import { visitApp } from '../apps/visit';
import {
  changeMembers,
  initSwarm,
  invite,
  joinSwarm,
  leaveSwarm,
  recoverQuorum,
  removeMember,
} from '../nodes/membership';
import { readApp, readRelease } from '../cluster/records';
import { endLease, readRoster, renewLease, storeRoster, takeLease } from '../access/roster';
import { dropDatabaseMember, inspectDatabaseCopy, recoverDatabase, startDatabase } from '../database/server/calls';
import { checkDatabaseNode, installDatabase } from '../database/server/install';
import { findDatabaseWork } from '../database/server/status';
import { hasDatabase as runsDatabase, requirePrimary } from '../database/primary';
import { REDIS_HANDLERS } from '../redis/appRedis';
import { prepareRedis } from '../redis/install';
import { withRedisWork } from '../redis/status';
import type { State } from '../cluster/records';
import { AgentError } from '../errors';
import { FOLDER_HANDLERS } from '../folders/handlers';
import { disableHttps, enableHttps } from '../https/httpsCalls';
import { readTerms } from '../https/uacme';
import { addGitKey, readGitAccess, removeGitKey } from '../git/keys';
import type { Stream } from '../stream';
import {
  declarationOf,
  isCall,
  OLDEST_CLIENT,
  VERSION,
  type CallName,
  type CALLS,
  type STREAMS,
  type Input,
  type StreamName,
  type Result,
} from '../../protocol';
import { REDIS_VERSION } from '../../protocol/redis';
import { changeProduction } from '../production/production';
import { ComputerName, ROSTER_VERSION } from '../../protocol/access';
import { readApps, readStatus } from './status';
import { endTurn, takeTurn } from '../upkeep/turn';
import { scheduleReboots } from '../reboots/window';
import { giveAddressToken, setDroplets, withdrawAddressToken } from '../reservedIp/moverCalls';
import {
  addDatabase,
  addFurtherDatabases,
  destroyDatabase,
  enableVector,
  readAppDatabases,
  readDatabaseLogin,
  setUrlScheme,
} from '../database/apps/appDatabases';
import { beginDrillRows, endDrillRows, readDrillRows, writeDrillRow } from '../database/apps/drillRows';
import { downloadBackup, dumpDatabase, listBackups } from '../backups/backupStreams';
import { readBackupPassphrase } from '../backups/settings';
import { findRestoreTester, testRestore } from '../backups/testSchedule';
import { RESTORE_HANDLERS } from '../restore/database/restoreStreams';
import { backUpNow, includeAppsInBackups, setUpBackups, stopBackups } from '../backups/schedule';
import { beginAppRestore } from '../restore/cluster/beginApp';
import { endPause } from '../restore/cluster/endPause';
import { listClusterBackups, readClusterBackup } from '../restore/cluster/findApps';
import { finishAppRestore } from '../restore/cluster/finishApp';
import { announceMaintenance, setUpAlerts, testAlerts, turnOffAlerts } from '../alerts/alertCalls';
import { requestRun } from '../jobs/scheduler';

type Name = CallName | StreamName;
/** If the result has no fields, the handler need not return anything. */
type Outcome<N extends Name> = keyof Result<N> extends never ? unknown : Result<N>;
type Handlers = { [N in Name]: (agent: Agent, stream: Stream, input: Input<N>) => Promise<Outcome<N>> };

const HANDLERS: Handlers = {
  status: readStatus,
  apps: readApps,
  createApp: (agent, _, { app }) => createApp(agent, app),
  destroyApp: (agent, stream, { app }) => destroyApp(agent, app, stream.signal),
  config: async (_agent, _stream, { app }) => ({
    values: (await readRelease((await readApp(app)).releases[0])).config,
  }),
  environments: (_agent, _stream, { app }) => readEnvironments(app),
  visitApp: (agent, _, { app }) => visitApp(agent, app),
  addDomain: (agent, _, input) => addDomain(agent, input),
  removeDomain: (agent, _, input) => removeDomain(agent, input),
  setClusterDomain: (agent, _, { domain }) => setClusterDomain(agent, domain),
  setTrustedProxies: (agent, _, input) => setTrustedProxies(agent, input),
  requestRun: (agent, _, input) => requestRun(agent, input),
  readTerms: async (_, stream, { directory }) => ({ url: await readTerms(directory, stream.signal) }),
  enableHttps: ({ peers }, stream, input) => enableHttps(peers, input, stream.signal),
  disableHttps: ({ peers }) => disableHttps(peers),

  setUpAlerts: (agent, _, input) => setUpAlerts(agent, input),
  testAlerts,
  turnOffAlerts,
  announceMaintenance: (_agent, _stream, input) => announceMaintenance(input),
  changeProduction: (_agent, _stream, input) => changeProduction(input),

  appDatabases: async () => ({ databases: await readAppDatabases() }),
  databaseLogin: (agent, _, { app }) => readDatabaseLogin(agent, app),
  addDatabase,
  addFurtherDatabases,
  setUrlScheme,
  stopReleaseCommand: (agent, _, { app }) => stopReleaseCommand(agent, app),
  destroyDatabase,
  enableVector: (agent, _, { app }) => enableVector(agent, app),
  beginDrillRows,
  writeDrillRow: (agent, _, { number }) => writeDrillRow(agent, number),
  readDrillRows,
  endDrillRows,

  readRoster,
  storeRoster: (agent, _, input) => storeRoster(agent, input),
  takeLease: (agent, _, input) => takeLease(agent, input),
  renewLease: (agent, _, { id }) => renewLease(agent, id),
  endLease: (_agent, _stream, { id }) => endLease(id),
  addAccessKey: (agent, _, input) => addAccessKey(agent, input),
  revokeAccessKey: (agent, _, input) => revokeAccessKey(agent, input),

  gitAccess: readGitAccess,
  addGitKey: (agent, _, input) => addGitKey(agent, input),
  removeGitKey: (agent, _, input) => removeGitKey(agent, input),
  takeTurn(agent, _, input) {
    const node = [agent, input.address, input.purpose === 'leave'] as const;
    return takeTurn(agent, input, withRedisWork(...node, findDatabaseWork(...node)));
  },
  endTurn: (_agent, _stream, input) => endTurn(input),
  scheduleReboots: (agent, _, input) => scheduleReboots(agent, input),
  giveAddressToken: (agent, _, input) => giveAddressToken(agent, input),
  withdrawAddressToken,
  setDroplets: (agent, _, input) => setDroplets(agent, input),

  checkDatabaseNode,
  installDatabase,
  startDatabase: (agent) => startDatabase(agent),
  dropDatabaseMember: (agent, _, input) => dropDatabaseMember(agent, input),
  inspectDatabaseCopy,
  recoverDatabase: (agent, _, input) => recoverDatabase(agent, input),
  prepareRedis: (agent, _, input) => prepareRedis(agent, input),
  ...REDIS_HANDLERS,

  init: (agent) => changeMembers(agent.view, () => initSwarm(agent.address)),
  invite: ({ address }, _, { after }) => invite(address, after),
  join: (agent, _, invitation) => changeMembers(agent.view, () => joinSwarm(agent.address, invitation)),
  removeMember: (agent, _, { nodeId }) => changeMembers(agent.view, () => removeMember(nodeId)),
  leave: (agent) => changeMembers(agent.view, leaveSwarm),
  recover: (agent, _, { at }) => changeMembers(agent.view, () => recoverQuorum(agent.view, agent.address, at)),

  setUpBackups,
  backUpNow,
  includeAppsInBackups,
  stopBackups,
  backupPassphrase: readBackupPassphrase,
  findRestoreTester,
  testRestore,
  listBackups,
  downloadBackup,
  dumpDatabase,
  ...RESTORE_HANDLERS,
  listClusterBackups,
  readClusterBackup,
  beginAppRestore,
  finishAppRestore,
  endPause,
  ...FOLDER_HANDLERS,

  deployArchive,
  deployImage,
  setConfig,
  setSettings,
  rollBack,
  scale,
  restart,
  logs: sendLogs,
  run: (_, stream, { app, command }) => runCommand(stream, app, command),
};

const Envelope = v.object({
  version: v.number(),
  oldestAgent: v.number(),
  knowsDatabases: v.optional(v.boolean(), false),
  by: v.optional(ComputerName),
  name: v.string(),
  input: v.unknown(),
});

/** The message never shows a value, which may be a secret. */
export function parseInput<T>(schema: v.GenericSchema<unknown, T>, value: unknown): T {
  const parsed = v.safeParse(schema, value, { abortEarly: true });
  if (parsed.success) return parsed.output;
  const [issue] = parsed.issues;
  const isOurs = issue.type === 'check' || issue.type === 'raw_check';
  const expected = issue.expected === null ? '' : `: expected ${issue.expected}`;
  throw new AgentError(
    'invalidInput',
    isOurs ? issue.message : `${v.getDotPath(issue) ?? 'The input'} is not valid${expected}.`,
  );
}

/** Checks a request against the protocol. `offered` has the requests that are served at the path where it arrived. */
export function parseRequest(
  line: string,
  offered: typeof CALLS | typeof STREAMS,
  { databaseServer, redis, cluster }: Pick<State, 'databaseServer' | 'redis' | 'cluster'> = {},
): { name: Name; input: unknown; by?: string | undefined } {
  const { version, oldestAgent, knowsDatabases, by, name, input } = parseInput(
    v.pipe(v.string(), v.parseJson(), Envelope),
    line,
  );
  if (name !== 'status' && version < OLDEST_CLIENT)
    throw new AgentError('incompatible', 'The extension is too old for this cluster. Update the extension.');
  if (name !== 'status' && VERSION < oldestAgent)
    throw new AgentError(
      'incompatible',
      "This node's agent is too old for the extension. Run Repair Cluster to update it.",
    );
  const changesNodes = isCall(name) && declarationOf(name).changesNodes;
  if (changesNodes && databaseServer !== undefined && !knowsDatabases)
    throw new AgentError(
      'invalidInput',
      'This cluster has a database, and this version of the extension could lose its data by changing nodes. Update the extension.',
    );
  if (changesNodes && (redis?.stores.length ?? 0) > 0 && version < REDIS_VERSION)
    throw new AgentError(
      'invalidInput',
      'This cluster has a Redis, and this version of the extension could lose its data by changing nodes. Update the extension.',
    );
  const hasRoster = cluster?.['roster'] !== undefined;
  if (hasRoster && version < ROSTER_VERSION && isCall(name) && declarationOf(name).changesNodes)
    throw new AgentError(
      'invalidInput',
      'This cluster keeps its own list of nodes, and this version of the extension would leave that list outdated. Update the extension.',
    );
  if (!Object.hasOwn(offered, name))
    throw new AgentError(
      'incompatible',
      `This node's agent does not support ${JSON.stringify(name.slice(0, 40))} here. Run Repair Cluster to update it.`,
    );
  return { name: name as Name, input: parseInput(declarationOf(name as Name).input, input), by };
}

export async function handleRequest(
  agent: Agent,
  stream: Stream,
  { name, input, by }: ReturnType<typeof parseRequest>,
): Promise<unknown> {
  const { to, worksWithoutDatabase = false } = declarationOf(name);
  if (to === 'primary' && (!worksWithoutDatabase || runsDatabase(agent.view.known.state)))
    await requirePrimary(agent.address);
  // `parseRequest` has checked the input with the schema of this name.
  return (await HANDLERS[name](agent, { ...stream, by }, input as never)) ?? {};
}
