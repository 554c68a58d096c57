/** Debian's programs, unchanged, as the clients of a database. "Connection parameters" in docs/database.md has their settings. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { copyFileSync, mkdtempSync } from 'node:fs';
import { request, type IncomingMessage } from 'node:http';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { POSTGRES_PROGRAMS } from '../../../../src/protocol/database/server';
import { run } from '../../../base/program';
import { deploy } from '../../apps/apps';
import { eventually } from '../../rig/eventually';
import { mountBackupPrograms } from '../../rig/s3Server';
import { stage } from '../../rig/stage';
import { context, type OpenCluster } from '../../rig/window';
import { runInApp, subtestsOf } from '../cluster';

const fixture = (name: string): string => path.resolve('test/fixtures/programs', name);

/** A dump holds only the name of its locale, so the former host needs no real en_US. */
const DUMP_AT_FORMER_HOST = `ln -sfnT C.utf8 /usr/lib/locale/en_US.utf8; install -d -o daemon /srv/former; cd /srv/former
export PGHOST=$PWD PGUSER=postgres PGDATA=data; as="setpriv --reuid=daemon --regid=daemon --clear-groups ${POSTGRES_PROGRAMS}"
$as/initdb -U postgres --no-sync -E UTF8 --locale=C -c dynamic_shared_memory_type=mmap; $as/pg_ctl start -l log -o "-h '' -k $PWD"
$as/psql --set=ON_ERROR_STOP=1 < /srv/heroku.sql; $as/pg_dump -Fc -f latest.dump d8c1m7; $as/pg_ctl stop -m immediate`;

async function dumpAtFormerHost(root: string): Promise<string> {
  copyFileSync(fixture('flask/heroku.sql'), `${root}/srv/heroku.sql`);
  await run('chroot', root, 'sh', '-ec', DUMP_AT_FORMER_HOST);
  return `${root}/srv/former/latest.dump`;
}

const ADMIN = { name: 'admin', password: 'a long password' };

/** Gives the status and the body. With `json` it is a POST. Only Miniflux needs the login. */
async function ask(url: string, json?: object): Promise<string> {
  const { host, port, pathname } = new URL(url);
  const sent = request({
    host: '127.0.0.1',
    port,
    path: pathname,
    method: json === undefined ? 'GET' : 'POST',
    auth: `${ADMIN.name}:${ADMIN.password}`,
    agent: false,
    signal: AbortSignal.timeout(30_000),
    headers: { host, 'content-type': 'application/json' },
  });
  const [reply] = (await once(sent.end(JSON.stringify(json)), 'response')) as [IncomingMessage];
  return `${reply.statusCode} ${await text(reply)}`;
}

/** A restore closes the app's connections, so the first visits afterwards may fail. */
const serves = (url: string, page: RegExp) => eventually(async () => assert.match(await ask(url), page));

export async function testRealClients(t: TestContext, cluster: OpenCluster) {
  const { id, operator } = cluster;
  const step = subtestsOf(t, cluster);
  const foreignDump = await dumpAtFormerHost(await mountBackupPrograms());
  const { apps, backups, databases } = operator;
  const addresses = { miniflux: '', flask: '', rails: '' };

  async function create(app: keyof typeof addresses, values: Record<string, string>): Promise<void> {
    await apps.create(id, app, context);
    await databases.add(id, app, context);
    if (app === 'rails') await databases.add(id, app, context, { names: ['cache', 'queue', 'cable'] });
    await apps.setConfig(id, app, values, context);
    const source = { kind: 'docker', folder: fixture(app), counts: { web: 1 } } as const;
    let output = '';
    const write = (more: string) => void (output += more);
    const { address } = await deploy(cluster, app, source, { write }).catch((error: unknown) =>
      assert.fail(`${String(error)}\n${output}`),
    );
    addresses[app] = new URL(address).origin;
  }

  await step('Miniflux migrates its database, and stores a category', async () => {
    await create('miniflux', {
      RUN_MIGRATIONS: '1',
      LISTEN_ADDR: '0.0.0.0:8080',
      DATABASE_MAX_CONNS: '5',
      CREATE_ADMIN: '1',
      ADMIN_USERNAME: ADMIN.name,
      ADMIN_PASSWORD: ADMIN.password,
    });
    assert.match(await ask(`${addresses.miniflux}/v1/categories`, { title: 'Before' }), /^201/);
  });

  await step("Flask with SQLAlchemy serves a dump from Heroku, in its order and with citext's rules", async () => {
    await create('flask', {
      DB_CONNECTION: 'pgsql',
      DB_HOST: '${{database.host}}',
      DB_PORT: '${{database.port}}',
      DB_DATABASE: '${{database.name}}',
      DB_USERNAME: '${{database.user}}',
      DB_PASSWORD: '${{database.password}}',
      SPRING_DATASOURCE_URL: 'jdbc:postgresql://${{database.host}}:${{database.port}}/${{database.name}}',
      SPRING_DATASOURCE_USERNAME: '${{database.user}}',
      SPRING_DATASOURCE_PASSWORD: '${{database.password}}',
    });
    await backups.restore(id, 'flask', { kind: 'file', path: foreignDump }, context);
    await serves(addresses.flask, /^200 apple Banana Éclair fig Zebra$/);
    await serves(`${addresses.flask}/of/farm@example.COM`, /^200 fig$/);
  });

  await step("Laravel's database layer and the JDBC driver log in with separate values", async () => {
    const inFlask = (command: string) => runInApp(cluster, 'flask', command);
    assert.equal(await inFlask('php laravel.php'), '5');
    const java = 'java -Xmx32m -Duser.timezone=Asia/Calcutta -cp /usr/share/java/postgresql.jar Jdbc.java';
    assert.equal(await inFlask(java), '5 Asia/Calcutta');
  });

  await step('a new Rails app prepares its four databases, and stores a note', async () => {
    await create('rails', { RAILS_MAX_THREADS: '2' });
    assert.match(await ask(`${addresses.rails}/notes`, { note: { body: 'Before' } }), /^201/);
    for (const name of ['cache', 'queue', 'cable'])
      assert.equal((await databases.runPsql(id, `rails.${name}`, `TABLE ${name}_rows`, context)).output.trim(), 'id');
  });

  await step('all three serve the same data again after a restore of their backups', async () => {
    // A backup to a bucket would also upload their large image.
    const folder = mkdtempSync(`${stage.folder}/dumps-`);
    const saved = ['miniflux', 'flask', 'rails', 'rails.queue'];
    for (const app of saved) await backups.download(id, app, `${folder}/${app}`, context);
    const pages = [`${addresses.miniflux}/v1/categories`, addresses.flask, `${addresses.rails}/notes`];
    const read = () => Promise.all(pages.map((url) => ask(url)));
    const before = await read();
    assert.match(before.join('\n'), /^200 .*Before.*\n+200 apple.*\n200 .*Before/);
    await ask(`${addresses.miniflux}/v1/categories`, { title: 'After' });
    await ask(`${addresses.flask}/After`, {});
    await ask(`${addresses.rails}/notes`, { note: { body: 'After' } });
    for (const url of pages) await serves(url, /^200 .*After/);

    for (const app of saved) await backups.restore(id, app, { kind: 'file', path: `${folder}/${app}` }, context);

    await eventually(async () => assert.deepEqual(await read(), before));
    await serves(`${addresses.flask}/of/FARM@example.com`, /^200 fig$/);
    assert.match(await ask(`${addresses.miniflux}/v1/categories`, { title: 'Later' }), /^201/);
  });
}
