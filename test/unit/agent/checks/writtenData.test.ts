import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, it, type TestContext } from 'node:test';
import { walk, withFile } from '../../../../src/agent/checks/containerFiles';
import { sendDisk, sendOwnData } from '../../../../src/agent/checks/copyData';
import { ImageFiles } from '../../../../src/agent/checks/imageFiles';
import { RECORDED_WRITES } from './recordedWrites';
import { findData, findOwnData, type Disk } from '../../../../src/agent/checks/writtenData';
import type { AgentEvent } from '../../../../src/protocol';
import { transport } from '../../../../src/agent/system/http';

const PNG = '\x89PNG\r\n\x1a\n';
const HOUR_AGO = new Date(Date.now() - 3_600_000);

/** The first page of a database. `mode` is in its header, and `row` in its last bytes. */
function sqlite({ tables = 1, mode = 1, row = 'a' } = {}): string {
  const page = Buffer.alloc(4096);
  page.write('SQLite format 3\0');
  page[18] = mode;
  page[100] = 0x0d;
  page.writeUInt16BE(tables, 103);
  page.write(row, 4000);
  return page.toString('latin1');
}

let root: string;

/** `upper` is the process's layer, `lower` its image, and `volume` is at /data. */
function write(layer: string, files: Readonly<Record<string, string>>, time?: Date): void {
  for (const [name, text] of Object.entries(files)) {
    const file = path.join(root, layer, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text, 'latin1');
    if (time !== undefined) utimesSync(file, time, time);
  }
}

const upper = () => ({ root: `${root}/upper`, mountedAt: '' });
const disk = (): Disk => ({
  areas: [upper(), { root: `${root}/volume`, mountedAt: '/data' }],
  image: new ImageFiles([{ root: `${root}/lower`, mountedAt: '' }]),
  workDir: '/app',
  createdAt: Date.now() - 600_000,
});
const found = async (): Promise<string[]> =>
  (await findData(disk())).map(({ kind, path, holdsCode }) => `${kind} ${path}${holdsCode ? ' with code' : ''}`);

/** The data in no known format. By default, the process has been healthy for a minute. */
async function others(more: Partial<Disk> = {}): Promise<string[]> {
  const files: string[] = [];
  await findData({ ...disk(), healthyAt: Date.now() - 60_000, ...more }, undefined, files);
  return files.sort();
}

/** Each of these paths gets some text. */
const named = (...paths: readonly string[]) => Object.fromEntries(paths.map((each) => [each, 'text']));

/** The files of a copy, which must have no warning. */
async function copy(): Promise<Record<string, string>> {
  const files = new Map<string, string>();
  let name = '';
  await sendDisk('web.1', disk(), (event) => {
    assert.ok(event.event === 'output', JSON.stringify(event));
    if (event.text.startsWith(':')) {
      name = event.text.replace(':web.1/', '');
      assert.ok(!files.has(name), `${name} is sent twice.`);
      files.set(name, '');
    } else files.set(name, `${files.get(name)}${Buffer.from(event.text, 'base64').toString('latin1')}`);
    return Promise.resolve();
  });
  return Object.fromEntries(files);
}

/** A process whose container has this storage driver. Gives what a look at it says, and the events of a copy. */
async function lookAndCopy(test: TestContext, GraphDriver: object) {
  const body = JSON.stringify({ Created: HOUR_AGO, Config: { WorkingDir: '/app' }, GraphDriver, Mounts: [] });
  test.mock.method(transport, 'send', async () =>
    Object.assign(Readable.from([Buffer.from(body)]), { statusCode: 200, headers: {} }),
  );
  const processes = [{ id: 'a', app: 'shop', type: 'web', number: 1, version: 1, state: 'up' }] as const;
  const events: AgentEvent[] = [];
  await sendOwnData(processes, async (event) => void events.push(event));
  return { look: JSON.stringify(await findOwnData(processes)), copy: JSON.stringify(events) };
}

describe('What a process has written', { skip: process.platform !== 'linux' && 'Only nodes run this code.' }, () => {
  beforeEach(() => void (root = mkdtempSync(path.join(os.tmpdir(), 'deis-checks-'))));
  afterEach(() => rmSync(root, { recursive: true }));

  it('An SQLite database is found by its content, also in a volume', async () => {
    write('upper', { 'app/store': sqlite(), 'app/.tmp/data.db': sqlite(), 'app/text.sqlite3': 'no database' });
    write('volume', { 'a.bin': sqlite() });
    assert.deepEqual(await found(), ['sqlite /app/.tmp/data.db', 'sqlite /app/store', 'sqlite /data/a.bin']);
  });

  it("The image's database loses nothing if it is opened, switched to WAL, or copied", async () => {
    write('lower', { 'app/towns': sqlite(), 'app/seed.db': sqlite({ row: 'b' }) }, HOUR_AGO);
    write('upper', { 'app/opened.db': sqlite({ row: 'c' }) }, HOUR_AGO);
    write('upper', { 'app/towns': sqlite({ mode: 2 }), 'app/towns-wal': '', 'app/copy': sqlite({ row: 'b' }) });
    write('upper', { 'app/empty.db': sqlite({ tables: 0 }) });
    assert.deepEqual(await found(), []);
  });

  it('A changed row counts, also while it is only in the write-ahead log', async () => {
    write('lower', { 'app/a.db': sqlite(), 'app/b.db': sqlite() }, HOUR_AGO);
    write('upper', { 'app/b.db': sqlite() }, HOUR_AGO);
    write('upper', { 'app/a.db': sqlite({ row: 'z' }), 'app/b.db-wal': 'x'.repeat(4152) });
    assert.deepEqual(await found(), ['sqlite /app/a.db', 'sqlite /app/b.db']);
  });

  it('A JSON file is data if it is written after the start, or has records that the image lacks', async () => {
    const atStart = new Date(Date.now() - 590_000);
    write('lower', { 'app/towns.json': '[{"a":1}]', 'app/counter.json': '{"visits":0}' }, HOUR_AGO);
    write('upper', { 'app/www/towns.json': '[{"a":1}]', 'app/www/config.json': '{"api":"/api"}' }, atStart);
    write('upper', { 'app/new.json': '{ "posts": [] }', 'app/db.json': '{\n  "posts": [\n    { "id": 1 }]}' }, atStart);
    write('upper', { 'app/counter.json': '{"visits":1}', 'app/empty.json': '[]', 'app/logs/a.json': '{"a":1}' });
    write('upper', { 'root/.config/tool/config.json': '{"a":1}', 'app/sessions/a.json': '{"a":1}' });
    assert.deepEqual(await found(), ['json /app/counter.json', 'json /app/db.json']);
    const copied: string[] = [];
    await sendDisk('web.1', disk(), async (event) => void copied.push(JSON.stringify(event)));
    assert.match(copied.join(), /web\.1\/app\/db\.json/);
  });

  it('Uploads are named by the folder that a shared folder should take', async () => {
    write('upper', {
      'app/media/avatars/7/cat.png': PNG,
      'app/media/2027/01/a.pdf': '%PDF-1.7',
      'app/public/uploads/3f2a': '\xff\xd8\xff',
      'app/storage/ab/cd/key': `PK\x03\x04${'\0'.repeat(26)}[Content_Types].xml`,
      'app/attachments/notes.txt': 'text',
      'app/chart.webp': 'RIFF\0\0\0\0WEBP',
    });
    assert.deepEqual(await found(), [
      'uploads /app with code',
      ...['attachments', 'media', 'public/uploads', 'storage'].map((name) => `uploads /app/${name}`),
    ]);
  });

  it('Caches, temporary files, empty folders, code and logs are no data', async () => {
    mkdirSync(`${root}/upper/app/uploads`, { recursive: true });
    write('upper', {
      'app/uploads/.gitkeep': '',
      'app/.next/cache/images/a/1.webp': PNG,
      'app/.next/server/app/icon.png.body': PNG,
      'app/tmp/a.png': PNG,
      'app/__pycache__/a.pyc': 'code',
      'app/node_modules/a/logo.png': PNG,
      'app/http_cache.sqlite': sqlite(),
      'app/celerybeat-schedule': sqlite(),
      'app/log/app.txt': 'a line',
      'home/app/.pki/nssdb/cert9.db': sqlite(),
      'tmp/a.db': sqlite(),
      'var/cache/nginx/1': PNG,
    });
    assert.deepEqual(await found(), []);
  });

  it('What collectstatic copies from the image is no upload, but a picture beside it is', async () => {
    write('lower', { 'usr/lib/python3/site-packages/admin/static/logo.png': PNG }, HOUR_AGO);
    write('upper', { 'app/media/chowned.png': PNG }, HOUR_AGO);
    write('upper', { 'app/static/logo.png': PNG, 'app/static/logo.3f2a.png': PNG });
    assert.deepEqual(await found(), []);
    write('upper', { 'app/static/cat.png': PNG });
    assert.deepEqual(await found(), ['uploads /app/static']);
  });

  it('No link is followed, no pipe is opened, and no descriptor stays open', async () => {
    write('node', { 'secret.db': sqlite() });
    write('upper', { 'app/a.db': sqlite({ tables: 0 }) });
    symlinkSync(`${root}/node`, `${root}/upper/app/linked`);
    for (const name of ['b.db', 'a.db-wal']) symlinkSync(`${root}/node/secret.db`, `${root}/upper/app/${name}`);
    execFileSync('mkfifo', [`${root}/upper/app/pipe`]);
    const descriptors = readdirSync('/proc/self/fd').length;

    assert.deepEqual(await found(), []);
    // As if the app had put them in the place of what was listed.
    for (const name of ['linked/secret.db', 'b.db', 'pipe'])
      assert.equal(await withFile(upper(), `/app/${name}`, (file) => file.read(0, 1)), undefined);
    assert.ok(readdirSync('/proc/self/fd').length <= descriptors);
  });

  it('A wide tree uses up the budget only after the rest has been seen', async () => {
    for (let folder = 0; folder < 30; folder++)
      write('upper', { [`app/a/${folder}/1`]: '', [`app/a/${folder}/2`]: '' });
    write('upper', { 'app/b/c/d/e/shop.db': '' });
    const budget = { entries: 40, ofFolder: 20, isExceeded: false };
    const files = [];
    for await (const file of walk(upper(), budget, () => false)) files.push(file);
    assert.ok(files.includes('/app/b/c/d/e/shop.db') && files.length < 20 && budget.isExceeded, files.join());
  });

  it('A look and a copy say that they see no files with an unknown storage driver', async (test) => {
    const { look, copy } = await lookAndCopy(test, { Name: 'btrfs', Data: null });
    assert.match(look, /unchecked.*storage driver/);
    assert.match(copy, /warning.*storage driver/);
  });

  it('A look says that it has run out of its budget, and a copy searches further', async (test) => {
    for (let file = 0; file < 3_000; file++)
      write('upper', { [`app/state/${file}`]: file % 100 === 0 ? sqlite() : '' });
    const { look, copy } = await lookAndCopy(test, { Name: 'overlay2', Data: { UpperDir: upper().root } });
    assert.match(look, /unchecked.*too many files/);
    assert.equal(copy.match(/:web\.1/g)?.length, 30);
  });

  it('A copy has the database with its log, and all that was written among the uploads', async () => {
    const large = PNG + 'x'.repeat(200_000);
    const wanted = {
      'app/a.db': sqlite(),
      'app/a.db-wal': 'log',
      'app/media/a.png': large,
      'app/media/tmp/b.zip': 'PK',
    };
    write('upper', { ...wanted, 'app/a.db-shm': 'index', 'app/app.log': 'a line' });
    for (const layer of ['lower', 'upper']) write(layer, { 'app/media/shipped.png': PNG }, HOUR_AGO);
    assert.deepEqual(await copy(), wanted);
  });

  it('A file of any format is data, also in a hidden folder or a volume, but raises no warning', async () => {
    const paths = [
      '/app/.state/notes.yaml',
      '/app/db/000003.log',
      '/app/geocaches/a.gpx',
      '/app/orders.csv',
      '/app/shop.mv.db',
      '/app/travel-journal',
      '/app/uploads/a.mp3',
      '/app/uploads/my cache.zip',
      '/app/uploads/sessions/server.log',
    ];
    write('upper', { ...named(...paths), 'app/empty.csv': '' });
    write('volume', named('bolt'));
    assert.deepEqual(await others(), [...paths, '/data/bolt']);
    assert.deepEqual(await found(), []);
  });

  it('Other formats count from the moment of health, or else from two minutes after the start', async () => {
    for (const seconds of [5, 30, 150])
      write('upper', named(`app/${seconds}`), new Date(Date.now() - 600_000 + seconds * 1000));
    assert.deepEqual(await others({ healthyAt: Date.now() - 590_000 }), ['/app/150', '/app/30']);
    assert.deepEqual(await others({ healthyAt: undefined }), ['/app/150']);
    assert.deepEqual(await others({ healthyAt: Date.now() - 300_000 }), []);
  });

  it("The image's files are no data until they differ, but an unpacked file with an old time is", async () => {
    write('lower', { ...named('app/chowned', 'app/rewritten', 'app/counter'), 'app/a.db': sqlite() }, HOUR_AGO);
    write('upper', { ...named('app/chowned', 'app/unpacked'), 'app/a.db': sqlite() }, HOUR_AGO);
    write('upper', { ...named('app/rewritten', 'app/a.db-shm', 'app/a.db-wal'), 'app/counter': 'next' });
    assert.deepEqual(await others(), ['/app/counter', '/app/unpacked']);
  });

  it('A cache is known by the whole word, and not by the name of the working directory', async () => {
    const caches = ['.cache', 'Caches', '__pycache__', 'http-cache', 'imageCache', 'diskcache', 'cachedir', 'cache2'];
    for (const name of [...caches, 'geocaches', 'cachet']) write('upper', { [`srv/cache-shop/${name}/a.png`]: PNG });
    write('upper', { 'srv/cache-shop/geocaches.db': sqlite(), 'srv/cache-shop/.eslintcache': sqlite() });
    assert.deepEqual(
      (await findData({ ...disk(), workDir: '/srv/cache-shop' })).map((each) => path.basename(each.path)),
      ['cachet', 'geocaches', 'geocaches.db'],
    );
  });

  it('Logs, sessions and pid files are no data', async () => {
    write('upper', named('app/logs/out', 'app/error.log.1', 'app/nohup.out', 'app/celery.pid', 'app/flask_session/2f'));
    write('upper', named('app/sessions/a.json', 'var/lib/php/sessions/sess_a', 'app/staticfiles/admin/base.css'));
    assert.deepEqual(await others(), []);
  });

  for (const [program, { workDir, written, data = [] }] of Object.entries(RECORDED_WRITES))
    it(`What ${program} writes in ordinary use is ${data.length > 0 ? '' : 'no '}data`, async () => {
      write('upper', named(...written, ...data));
      assert.deepEqual(await others({ workDir }), data);
    });

  it('A copy has the other formats, with what the process wrote to their folders at its start', async () => {
    const atStart = new Date(Date.now() - 590_000);
    const wanted = {
      ...named('root/.node-red/flows.json', 'app/orders.csv', 'app/media/a.mp3'),
      'app/media/a.png': PNG,
    };
    const key = named('root/.node-red/.config.runtime.json');
    write('upper', { ...wanted, ...named('root/.node-red/node_modules/a/a.js', 'app/app.log') });
    write('upper', { ...key, ...named('app/settings.ini') }, atStart);
    assert.deepEqual(await copy(), { ...wanted, ...key });
  });

  it('A database that changes during the copy is reported', async () => {
    write('upper', { 'app/a.db': sqlite() });
    const events: AgentEvent[] = [];
    await sendDisk('web.1', disk(), (event) => {
      if (events.push(event) === 1) write('upper', { 'app/a.db-wal': 'log' });
      return Promise.resolve();
    });
    assert.match(JSON.stringify(events.at(-1)), /warning.*wrote to \/app\/a\.db during the copy/);
  });
});
