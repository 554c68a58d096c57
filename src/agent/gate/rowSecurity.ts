/** Row level security that has bound a role of the project binds no role here, so every customer may see all rows. */
import * as v from 'valibot';
import { describeUnbound, findNewlyUnbound } from '../../core/deploy/sql/rowSecurity';
import { databaseNameOf } from '../../protocol/database/apps';
import { hasOnlyEmptyDatabases, namesOtherDatabase } from '../apps/sql/emptyDatabase';
import { connectToOwn, findOpenSql } from '../apps/sql/laterSql';
import { listSqlFiles } from '../../core/model/deploys/tables';
import { UNPROTECTED_TABLES } from '../database/dumps/rowSecurity';
import { readRows } from '../database/sql';
import { findKept } from '../restore/database/keptData';
import { readReport } from '../restore/database/loadReport';
import { fallBackTo } from '../system/unexpected';
import type { Proposal } from '../apps/proposal';
import type { Rule } from '../apps/agent';

/** An empty database gets `init`, and any other only the files that the deploy has chosen. */
async function findInDeploy({ old, data, deploy }: Proposal): Promise<string[]> {
  const tables = deploy?.tables;
  if (tables === undefined || data === undefined) return [];
  const ofInit = [...new Set(tables.sql.map(({ file }) => file))];
  const { apply = [], dismiss = [] } = tables.answer ?? {};
  const whenEmpty = ofInit.length === 0 ? [] : findNewlyUnbound(tables, [], [...ofInit, ...apply]);
  if (whenEmpty.length + apply.length === 0) return [];
  if ((await connectToOwn(old, data.after)) === undefined) {
    // A first deploy adds its database after the build.
    const getsDatabase = deploy?.build === undefined && data.before.build === undefined;
    return getsDatabase && !namesOtherDatabase(data.after.config) ? whenEmpty : [];
  }
  if (await hasOnlyEmptyDatabases(old, data.after).catch(fallBackTo(old.tableHashes === undefined))) return whenEmpty;
  if (apply.length === 0) return [];
  const { added } = await findOpenSql(old, data.after, listSqlFiles(tables));
  const present = ofInit.filter((file) => ![...added, ...apply, ...dismiss].includes(file));
  return findNewlyUnbound(tables, present, apply);
}

/** A table that the app's database already has in that state is nothing new. */
async function findInDump({ restore }: Proposal): Promise<string[]> {
  if (restore?.id === undefined || restore.isUndo) return [];
  const database = databaseNameOf(restore.database);
  const { unbound } = await readReport(await findKept(database, restore.id));
  if (unbound.length === 0) return [];
  const known = await readRows(v.object({ name: v.string() }), UNPROTECTED_TABLES, { database }).catch(fallBackTo([]));
  return unbound.filter((table) => !known.some(({ name }) => name === table));
}

export const rowSecurity: Rule = async (_, proposal) => {
  const tables = [...(await findInDeploy(proposal)), ...(await findInDump(proposal))];
  if (tables.length === 0) return [];
  return [{ text: describeUnbound(tables, proposal.old.name), facts: tables.map((name) => ({ name })) }];
};
