import assert from 'node:assert/strict';
import { it } from 'node:test';
import { listenOnLoopback } from '../../../src/adapters/net/listenOnLoopback';
import { eventually } from '../rig/eventually';
import { context } from '../rig/window';
import { deploy, folderOf, siteOf, visit } from './apps';
import { emptyCluster, withOneProcess } from './cluster';

const UNKNOWN = '404 No app has this address.\n';

it('An app that is private from its first release', { timeout: 600_000 }, async (t) => {
  const cluster = await emptyCluster(t);
  const { id, operator, apps, onAll } = cluster;
  const inCallers = (command: string) =>
    onAll(`for id in $(docker ps -q --filter label=deis.app=caller); do docker exec $id ${command}; echo; done`);
  const allow = (app: string, ...callers: string[]) =>
    operator.ask(id, 'appSettings', 'setCallers', { app, callers, adds: true }, context);

  const { address } = await deploy(cluster, 'caller', siteOf('caller'));
  const fromOutside = (host: string) => visit(address, host);

  const processes = await onAll('docker ps -q --filter label=deis.app=caller');
  await apps.create(id, 'inner', context);
  await apps.addDomain(id, 'inner', 'inner.example.com', context);
  await apps.setSettings(id, 'inner', { isPrivate: true, primaryDomain: 'inner.example.com' }, context);
  await Promise.all([allow('inner', 'caller'), allow('caller', 'inner')]);
  const deployed = await deploy(cluster, 'inner', withOneProcess(siteOf('secret')));
  assert.deepEqual([deployed.address, deployed.isAnswering], ['http://inner.internal', true]);

  await t.test('answers the processes that ran before it existed, and commands', async () => {
    for (const url of ['http://inner.internal', 'http://inner.internal:3000/'])
      assert.deepEqual(await inCallers(`wget -T 10 -qO- ${url}`), ['secret', 'secret', 'secret']);
    assert.deepEqual(await onAll('docker ps -q --filter label=deis.app=caller'), processes);
    const { output } = await apps.run(id, 'inner', 'wget -qO- http://caller.internal; hostname -i', context);
    assert.match(output, /^caller[\d.]+\n/);
  });

  await t.test('sees the visitor whose request a public app passes on', async () => {
    const script =
      'printf "Content-Type: text/plain\\n\\n$HTTP_X_FORWARDED_FOR $HTTP_X_FORWARDED_PROTO $HTTP_X_FORWARDED_HOST"';
    const echo = folderOf({
      Dockerfile:
        'FROM busybox\nCOPY seen /www/cgi-bin/\nRUN chmod +x /www/cgi-bin/seen\nEXPOSE 80\nCMD exec httpd -f -h /www\n',
      seen: `#!/bin/sh\n${script}\n`,
    });
    await apps.create(id, 'echo', context);
    await apps.setSettings(id, 'echo', { isPrivate: true }, context);
    await allow('echo', 'caller');
    await deploy(cluster, 'echo', withOneProcess(echo));
    const headers = ['For: 198.51.100.7', 'Proto: https', 'Host: shop.example.com'].map(
      (each) => `--header 'X-Forwarded-${each}'`,
    );
    const seen = await inCallers(`wget -T 10 -qO- ${headers.join(' ')} http://echo.internal/cgi-bin/seen`);
    assert.deepEqual(seen, Array(3).fill('198.51.100.7 https shop.example.com'));
  });

  await t.test('is known to a new process at once, also while the agent of its node is stopped', async () => {
    const eager = folderOf({
      Dockerfile: `FROM busybox\nEXPOSE 80
CMD mkdir /page && wget -T 10 -qO /page/index.html http://inner.internal && exec httpd -f -h /page\n`,
    });
    await apps.create(id, 'eager', context);
    await allow('inner', 'eager');
    assert.equal(await visit((await deploy(cluster, 'eager', eager)).address), '200 secret');
    const asked = await onAll(`kill -STOP $(systemctl show --value -p MainPID deis-agent)
      for id in $(docker ps -q --filter label=deis.app=eager); do docker exec $id wget -T 10 -qO- http://inner.internal; echo; done
      kill -CONT $(systemctl show --value -p MainPID deis-agent)`);
    assert.deepEqual(asked, ['secret', 'secret', 'secret']);
  });

  await t.test('answers no visitor, and no internal name does', async () => {
    for (const host of ['inner.localhost', 'inner.example.com', 'inner.internal', 'caller.internal', 'inner'])
      assert.equal(await fromOutside(host), UNKNOWN, host);
    await assert.rejects(apps.addDomain(id, 'caller', 'inner.internal', context), /never answer from outside/);
    await assert.rejects(apps.addDomain(id, 'inner', 'more.example.com', context), /inner is private/);
    await assert.rejects(operator.drills.preview(id, { app: 'inner' }, context), /inner has no address of its own/);
  });

  await t.test('is behind a password if nginx passes requests on to it, as in the manual', async () => {
    const proxy = folderOf({
      Dockerfile: `FROM nginx:stable-alpine-slim\nCOPY nginx.conf users /etc/nginx/\nEXPOSE 80\nCMD ["nginx", "-g", "daemon off;"]\n`,
      users: 'guest:{PLAIN}sesame\n',
      'nginx.conf': `user nginx; events {} http { server { listen 80; auth_basic staging; auth_basic_user_file users;
        location / { proxy_pass http://inner.internal; } } }`,
    });
    await apps.create(id, 'gate', context);
    await allow('inner', 'gate');
    const { address: gate } = await deploy(cluster, 'gate', withOneProcess(proxy));
    assert.match(await visit(gate), /^401 /);
    assert.equal(await visit(gate.replace('//', '//guest:sesame@')), '200 secret');
  });

  await t.test("opens in its owner's browser through SSH", async (each) => {
    const closed = new AbortController();
    each.after(() => closed.abort());
    assert.equal(await apps.addresses.isPrivate(id, 'inner', context.signal), true);
    const port = await listenOnLoopback(0, closed.signal, (client) =>
      apps.addresses.tunnelToRouter(id, client, closed.signal),
    );
    assert.equal(await visit(`http://inner.localhost:${port}`), '200 secret');
  });

  await t.test('keeps working when a firewall is reloaded', async (each) => {
    // Nodes on this computer resolve names through rules that their Docker has made.
    await onAll('iptables-save -t nat > /run/nat.rules');
    each.after(() => onAll('iptables-restore --wait < /run/nat.rules'));
    await onAll('iptables -t nat -F; iptables -t mangle -F');
    await eventually(async () =>
      assert.deepEqual(await inCallers('wget -T 2 -qO- http://inner.internal'), ['secret', 'secret', 'secret']),
    );
  });

  await t.test('gets its domains back when it is made public, and loses them again', async () => {
    await apps.setSettings(id, 'inner', { isPrivate: false }, context);
    assert.equal(await fromOutside('inner.example.com'), '200 secret');
    assert.deepEqual(await inCallers('wget -T 10 -qO- http://inner.internal'), ['secret', 'secret', 'secret']);
    await apps.setSettings(id, 'inner', { isPrivate: true }, context);
    assert.equal(await fromOutside('inner.example.com'), UNKNOWN);
  });
});
