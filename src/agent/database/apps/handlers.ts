import type { Handlers } from '../../apps/agent';
import { readOpenSqlFiles } from '../../apps/sql/laterSql';
import { dropDatabaseMember, inspectDatabaseCopy, recoverDatabase, startDatabase } from '../server/calls';
import { checkDatabaseNode, installDatabase } from '../server/install';
import {
  addDatabase,
  addFurtherDatabases,
  destroyDatabase,
  enableVector,
  readAppDatabases,
  readDatabaseLogin,
  setUrlScheme,
} from './appDatabases';
import { beginDrillRows, endDrillRows, readDrillRows, writeDrillRow } from './drillRows';

export const DATABASE_HANDLERS = {
  appDatabases: async () => ({ databases: await readAppDatabases() }),
  databaseLogin: (agent, _, { app }) => readDatabaseLogin(agent, app),
  openSqlFiles: (agent, _, input) => readOpenSqlFiles(agent, input),
  addDatabase,
  addFurtherDatabases,
  setUrlScheme,
  destroyDatabase,
  enableVector: (agent, _, { app }) => enableVector(agent, app),
  beginDrillRows,
  writeDrillRow: (agent, _, { number }) => writeDrillRow(agent, number),
  readDrillRows,
  endDrillRows,
  checkDatabaseNode,
  installDatabase,
  startDatabase: (agent) => startDatabase(agent),
  dropDatabaseMember: (agent, _, input) => dropDatabaseMember(agent, input),
  inspectDatabaseCopy,
  recoverDatabase: (agent, _, input) => recoverDatabase(agent, input),
} satisfies Partial<Handlers>;
