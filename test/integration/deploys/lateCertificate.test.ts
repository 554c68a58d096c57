/** The leader's real issuer and a real deploy. The name's DNS, its check and uacme are made up. */
import assert from 'node:assert/strict';
import dns from 'node:dns/promises';
import http from 'node:http';
import { syncBuiltinESMExports } from 'node:module';
import { Readable } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import { removeAppRecord, updateApp } from '../../../src/agent/cluster/appRecord';
import { CLUSTER_NAME } from '../../../src/agent/cluster/clusterRecord';
import { createRecord } from '../../../src/agent/cluster/recordStore';
import { readState } from '../../../src/agent/cluster/state';
import { Issuer } from '../../../src/agent/https/issuer';
import { OwnCertificates } from '../../../src/agent/https/ownCertificates';
import { describeCertificate, recordOf } from '../../../src/agent/https/schedule';
import { storeAccount, updateCertificate } from '../../../src/agent/https/store';
import { RUN_FOLDER } from '../../../src/agent/system/files';
import { DAY } from '../../../src/agent/system/timing';
import { showDomains } from '../../../src/agent/terminal/domains';
import { makeAuthority } from '../../certificates';
import { CLUSTER, CONTEXT, textOf } from './computer';
import { CODE, fileOf, open } from './declaredSite';
import { DOMAIN } from './memoryCluster';

const NAME = `shop.${DOMAIN}`;
const directory = 'https://ca.test/dir';
const refusal = (seconds: number): string => `uacme: acme_post: HTTP headers:
HTTP/2 429
Retry-After: ${seconds}
uacme: the server reported the following error:
{
    "type": "urn:ietf:params:acme:error:rateLimited"
}`;

async function start(t: TestContext) {
  const { cluster, computer } = await open(t, { ...CODE, ...fileOf() });
  const [node] = cluster.nodes.nodes;
  const mocks = [
    t.mock.method(dns, 'lookup', async () => [{ address: '203.0.113.10' }]),
    t.mock.method(http, 'get', ({ path }: { path: string }, answer: (reply: unknown) => void) => {
      answer(Object.assign(Readable.from([`${path.split('/').at(-1)}.print`]), { statusCode: 200, headers: {} }));
      return { on: () => undefined };
    }),
  ];
  syncBuiltinESMExports();
  t.after(() => {
    for (const { mock } of mocks) mock.restore();
    syncBuiltinESMExports();
  });
  const { certificate, key } = makeAuthority().issue([NAME]);
  node.files.set(`${RUN_FOLDER}/acme-temporary/${NAME}/cert.pem`, certificate);
  node.files.set(`${RUN_FOLDER}/acme-temporary/private/${NAME}/key.pem`, key);
  await cluster.onAgent(async () => {
    await createRecord(CLUSTER_NAME, { kind: 'cluster', secret: 'secret', domain: DOMAIN });
    await storeAccount({ kind: 'https', directory, key: '', thumbprint: 'print', acceptedAt: 0, onSince: 0 });
  });
  const certificates = new OwnCertificates(node.agent.view, () => undefined);
  const issuer = new Issuer({ ...node.agent, certificates });

  /** Lets the leader work for some rounds, and tells whether the router then redirects. */
  async function redirects(rounds = 3): Promise<boolean> {
    for (let round = 0; round < rounds; round++) {
      await cluster.onAgent(async ({ view }) => {
        await view.refresh();
        await issuer.run();
        await certificates.sync(() => []);
      });
      await cluster.nodes.pass(2);
    }
    return certificates.plan([NAME])?.certificates.some(({ redirectFrom }) => redirectFrom < Date.now() + DAY) === true;
  }

  const createApp = () => computer.core.apps.create(CLUSTER, 'shop', CONTEXT);
  return {
    cluster,
    computer,
    node,
    redirects,
    createApp,
    /** The authority puts the order off for longer than a deploy waits. */
    async createRefused(): Promise<void> {
      await createApp();
      node.program = { output: refusal(40), code: 2 };
      await redirects(2);
      node.program = { output: '', code: 0 };
      await cluster.nodes.pass(40);
    },
    deploy: async () => assert.equal(textOf(await computer.deployAsApiCaller('shop'), 'error'), ''),
    described: async () => describeCertificate(await cluster.onAgent(() => readState()), NAME, Date.now()),
    orders: () => node.commands.filter((command) => command.endsWith(`issue ${NAME}`)).length,
  };
}

describe('A certificate', () => {
  it('is ordered again after a short Retry-After, while a deploy still waits', async (t) => {
    const { node, createApp, redirects, described, orders } = await start(t);
    await createApp();
    node.program = { output: refusal(2), code: 2 };
    await redirects(10);
    assert.ok(orders() >= 4, `${orders()} orders`);
    assert.equal((await described()).state, 'ordering');
  });

  it('that comes after the deploy brings its redirect when the filled-in variables have https://', async (t) => {
    const { computer, createRefused, deploy, redirects, described } = await start(t);
    await createRefused();
    await deploy();
    await computer.setConfig('shop-api', { OWN: `http://${NAME}` });
    assert.equal(await redirects(), false);
    const { certificates } = showDomains({ domains: [], certificates: [await described()] } as never);
    assert.match(certificates.join(), /automatic, until .* not redirected .* http:\/\/ in ORIGIN of shop-api\. /);

    await computer.setConfig('shop-api', { ORIGIN: `https://${NAME}` });
    assert.equal(await redirects(), true);
    await computer.setConfig('shop-api', { ORIGIN: `http://${NAME}` });
    assert.equal(await redirects(), true);
  });

  it('that is late for a new app brings its redirect only after the first deploy', async (t) => {
    const { createRefused, deploy, redirects, described } = await start(t);
    await createRefused();
    assert.deepEqual([await redirects(), (await described()).heldFor], [false, []]);
    await deploy();
    assert.equal(await redirects(), true);
  });

  it('keeps its redirect at a renewal, and brings it at once to a site with a password', async (t) => {
    const { cluster, createRefused, deploy, redirects, orders } = await start(t);
    await createRefused();
    await deploy();
    assert.equal(await redirects(), false);
    const password = { text: 'a'.repeat(20), open: [] };
    await cluster.onAgent(() => updateApp('shop', (app) => ({ ...app, modes: { password } })));
    assert.equal(await redirects(1), true);
    await cluster.onAgent(async () => {
      await updateApp('shop', (app) => ({ ...app, modes: {} }));
      await updateCertificate(NAME, (old) => ({ ...old, issued: old.issued && { ...old.issued, renewAt: 0 } }));
    });
    assert.deepEqual([await redirects(), orders()], [true, 3]);
  });

  it('outlives its app for a week, and serves a new one of that name', async (t) => {
    const { cluster, createApp, redirects, orders } = await start(t);
    async function isKeptAfter(days: number): Promise<boolean> {
      await cluster.onAgent(() => removeAppRecord('shop'));
      await redirects();
      await cluster.onAgent(() =>
        updateCertificate(NAME, (old) => ({ ...old, unusedSince: (old.unusedSince ?? 0) - days * DAY })),
      );
      await redirects();
      return recordOf(await cluster.onAgent(() => readState()), NAME).issued !== undefined;
    }
    await createApp();
    assert.equal(await redirects(), true);
    for (const days of [6, 6]) {
      assert.equal(await isKeptAfter(days), true);
      await createApp();
      assert.deepEqual([await redirects(), orders()], [true, 1]);
    }
    assert.equal(await isKeptAfter(7), false);
  });
});
