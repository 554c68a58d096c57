import { readFile, rm, rmdir } from 'node:fs/promises';
import path from 'node:path';
import { removeAddedKeys } from '../access/authorizedKeys';
import { uninstallDatabase } from '../database/server/units';
import { unmountAll } from '../folders/mounts';
import { uninstallRedis } from '../redis/units';
import { restoreConnectionLimit } from '../limits/connections';
import { APPS_SLICE } from '../limits/groups';
import { AGENT_PATH } from '../../protocol';
import { mustRun, runProgram } from '../system/program';
import { DAEMON_JSON, JOURNAL_UNIT, nodeFiles } from './nodeFiles';
import { reportIfUnexpected } from '../system/unexpected';

/** System users only: a person may have such a name. */
const OWN_USERS = /^deis-[\w-]+(?=:[^:]*:\d{1,3}:)/gm;
const OWN_UNIT = /^\/etc\/systemd\/system\/(deis[^/]*)$/;
/** Agents of version 1 wrote it. */
const OLD_BUILD_SLICE = '/etc/systemd/system/deisbuild.slice';

/**
 * Undoes `install` on a server of the user, where the parts are stopped. It can be repeated. The folders of the agent, Docker's
 * daemon.json and the rules of the firewall are left to the caller, which knows how they were before.
 */
export async function uninstall(): Promise<void> {
  const files = nodeFiles({ address: '', user: '', docker: {}, relaysNames: false })
    .map((file) => file.path)
    .filter((file) => file !== DAEMON_JSON)
    .concat(OLD_BUILD_SLICE);
  // One at a time: after an install that was cut off, some are missing.
  for (const unit of files.flatMap((file) => OWN_UNIT.exec(file)?.[1] ?? [])) {
    await runProgram(['systemctl', '--no-reload', 'disable', '--now', unit]);
  }
  for (const file of files) {
    for (const name of [file, `${file}.next`]) await rm(name, { force: true });
    if (/\.(?:service|slice|conf)\.d$/.test(path.dirname(file)))
      await rmdir(path.dirname(file)).catch(reportIfUnexpected);
  }
  await rm(`/run/systemd/system.control/${APPS_SLICE}.d`, { recursive: true, force: true });
  await uninstallDatabase();
  await unmountAll();
  await uninstallRedis();
  await restoreConnectionLimit();
  await mustRun(['systemctl', 'daemon-reload']);
  await runProgram(['systemctl', 'try-restart', JOURNAL_UNIT]);
  for (const user of (await readFile('/etc/passwd', 'utf8')).match(OWN_USERS) ?? []) {
    await mustRun(['userdel', '--force', user]);
  }
  await removeAddedKeys();
  await rm(AGENT_PATH, { force: true });
}
