import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { checkFolders } from '../../../src/agent/alerts/serviceChecks';
import type { Agent } from '../../../src/agent/apps/agent';
import { refuseSqlite, warnOfUploads, warnOfVolumes } from '../../../src/agent/apps/containers/folderMount';
import { serviceSpec } from '../../../src/agent/apps/containers/serviceSpec';
import { serviceTargets } from '../../../src/agent/apps/containers/services';
import type { AppRecord } from '../../../src/agent/cluster/appRecord';
import { fileNameProblem, folderPathProblem } from '../../../src/core/model/data/folders';
import type { FolderReport } from '../../../src/protocol/folders';
import { BUILD } from './fakes/fakeCluster';

const bucket = {
  url: 'https://s3.test/b/shared-folders/shop',
  accessKeyId: 'KEY',
  secretAccessKey: 'SECRET',
  region: 'r',
};
const folder = { id: 'a'.repeat(24), app: 'shop', path: '/app/media', bucket };
const SHOP: AppRecord = {
  kind: 'app',
  name: 'shop',
  configNames: [],
  scale: { web: 1 },
  restarts: {},
  releases: [{ id: 'r', version: 1, summary: '', createdAt: 0 }],
};

describe('A shared folder', () => {
  it('adds one mount and one label to a service, and never the key', () => {
    const [plain, shared] = [SHOP, { ...SHOP, folder }].flatMap((app) =>
      serviceTargets(app).map((target) => serviceSpec(target, {}, BUILD).TaskTemplate.ContainerSpec),
    );
    assert.ok(plain && shared);
    assert.doesNotMatch(JSON.stringify(plain), /folder/);
    assert.deepEqual(shared, {
      ...plain,
      Labels: { ...plain.Labels, 'deis.folder': folder.id },
      Mounts: [...plain.Mounts, { Type: 'bind', Source: `/run/deis-folders/${folder.id}`, Target: '/app/media' }],
    });
  });

  it('has a plain path outside the system, and no file name leads out of it', () => {
    for (const path of ['/app/media', '/var/www/uploads', '/data', '/app/.uploads'])
      assert.equal(folderPathProblem(path), undefined);
    for (const path of [
      '',
      '/',
      'media',
      '/app/',
      '/a/../etc',
      '/a//b',
      '/etc',
      '/proc/1',
      '/.deis',
      '/a b',
      '/{{x}}',
      '/a\n',
      `/${'a'.repeat(200)}`,
    ])
      assert.ok(folderPathProblem(path), path);
    for (const name of ['/a', '..', 'a/../..', 'a/', 'a\0', 'ü'.repeat(401)]) assert.ok(fileNameProblem(name), name);
  });

  it('is refused as the place of an SQLite database', () => {
    const check = (key: string, value: string) => () => refuseSqlite('/app/media', { [key]: value }, '/app');
    for (const value of [
      'sqlite:////app/media/db',
      'sqlite:///media/x',
      'file:./media/dev.db?mode=rw',
      '/app/media/a.sqlite3',
      'Data Source=/app/media/a.db;',
    ])
      assert.throws(check('DATABASE', value), /Add Database/, value);
    assert.throws(check('SQLITE_DIR', '/app/media'), /SQLITE_DIR/);
    for (const value of ['/app/media', '/app/media2/a.db', '/media/a.db', 'postgres://db/app/media/a.db'])
      assert.doesNotThrow(check('A', value), value);
  });

  it('ends the warning about uploads', () => {
    assert.match(warnOfUploads(SHOP, 'multer').join(), /multer.*Add Shared Folder/);
    assert.deepEqual(warnOfUploads({ ...SHOP, folder }, 'multer'), []);
  });

  it('ends the warning about a VOLUME at its path', () => {
    assert.match(warnOfVolumes(SHOP, [folder.path]).join(), /VOLUME.*Add Shared Folder/);
    assert.deepEqual(warnOfVolumes({ ...SHOP, folder }, [folder.path]), []);
  });

  it('raises alerts that name the cause and the nodes', () => {
    const reports: Record<string, Partial<FolderReport>> = {
      one: { problem: 'unreachable' },
      two: { hasSqlite: true },
      dead: { problem: 'noRoom' },
    };
    const agent = {
      view: {
        known: {
          members: Object.keys(reports).map((name) => ({ address: name, hostname: name })),
          state: { apps: [{ ...SHOP, folder }] },
        },
      },
      peers: {
        answers: (name: string) => name !== 'dead',
        lastReport: (name: string) => ({ folders: [{ id: folder.id, ...reports[name] }] }),
      },
    } as unknown as Agent;
    assert.deepEqual(
      checkFolders(agent, false).map(({ kind, problem }) => `${kind}: ${problem?.cause}`),
      [
        "folder: The shared folder of shop can't reach its bucket on one.",
        'sqlite: The shared folder of shop contains a file that looks like an SQLite database.',
      ],
    );
  });
});
