import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import type { TLSSocket } from 'node:tls';
import type { ServedCertificate } from '../../../src/agent/router/routes';
import { makeAuthority } from '../../certificates';
import { routeOf, startProcesses, startRouter } from './lab';

async function startShop(t: TestContext) {
  const router = await startRouter(t);
  const named = (name: string) => startProcesses(t, 1, (_, reply) => reply.end(name));
  const paths = [{ prefix: '/api', app: 'admin' }];
  const routes = [
    { ...routeOf('shop', await named('shop'), { primaryDomain: 'shop.test', paths }), wildcards: ['*.shop.test'] },
    { ...routeOf('admin', await named('admin')), hosts: ['admin.shop.test'] },
  ];
  async function answerOf(host: string, path = '/'): Promise<string> {
    const { status, headers, text } = await router.visit('shop.test', { path, headers: { host } });
    return `${status} ${status === 200 ? text : (headers.location ?? '')}`.trim();
  }
  return { router, routes, answerOf };
}

describe('A wildcard', { timeout: 120_000 }, () => {
  it('gets one level of subdomains, loses to an exact name, and is not redirected to the primary domain', async (t) => {
    const { router, routes, answerOf } = await startShop(t);
    await router.serve(routes);
    for (const [host, answer] of Object.entries({
      'ann.shop.test': '200 shop',
      'ANN.Shop.test.:80': '200 shop',
      'xn--bckerei-5wa.shop.test': '200 shop',
      'admin.shop.test': '200 admin',
      'www.shop.test': '308 http://shop.test/',
      'a.b.shop.test': '404',
      '.shop.test': '404',
      '*.shop.test': '404',
      'annshop.test': '404',
      'ann.shop.test.other.test': '404',
    }))
      assert.equal(await answerOf(host), answer, host);
    assert.equal(await answerOf('ann.shop.test', '/api/a'), '200 admin');
  });

  it('is behind the password and the maintenance of its app', async (t) => {
    const { router, routes, answerOf } = await startShop(t);
    const [shop = assert.fail(), admin = assert.fail()] = routes;
    const password = { text: 'right', open: [] };
    const maintenance = { since: 1, key: 'AB'.repeat(16) };
    for (const [gate, status] of [
      [{ password }, '401'],
      [{ maintenance }, '503'],
    ] as const) {
      await router.serve([{ ...shop, gate }, admin]);
      for (const path of ['/', '/api/a', '/health-check']) assert.equal(await answerOf('ann.shop.test', path), status);
      assert.equal(await answerOf('admin.shop.test'), '200 admin');
    }
  });

  it("serves its certificate, whose names may share a connection, but not for another app's name", async (t) => {
    const { router, routes, answerOf } = await startShop(t);
    const { bundleFor } = makeAuthority();
    function certify(id: string, hosts: string[], options = {}): ServedCertificate[] {
      const file = `/run/${id}.pem`;
      writeFileSync(router.root + file, bundleFor(hosts, options));
      return hosts.map((host) => ({ host, id, file, redirectFrom: 0, expiresAt: 4e12 }));
    }
    const certificates = [
      ...certify('own', ['*.shop.test', 'shop.test']),
      // HAProxy would prefer the wildcard's, whose key is for ECDSA.
      ...certify('exact', ['admin.shop.test'], { rsaBits: 2_048 }),
    ];
    await router.serve(routes, { tls: { certificates } });
    assert.equal(await answerOf('ann.shop.test', '/a?b=c'), '308 https://ann.shop.test/a?b=c');

    async function askOver(name: string, hosts: string[]) {
      const session = router.connectHttp2(name);
      await once(session, 'connect');
      const statuses = [];
      for (const host of hosts)
        statuses.push((await once(session.request({ ':authority': host }).resume(), 'response'))[0][':status']);
      return [(session.socket as TLSSocket).getPeerCertificate().subjectaltname, ...statuses];
    }
    const hosts = ['ann.shop.test', 'bob.shop.test', 'shop.test', 'admin.shop.test', 'a.b.shop.test'];
    for (const name of ['ann.shop.test', 'shop.test'])
      assert.deepEqual(await askOver(name, hosts), ['DNS:*.shop.test, DNS:shop.test', 200, 200, 200, 421, 421]);
    assert.deepEqual(await askOver('admin.shop.test', hosts), ['DNS:admin.shop.test', 421, 421, 421, 200, 421]);
    await assert.rejects(askOver('a.b.shop.test', []));
  });
});
