import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { after, before, describe, it } from 'node:test';
import ssh2 from 'ssh2';
import { startPlatform } from '../truth/virtual/platform';
import { DeisUser } from './deisUser';
import { VirtualLab } from './virtual/virtualLab';

const BROWSER = "-H 'Accept: text/html,application/xhtml+xml'";
const IMAGE = { image: 'deis/example-go', procfile: { web: 'example-go', worker: 'sleep 1000' } };

describe('apps on a platform of five nodes', () => {
  let lab: VirtualLab;
  let ann: DeisUser;

  before(async () => {
    lab = await VirtualLab.open({ fleet: '1.0', size: '4gb' });
    await startPlatform(lab);
    ann = await DeisUser.register(lab, 'ann');
  });
  after(() => lab.close());

  it('The controller runs an image as a unit of fleet, which every router finds by name and by domain', async () => {
    await ann.post('/apps/', { id: 'shop' });
    const early = await ann.visit('shop.deis.example.com');
    await ann.post('/apps/shop/builds/', { image: 'deis/example-go' });
    await ann.post('/apps/shop/domains/', { domain: 'www.shop.example' });
    await ann.published('shop', 1);

    assert.equal(early.status, 503);
    assert.deepEqual(await ann.units('shop'), ['shop_v2.cmd.1.service active running']);
    for (const router of await ann.routers()) {
      const { text } = await ann.visit('shop.deis.example.com', { router });
      assert.match(text, /^shop\nRelease: v2\nProcess: cmd\.1\nNode: deis-\d\n/);
    }
    const page = await ann.visit('www.shop.example', { options: BROWSER });
    assert.match(page.text, /^<!doctype html>.*<h1>shop<\/h1>/s);
    assert.equal((await ann.visit('nothing.deis.example.com')).status, 404);
  });

  it('A new release replaces all processes of an app, and a rollback restores the old ones', async () => {
    await ann.post('/apps/', { id: 'blog' });
    await ann.post('/apps/blog/builds/', IMAGE);
    await ann.post('/apps/blog/scale/', { web: 2, worker: 1, cmd: 0 });
    const scaled = await ann.units('blog');
    await ann.post('/apps/blog/config/', { values: { COLOR: 'red' } });
    const changed = await ann.units('blog');
    await ann.post('/apps/blog/releases/rollback/', { version: 2 });

    const running = (version: number): string[] =>
      ['web.1', 'web.2', 'worker.1'].map((process) => `blog_v${version}.${process}.service active running`);
    assert.deepEqual([scaled, changed, await ann.units('blog')], [running(2), running(3), running(4)]);
    assert.deepEqual(
      (await ann.list('/apps/blog/releases/')).map(({ summary }) => summary),
      ['ann rolled back to v2', 'ann added COLOR', 'ann deployed deis/example-go', 'ann created initial release'],
    );
    const { text } = await ann.call('GET', '/apps/blog/logs/?log_lines=100');
    assert.match(text, /UTC blog\[deis-controller\]: ann scaled containers web=2 worker=1 cmd=0\n/);
    assert.match(text, /UTC blog\[web\.2\]: Listening on port 80\n/);
    assert.equal((await ann.call('DELETE', '/apps/blog/')).status, 204);
    assert.deepEqual(await ann.units('blog'), []);
    assert.equal((await ann.visit('blog.deis.example.com')).status, 404);
  });

  it('The practice controller refuses impossible requests in the words of the real one', async () => {
    const refused: readonly (readonly [path: string, body: object, reason: RegExp])[] = [
      ['/apps/', { id: 'Shop!' }, /App IDs can only contain \[a-z0-9-\]/],
      ['/apps/', { id: 'shop' }, /must be unique/],
      ['/apps/shop/scale/', { mail: 1 }, /Container type mail does not exist in application/],
      ['/apps/shop/scale/', { cmd: -1 }, /greater than or equal to zero/],
      ['/apps/shop/scale/', { cmd: 1e9 }, /up to 1000 processes/],
      ['/apps/shop/config/', { values: { '1A': 'x' } }, /Config keys must start with a letter/],
      ['/apps/shop/config/', { memory: { cmd: 'much' } }, /Limit format/],
      ['/apps/shop/domains/', { domain: '1.2.3.4.sslip.io' }, /Hostname does not look valid/],
      ['/apps/shop/domains/', { domain: 'www.shop.example' }, /already in use/],
      ['/apps/shop/run/', { command: 'ls' }, /Support for admin commands is not configured/],
      ['/keys/', { id: 'laptop', public: 'nonsense' }, /Incorrect padding/],
    ];
    for (const [path, body, reason] of refused) {
      const { status, text } = await ann.call('POST', path, body);
      assert.equal(status, 400, `${path} ${JSON.stringify(body)}`);
      assert.match(text, reason);
    }
    const bob = await DeisUser.register(lab, 'bob');
    assert.equal((await bob.call('GET', '/apps/shop/')).status, 403);
    await ann.post('/apps/shop/perms/', { username: 'bob' });
    assert.deepEqual(
      [(await bob.call('GET', '/apps/shop/')).status, (await bob.call('DELETE', '/apps/shop/')).status],
      [200, 403],
    );
  });

  it("The controller gives Deis' own client each field that it reads, in its type", async () => {
    const key = `ecdsa-sha2-nistp256 ${Buffer.from('a key of ann').toString('base64')} ann@laptop`;
    await ann.post('/keys/', { id: 'ann@laptop', public: key });
    const read: Readonly<Record<string, string>> = {
      '/apps/': 'created id owner updated url uuid',
      '/apps/shop/containers/': 'app created num:number owner release state type updated uuid',
      '/apps/shop/releases/': 'app config created owner summary updated uuid version:number',
      '/apps/shop/builds/': 'app created image owner sha updated uuid',
      '/apps/shop/domains/': 'app created domain owner updated',
      '/keys/': 'created id owner public updated uuid',
      '/users/': 'date_joined email first_name id:number is_active:boolean is_superuser:boolean last_login username',
      '/admin/perms/': 'username',
    };
    for (const [path, fields] of Object.entries(read)) {
      const [first = {}] = await ann.list(`${path}?page_size=1`);
      for (const [name = '', type = 'string'] of fields.split(' ').map((field) => field.split(':'))) {
        assert.equal(typeof first[name], type, `${name} of ${path}`);
      }
    }
    const stranger = await lab.run(ann.node, 'curl -si http://$(etcdctl get /deis/controller/host):8000/v1/');
    assert.match(stranger.stdout, /^HTTP\/1\.1 401 .*^deis_api_version: 1\.7\r$/ims);
  });

  it('The controller releases what the builder has built, for users who may use the app', async () => {
    const hook = async (name: string, user: string): Promise<string> => {
      const body = { receive_user: user, receive_repo: 'shop', image: 'deis/example-go', sha: '', dockerfile: '' };
      const url = `http://$(etcdctl get /deis/controller/host):8000/v1/hooks/${name}`;
      const key = '$(etcdctl get /deis/controller/builderKey)';
      const command = `curl -s -H "X-Deis-Builder-Auth: ${key}" -H 'Content-Type: application/json' -d @- ${url}`;
      return (await lab.run(ann.node, command, JSON.stringify(body))).stdout;
    };
    await DeisUser.register(lab, 'carl');

    assert.match(await hook('config', 'ann'), /"app":"shop","values":\{\}/);
    assert.match(await hook('config', 'carl'), /You do not have permission/);
    assert.equal(await hook('build', 'ann'), '{"release":{"version":3},"domains":["shop.deis.example.com"]}');
  });

  it('An app keeps its old processes when new ones fail the health check', async () => {
    const before = await ann.units('shop');
    // The image exposes another port than the app listens on.
    const values = { HEALTHCHECK_URL: '/health', PORT: '9999' };
    const { status, text } = await ann.call('POST', '/apps/shop/config/', { values });

    assert.deepEqual([status, text], [503, '{"detail":"aborting, app containers failed to respond to health check"}']);
    assert.deepEqual(await ann.units('shop'), before);
    await ann.post('/apps/shop/config/', { values: { HEALTHCHECK_URL: '/health', PORT: null } });
    assert.deepEqual(await ann.units('shop'), ['shop_v4.cmd.1.service active running']);
  });

  it('A value that looks like a time fails later releases, and too many bytes remove all variables', async () => {
    await ann.post('/apps/', { id: 'conf' });
    await ann.post('/apps/conf/builds/', { image: 'deis/example-go' });
    const set = async (values: object): Promise<number> =>
      (await ann.call('POST', '/apps/conf/config/', { values })).status;
    const environment = async (version: number): Promise<string> => {
      const image = `$(etcdctl get /deis/registry/host):5000/conf:v${version}`;
      return (await lab.run(ann.node, `docker run --rm --entrypoint env ${image}`)).stdout;
    };

    assert.deepEqual(
      [await set({ DAY: '2024-06-20' }), await set({ A: 'é' }), await set({ DAY: null })],
      [201, 500, 201],
    );
    assert.match(await environment(5), /^A=\\xe9$/m);
    assert.equal(await set({ B: 'b'.repeat(32_768), C: 'c'.repeat(32_768) }), 201);
    assert.deepEqual((await environment(6)).match(/^(?:A|B|PATH)=/gm), ['PATH=']);
    await ann.call('DELETE', '/apps/conf/');
  });

  it('A long domain, or an app named deis-controller, keeps the routers from following changes', async () => {
    const status = async (host: string): Promise<number> => (await ann.visit(host)).status;
    const long = `${'a'.repeat(39)}.example`;
    await ann.post('/apps/shop/domains/', { domain: long });
    await ann.post('/apps/shop/domains/', { domain: 'one.example' });
    assert.deepEqual([await status('one.example'), await status('www.shop.example')], [404, 200]);
    await lab.prepare(ann.node, 'etcdctl set /deis/router/serverNameHashBucketSize 128');
    await lab.rest(5000);
    assert.deepEqual([await status('one.example'), await status(long)], [200, 200]);

    await ann.post('/apps/', { id: 'deis-controller' });
    await ann.post('/apps/deis-controller/builds/', { image: 'deis/example-go' });
    await ann.published('deis-controller', 1);
    await ann.post('/apps/shop/domains/', { domain: 'two.example' });
    assert.equal(await status('two.example'), 404);
    await ann.call('DELETE', '/apps/deis-controller/');
    await lab.rest(5000);
    assert.equal(await status('two.example'), 200);
  });

  it('deis run runs a command in a container of its own on another node', async () => {
    const { privateKey } = generateKeyPairSync('rsa', {
      modulusLength: 2048,
      privateKeyEncoding: { type: 'pkcs1', format: 'pem' },
      publicKeyEncoding: { type: 'spki', format: 'pem' },
    });
    const key = ssh2.utils.parseKey(privateKey);
    assert.ok(!(key instanceof Error));
    await lab.write(ann.node, 'key', privateKey);
    await lab.prepare(ann.node, 'deisctl config platform set sshPrivateKey=key');
    const stranger = await ann.call('POST', '/apps/shop/run/', { command: 'hostname' });
    const line = `ssh-rsa ${key.getPublicSSH().toString('base64')}`;
    for (const node of lab.names) {
      await lab.prepare(node, `mkdir -p ~/.ssh && echo '${line}' >> ~/.ssh/authorized_keys`);
    }
    const { text } = await ann.call('POST', '/apps/shop/run/', { command: 'echo $DEIS_APP $DEIS_RELEASE; exit 3' });

    assert.equal(stranger.status, 500);
    assert.equal(text, String.raw`[3,"shop v4\n"]`);
    assert.deepEqual(await ann.units('shop'), ['shop_v4.cmd.1.service active running']);
  });

  it('An app keeps answering when the node of the controller and of a process loses its power, and calls to the controller fail after 10 seconds', async () => {
    await ann.post('/apps/shop/scale/', { cmd: 5 });
    await ann.published('shop', 5);
    const { stdout } = await lab.run(ann.node, 'etcdctl get /deis/controller/host');
    const lost = lab.names[lab.cluster.addresses.indexOf(stdout.trim())] ?? '';
    const before = await ann.units('shop');
    ann.node = lab.names.find((name) => name !== lost) ?? '';
    const router = (await ann.routers()).find((address) => address !== stdout.trim()) ?? '';
    lab.cutPower(lost);

    const started = lab.now();
    const controller = ann
      .visit('deis.example.com', { router })
      .then(({ status }) => [status, Math.round((lab.now() - started) / 1000)]);
    const statuses: number[] = [];
    for (let second = 0; second < 60; second += 1) {
      statuses.push((await ann.visit('shop.deis.example.com', { router })).status);
      await lab.rest(1000);
    }
    await lab.until(
      ann.node,
      'curl -s http://$(etcdctl get /deis/controller/host):8000/healthz',
      (text) => text === 'OK',
    );
    await lab.until(ann.node, 'fleetctl list-units | grep shop_ | grep -c running', (text) => text === '5\n');

    assert.deepEqual(new Set(statuses), new Set([200]));
    assert.deepEqual(await controller, [504, 10]);
    assert.deepEqual(await ann.units('shop'), before);
    assert.deepEqual(
      (await ann.list('/apps/shop/containers/')).map(({ state }) => state),
      Array.from({ length: 5 }, () => 'up'),
    );
  });

  it('The controller answers with an error while the database is down, and releases nothing without the registry', async () => {
    const ends = async (unit: string): Promise<void> => {
      await lab.prepare(ann.node, `fleetctl stop ${unit}`);
      await lab.rest(30_000);
    };
    await ends('deis-registry@1.service');
    const unreleased = await ann.call('POST', '/apps/shop/config/', { values: { COLOR: 'red' } });
    await ends('deis-database.service');
    const unknown = await ann.call('GET', '/apps/');

    assert.deepEqual([unreleased.status, unknown.status], [500, 500]);
    assert.equal((await ann.units('shop')).filter((unit) => unit.startsWith('shop_v4.')).length, 5);
  });
});
