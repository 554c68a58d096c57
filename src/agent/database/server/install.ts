/** Installs the packages beside a PostgreSQL or an etcd that the node may have already. */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { rm, rmdir } from 'node:fs/promises';
import { createServer } from 'node:net';
import { hostname, totalmem } from 'node:os';
import path from 'node:path';
import pLimit from 'p-limit';
import { formatSize, joinNames } from '../../../core/model/format';
import { newId } from '../../cluster/recordStore';
import { DATABASE_PORTS, DATABASE_PROXY } from '../../../protocol/database/server';
import { AgentError } from '../../errors';
import { adviseMoreMemory, databaseNodeMb, MB, readNodeKind } from '../../limits/budget';
import { findMisfits } from '../../limits/misfits';
import { DATABASE_PACKAGES } from '../../../protocol/packages';
import type { Result } from '../../../protocol';
import { readDisk, replaceFile } from '../../system/files';
import { mustRun, runProgram, addSystemUser } from '../../system/program';
import { aptGet, findAbsent, withApt } from '../../upkeep/apt';
import { DATABASE_USER, openFolders, readIdentity, storeIdentity } from './folders';
import { ROOM } from '../../limits/databaseRoom';
import { reportIfUnexpected } from '../../system/unexpected';

const NEEDED_BYTES = ROOM.readOnly + 768 * MB;
/** Debian would create a database of its own, and start these units. */
const NO_MAIN_CLUSTER = '/etc/postgresql-common/createcluster.d/deis-install.conf';
const DEBIAN_UNITS = Object.entries({ 'etcd-server': 'etcd.service', patroni: 'patroni.service' }).map(
  ([name, unit]) => ({ name, unit, blocker: `/etc/systemd/system/${unit}.d/deis-install.conf` }),
);

const refuse = (reason: string): AgentError =>
  new AgentError('invalidInput', `${hostname()} can't run the database, because ${reason}`);

export async function isTaken(host: string, port: number): Promise<boolean> {
  const server = createServer();
  try {
    await once(server.listen(port, host), 'listening');
    return false;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') reportIfUnexpected(error);
    return true;
  } finally {
    server.close();
  }
}

export async function checkDatabaseNode(): Promise<Result<'checkDatabaseNode'>> {
  if (databaseNodeMb({ kind: readNodeKind(), memory: totalmem() }) === 0)
    throw refuse(`it has ${formatSize(totalmem())} of memory. Use nodes of at least 1 GB.`);
  if ((await readIdentity()) !== undefined) return { isInstalled: true };
  const { freeBytes } = await readDisk('/var/lib');
  if (freeBytes < NEEDED_BYTES)
    throw refuse(`only ${formatSize(freeBytes)} of its disk are free. Make room for ${formatSize(NEEDED_BYTES)}.`);
  for (const port of Object.values(DATABASE_PORTS))
    if (await isTaken('0.0.0.0', port))
      throw refuse(`another program uses port ${port}. Move that program to a different port.`);
  // Like the proxy's address, this one is taken only by a program that listens on all addresses.
  if (await isTaken('127.0.2.54', DATABASE_PROXY.port))
    throw refuse(
      `another program uses port ${DATABASE_PROXY.port} on all addresses. Make it listen only on specific addresses.`,
    );
  const absent = await findAbsent(DATABASE_PACKAGES);
  for (const { name, unit, blocker } of DEBIAN_UNITS)
    if (absent.includes(name) && !existsSync(blocker) && (await runProgram(['systemctl', 'cat', unit])) === 0)
      throw refuse(
        `Debian's package ${name} would take over your own ${unit}. Rename that unit, or use another server.`,
      );
  const misfits = (await findMisfits({ addsDatabase: true })).apps.map(({ app }) => app);
  if (misfits.length > 0)
    throw refuse(
      `it would leave too little memory for ${joinNames(misfits)}. Run fewer processes, or ${adviseMoreMemory()}.`,
    );
  return { isInstalled: false };
}

async function installPackages(): Promise<void> {
  const install = ['install', '--no-upgrade', '--no-remove', ...DATABASE_PACKAGES];
  const absent = await findAbsent(DATABASE_PACKAGES);
  // An earlier attempt may have unpacked a package without those that it needs.
  if (existsSync(NO_MAIN_CLUSTER)) await aptGet('install', '--fix-broken', '--no-remove');
  const upgraded = (await aptGet('--simulate', ...install)).flatMap(
    (line) => /^Inst ((?:postgresql|etcd|patroni)\S*) \[/.exec(line)?.[1] ?? [],
  );
  if (upgraded.length > 0)
    throw refuse(`apt would have to upgrade your ${joinNames(upgraded)}. Upgrade that yourself first.`);
  await aptGet('--download-only', ...install);

  // If the install is cut off, these files stay for its next attempt.
  await replaceFile(NO_MAIN_CLUSTER, 'create_main_cluster = false\n');
  for (const { name, blocker } of DEBIAN_UNITS)
    if (absent.includes(name)) await replaceFile(blocker, `[Unit]\nConditionPathExists=!${blocker}\n`);
  await aptGet(...install);
  for (const { unit, blocker } of DEBIAN_UNITS.filter((each) => existsSync(each.blocker))) {
    await mustRun(['systemctl', '--no-reload', 'disable', unit]);
    await rm(blocker);
    await rmdir(path.dirname(blocker)).catch(reportIfUnexpected);
  }
  await rm(NO_MAIN_CLUSTER);
}

const setups = pLimit(1);

/** A request that is repeated after a lost connection waits for the first. */
export const installDatabase = (): Promise<void> =>
  setups(async () => {
    if ((await checkDatabaseNode()).isInstalled) return;
    // The image of the nodes on this computer has the packages.
    if (existsSync(NO_MAIN_CLUSTER) || (await findAbsent(DATABASE_PACKAGES)).length > 0) await withApt(installPackages);
    await addSystemUser(DATABASE_USER);
    await openFolders();
    const label = hostname().toLowerCase().replaceAll(/\W/g, '_').slice(0, 40);
    await storeIdentity({ name: `${label}_${newId().slice(0, 8)}`, generation: 0 });
  });
