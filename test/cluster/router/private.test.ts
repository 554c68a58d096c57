import assert from 'node:assert/strict';
import { after, it } from 'node:test';
import { listenOnLoopback } from '../../../src/adapters/net/listenOnLoopback';
import { eventually } from '../rig/eventually';
import { context, sharedCluster } from '../rig/window';
import { deploy, destroyApps, folderOf, siteOf, visit } from '../apps/apps';

const cluster = await sharedCluster();
const { id, operator } = cluster;
const { apps } = operator;
after(() => destroyApps(cluster, 'caller', 'inner', 'eager', 'echo'));

const UNKNOWN = '404 No app has this address.\n';
const nodes = (await cluster.look()).nodes.map(({ name }) => name);
const onAllNodes = async (script: string) =>
  (await Promise.all(nodes.map((node) => cluster.onNode(node, 'sh', '-c', script)))).join('\n').match(/.+/g) ?? [];
const inCallers = (command: string) =>
  onAllNodes(`for id in $(docker ps -q --filter label=deis.app=caller); do docker exec $id ${command}; echo; done`);

const { address } = await deploy(cluster, 'caller', siteOf('caller'));
const fromOutside = (host: string) => visit(address, host);

it('An app that is private from its first release', async (t) => {
  const processes = await onAllNodes('docker ps -q --filter label=deis.app=caller');
  await apps.create(id, 'inner', context);
  await apps.addDomain(id, 'inner', 'inner.example.com', context);
  await apps.setSettings(id, 'inner', { isPrivate: true, primaryDomain: 'inner.example.com' }, context);
  const deployed = await deploy(cluster, 'inner', siteOf('secret'));
  assert.deepEqual([deployed.address, deployed.isAnswering], ['http://inner.internal', true]);

  await t.test('answers the processes that ran before it existed, and commands', async () => {
    for (const url of ['http://inner.internal', 'http://inner.internal:3000/'])
      assert.deepEqual(await inCallers(`wget -T 10 -qO- ${url}`), ['secret', 'secret', 'secret']);
    assert.deepEqual(await onAllNodes('docker ps -q --filter label=deis.app=caller'), processes);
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
    await deploy(cluster, 'echo', echo);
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
    assert.equal(await visit((await deploy(cluster, 'eager', eager)).address), '200 secret');
    const asked = await onAllNodes(`sudo kill -STOP $(systemctl show --value -p MainPID deis-agent)
      for id in $(docker ps -q --filter label=deis.app=eager); do docker exec $id wget -T 10 -qO- http://inner.internal; echo; done
      sudo kill -CONT $(systemctl show --value -p MainPID deis-agent)`);
    assert.deepEqual(asked, ['secret', 'secret', 'secret']);
  });

  await t.test('answers no visitor, and no internal name does', async () => {
    for (const host of ['inner.localhost', 'inner.example.com', 'inner.internal', 'caller.internal', 'inner'])
      assert.equal(await fromOutside(host), UNKNOWN, host);
    await assert.rejects(apps.addDomain(id, 'caller', 'inner.internal', context), /never answer from outside/);
    await assert.rejects(apps.addDomain(id, 'inner', 'more.example.com', context), /inner is private/);
    await assert.rejects(operator.drills.preview(id, { app: 'inner' }, context), /inner is private/);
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

  await t.test('keeps working when a firewall is reloaded', async () => {
    await onAllNodes('sudo iptables -t nat -F; sudo iptables -t mangle -F');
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
