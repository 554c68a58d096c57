/**
 * psql can run programs, and read and write files. So for a git key it runs in a container behind the apps' firewall. The image is empty,
 * and gets only psql and what that needs from the node's packages.
 */
import { existsSync } from 'node:fs';
import { Readable } from 'node:stream';
import { POSTGRES_PROGRAMS } from '../../../protocol/database/server';
import { createFromImage, type Create } from '../../apps/containers/oneOff';
import { connectionOf } from '../../apps/sql/emptyDatabase';
import { BUSYBOX_MOUNT } from '../../docker/containers';
import { hasImage } from '../../docker/images';
import { AgentError } from '../../errors';
import { mustRun, runProgram } from '../../system/program';
import { SOCKET_ENV } from '../sql';

export const PSQL_PROGRAM = `${POSTGRES_PROGRAMS}/psql`;
const IMAGE = 'deis-empty:1';
/** A tar archive without files. */
const EMPTY_ARCHIVE = Buffer.alloc(10_240);
/** For editing a line that has letters outside ASCII. */
const FOR_TERMINALS = ['/usr/lib/locale/C.utf8', '/usr/share/terminfo'];

async function listLibraries(): Promise<string[]> {
  const paths: string[] = [];
  const code = await runProgram(['ldd', PSQL_PROGRAM], {
    onLine: (line) => void paths.push(...(line.match(/\/\S+/g) ?? [])),
  });
  if (code !== 0) throw new AgentError('notFound', 'This node has no psql yet. Use another node.');
  return paths;
}

/** Makes containers whose psql connects to `url`. Only /tmp can be written, so a `\copy` to a file that would vanish fails. */
export const psqlContainerFor =
  (url: string): Create =>
  async (options) => {
    const files = new Set([PSQL_PROGRAM, ...(await listLibraries()), ...FOR_TERMINALS.filter(existsSync)]);
    if (!(await hasImage(IMAGE)))
      await mustRun(['docker', 'import', '--change=USER 65534:65534', '-', IMAGE], {
        stdin: Readable.from([EMPTY_ARCHIVE]),
      });
    // The URL replaces the socket. What stays lets the user delete data while the disks are nearly full.
    const env = { ...SOCKET_ENV, ...connectionOf(url), PGCLIENTENCODING: 'UTF8', LC_ALL: 'C.UTF-8', HOME: '/tmp' };
    return await createFromImage(IMAGE, {
      ...options,
      env: Object.entries(env).map(([name, value]) => `${name}=${value}`),
      hostConfig: {
        ...options.hostConfig,
        Mounts: [
          BUSYBOX_MOUNT,
          { ...BUSYBOX_MOUNT, Target: '/bin/sh' },
          ...[...files].map((path) => ({ Type: 'bind', Source: path, Target: path, ReadOnly: true })),
        ],
        ReadonlyRootfs: true,
        Tmpfs: { '/tmp': 'size=16m,mode=1777' },
        CapDrop: ['ALL'],
        SecurityOpt: ['no-new-privileges'],
      },
    });
  };
