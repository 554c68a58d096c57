import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { Agent } from 'node:http';
import { connect } from 'node:net';
import { describe, it, type TestContext } from 'node:test';
import { CALLERS_FOLDER } from '../../../src/agent/docker/containers';
import { ALL_ENTERED } from '../../../src/agent/router/callers';
import { LATE_SOCKETS } from '../../../src/agent/router/keepAlive';
import type { Routing } from '../../../src/agent/router/routes';
import { INTERNAL_ROUTER } from '../../../src/protocol/router';
import { INTERNET } from '../rig/stage';
import { repeatedly, routeOf, startProcesses, startRouter } from './lab';

/** The test is the container. Each app answers with the visitor's address. */
async function startApps(t: TestContext) {
  const lab = await startRouter(t);
  /** The lab has no firewall that redirects a call. So it uses the router's socket for late requests, which is told both addresses. */
  function connections(keepAlive = false): Agent {
    const agent = new Agent({ keepAlive });
    agent.createConnection = () => {
      const socket = connect(lab.root + LATE_SOCKETS.http);
      socket.write(`PROXY TCP4 ${INTERNET} ${INTERNAL_ROUTER.forApps} 40000 80\r\n`);
      return socket;
    };
    t.after(() => agent.destroy());
    return agent;
  }
  const processes = await startProcesses(t, 1, ({ headers }, reply) => reply.end(headers['x-forwarded-for']));
  const routes = [routeOf('api', processes, { internalName: 'short' }), routeOf('shop', processes)];
  mkdirSync(lab.root + CALLERS_FOLDER);
  writeFileSync(lab.root + ALL_ENTERED, '');
  const entry = `${lab.root}${CALLERS_FOLDER}/${INTERNET}`;
  return {
    ...lab,
    requests: processes[0]?.requests,
    become: (alias: string) => writeFileSync(entry, `${alias}\n`),
    allow: (callers: string[], more: Partial<Routing> = {}) =>
      lab.serve(routes, { calls: [{ target: 'api', site: 'a', callers }], ...more }),
    call: (url = 'api.internal', agent = connections()) => lab.visit(url, { agent }),
    connections,
  };
}

describe('A call to an internal name', { timeout: 120_000 }, () => {
  it('is refused with its cause unless the caller is allowed, and is then reported', async (t) => {
    const apps = await startApps(t);
    await apps.allow(['shop']);
    for (const [alias, cause] of [
      ['app sho', /^The call to \S+ was refused. sho belongs to another site.*Allowed callers/],
      ['old shop-2', /shop-2 belongs to another site/],
      ['app owner', /owner belongs to another site/],
      ['build ', /A build can call no internal address/],
      ['app ', /does not know/],
      ['', /does not know/],
    ] as const) {
      apps.become(alias);
      for (const url of ['api.internal', 'short/health-check', 'api.localhost/deis-hold/a/b']) {
        const { status, text } = await apps.call(url);
        assert.equal(status, 403, `${alias} ${url}`);
        assert.match(text, cause);
      }
    }
    assert.deepEqual(apps.requests, []);
    for (const alias of ['app shop', 'old shop', 'owner ']) {
      apps.become(alias);
      assert.equal((await apps.call()).status, 200, alias);
    }

    await apps.allow(['shop'], { trustedProxies: ['10.0.0.1'] });
    await apps.router.readRefusals();
    const { refusedCalls } = apps.router;
    assert.deepEqual(refusedCalls.map(({ caller, target }) => `${caller} ${target}`).sort(), [
      'owner api',
      'sho api',
      'shop-2 api',
    ]);
    assert.ok(refusedCalls.every(({ at }) => Math.abs(Date.now() - at) < 60_000));
  });

  it('passes from an unknown container only until the node has entered the running ones', async (t) => {
    const apps = await startApps(t);
    await apps.allow([]);
    assert.equal((await apps.call()).status, 403);
    rmSync(apps.root + ALL_ENTERED);
    assert.equal((await apps.call()).status, 200);
    apps.become('app shop');
    assert.equal((await apps.call()).status, 403);
  });

  it('works through reloads, and loses its right on an open connection without one', async (t) => {
    const apps = await startApps(t);
    await apps.allow(['shop']);
    apps.become('app shop');
    const agent = apps.connections(true);
    const once = apps.connections();
    let isDone = false;
    const calls = repeatedly(4, async (index) => {
      while (!isDone) assert.equal((await apps.call(undefined, index % 2 === 0 ? agent : once)).status, 200);
    });
    for (const last of [1, 2, 3, 4, 5]) await apps.allow(['shop'], { trustedProxies: [`10.0.0.${last}`] });
    isDone = true;
    await calls;

    await apps.allow(['shop']);
    await repeatedly(2, () => apps.call(undefined, agent));
    const worker = apps.worker();
    await apps.allow([]);
    assert.equal((await apps.call(undefined, agent)).status, 403);
    assert.equal(apps.worker(), worker);
  });

  it("leaves a public name open to an app, which is no trusted proxy as the owner's container is", async (t) => {
    const apps = await startApps(t);
    await apps.allow([], { trustedProxies: [`${INTERNET}/24`], bridge: `${INTERNET}/32` });
    const seen = async () => (await apps.visit('api.test', { headers: { 'x-forwarded-for': '198.51.100.7' } })).text;
    for (const alias of ['app shop', 'build ', '']) {
      apps.become(alias);
      assert.equal(await seen(), INTERNET);
    }
    apps.become('owner ');
    assert.equal(await seen(), '198.51.100.7');
  });
});
