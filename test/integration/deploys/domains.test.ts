/** Wildcards, the owner's certificates and the primary domain, from the terminal, the window and programs. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { checkCertificates } from '../../../src/agent/alerts/certificateChecks';
import { parseContents } from '../../../src/agent/backups/contents';
import { describeCluster } from '../../../src/agent/backups/saveApps';
import { CLUSTER_NAME } from '../../../src/agent/cluster/clusterRecord';
import { createRecord } from '../../../src/agent/cluster/recordStore';
import { readState } from '../../../src/agent/cluster/state';
import { restoreInstalled } from '../../../src/agent/https/installedCalls';
import { OwnCertificates } from '../../../src/agent/https/ownCertificates';
import { idOf, storeAccount, storePem, updateCertificate } from '../../../src/agent/https/store';
import { DAY } from '../../../src/core/model/measures';
import { appSettings } from '../../../src/ui/apps/appSettings';
import type { Command } from '../../../src/ui/calls/services';
import { describeHttps } from '../../../src/ui/https/appHttps';
import { describeCertificate } from '../../../src/ui/https/describeCertificate';
import { addDomain, removeDomain } from '../../../src/ui/router/domains';
import { domainsRow } from '../../../src/ui/router/domainsRow';
import { Target } from '../../../src/ui/target';
import { makeAuthority } from '../../certificates';
import { answering, CLUSTER, Computer, CONTEXT, textOf } from './computer';
import { DOMAIN, MemoryCluster } from './memoryCluster';
import { openTerminal } from './terminal';

/** The app has no release yet. */
async function shop(t: TestContext) {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, { Dockerfile: 'FROM base\nEXPOSE 80\nCMD ["serve"]\n' });
  await cluster.onAgent(() => createRecord(CLUSTER_NAME, { kind: 'cluster', secret: 'secret', domain: DOMAIN }));
  await computer.core.apps.create(CLUSTER, 'shop', CONTEXT);
  const terminal = await openTerminal(cluster);
  const authority = makeAuthority();
  terminal.node.files.set('/etc/ssl/certs/ca-certificates.crt', authority.root.certificate);
  await terminal.stdoutOf('domains:add *.shop.test');
  const state = () => cluster.onAgent(() => readState());
  const installed = async () => (await state()).installed?.map(({ names }) => names.join());
  return { cluster, computer, ...terminal, ...authority, state, installed };
}

describe('A wildcard', () => {
  it('is listed, but is no address, no primary domain and no host for the health check', async (t) => {
    const { cluster, computer, stdoutOf } = await shop(t);
    await computer.deployAsApiCaller('shop');
    assert.match(await stdoutOf('apps'), /ADDRESS +NOTES\n.*http:\/\/shop\.example\.test +\*\.shop\.test/);
    assert.match(await stdoutOf('info'), /^Address: http:\/\/shop\.example\.test\nWildcards: \*\.shop\.test$/m);
    assert.equal(cluster.record('shop').checkHost, `shop.${DOMAIN}`);
    await assert.rejects(computer.call(appSettings, { app: 'shop', primaryDomain: '*.shop.test' }), /not a wildcard/);
  });

  it('is said to need an own certificate, except on this computer, which refuses one at once', async (t) => {
    const { computer } = await shop(t);
    const row = new Target(CLUSTER, undefined, undefined, { name: 'shop' });
    const run = async (command: Command, answer: string) => textOf(await computer.run(command, row, answering(answer)));
    const certificate = { domain: '*.a.test', state: 'impossible', hasSharedQuota: false } as const;
    const describeAt = (domain: string) => describeCertificate({ provider: 'local', domain }, certificate).short;
    assert.match(await run(addDomain, '*.a.test'), /needs a certificate of your own/);
    assert.deepEqual([DOMAIN, 'localhost'].map(describeAt), ['no certificate: add your own', 'no certificate']);

    const local = { ...computer.core.snapshot(), domain: 'localhost' };
    const here =
      (command: Command): Command =>
      (services, call) => {
        Object.assign(services.operator, { find: () => local });
        return command(services, call);
      };
    assert.match(await run(here(addDomain), '*.b.test'), /points to the routers\.$/);
    assert.match(await run(here(appSettings), 'Own certificate'), /can't serve another one/);
  });

  it("can't cover the cluster's own names, or belong to two apps", async (t) => {
    const { computer, refusalOf } = await shop(t);
    assert.match(await refusalOf(`domains:add *.${DOMAIN}`), /would cover the addresses of the cluster's apps/);
    for (const domain of ['*.localhost', '*.internal', '*', '*.*.shop.test', 'a*.shop.test'])
      assert.match(await refusalOf(`domains:add ${domain}`), /one star before a domain/);
    await computer.core.apps.create(CLUSTER, 'blog', CONTEXT);
    assert.match(await refusalOf('domains:add -a blog *.shop.test'), /belongs to the app shop/);
  });

  it('and a certificate are refused while a node has an old agent', async (t) => {
    const { nodes, refusalOf, bundleFor } = await shop(t);
    nodes.nodes[2].report = { agentVersion: 9 };
    await nodes.pass(20);
    assert.match(await refusalOf('domains:add *.other.test'), /needs a newer agent on node-3/);
    assert.match(await refusalOf('certs:add', bundleFor(['*.shop.test'])), /needs a newer agent on node-3/);
  });
});

describe('A domain', () => {
  it('may have accented letters', async (t) => {
    const { computer, stdoutOf, refusalOf, state } = await shop(t);
    assert.equal(await stdoutOf('domains:add Bäckerei.example'), 'Added xn--bckerei-5wa.example to shop.\n');
    await computer.call(addDomain, { app: 'shop', domain: '*.straße.example' });
    await computer.call(removeDomain, { app: 'shop', domain: 'https://bäckerei.example/' });
    assert.deepEqual((await state()).domains.map(({ domain }) => domain).sort(), [
      '*.shop.test',
      '*.xn--strae-oqa.example',
    ]);
    assert.match(await refusalOf('domains:add bäckerei.example/menu'), /not allowed/);
  });

  it('that will only redirect says so, and the primary domain is listed first', async (t) => {
    const { computer, deis, stdoutOf } = await shop(t);
    await computer.deployAsApiCaller('shop');
    for (const domain of ['a.test', 'z.test']) await stdoutOf(`domains:add ${domain}`);
    await computer.call(appSettings, { app: 'shop', primaryDomain: 'z.test' });
    const redirects = /b\.test will only redirect to the primary domain z\.test/;
    assert.match((await deis('domains:add b.test')).stderr, redirects);
    assert.match(JSON.stringify(await computer.call(addDomain, { app: 'shop', domain: 'b.test' })), redirects);
    assert.doesNotMatch((await deis('domains:add *.z.test')).stderr, /redirect/);
    assert.match(await stdoutOf('apps'), / http:\/\/z\.test /);
    assert.equal((await computer.core.apps.readDetails(CLUSTER, 'shop', CONTEXT.signal)).domains[0], 'z.test');
  });
});

describe("The owner's certificate", () => {
  it("needs one of the app's names, and its key is in no record, log or answer", async (t) => {
    const { node, deis, refusalOf, stdoutOf, issue, issuer, bundleFor, state } = await shop(t);
    assert.match(await refusalOf('certs:add', bundleFor(['a.shop.test'])), /is for a\.shop\.test, but shop has/);
    assert.match(await refusalOf('certs:add', 'a'.repeat(40_000)), /at most 32000 bytes/);
    const { certificate, key } = issue(['*.shop.test']);
    const added = await deis('certs:add', certificate + issuer.certificate + key);
    assert.match(added.stdout, /^Installed the certificate for \*\.shop\.test\. It expires on 2027-04-01/);
    assert.doesNotMatch(added.stderr, /Warning/);
    const info = await stdoutOf('info');
    assert.match(info, /\*\.shop\.test +your own, until 2027-04-01/);
    const seen = JSON.stringify([added, info, await state(), node.log, node.keptLines, node.commands]);
    assert.ok(!seen.includes(key.split('\n')[2] ?? ''));
  });

  it('goes when it is replaced, removed, or left without a domain or an app', async (t) => {
    const { computer, deis, stdoutOf, bundleFor, installed } = await shop(t);
    await stdoutOf('domains:add a.test');
    await stdoutOf('certs:add', bundleFor(['*.shop.test']));
    await computer.call(appSettings, { app: 'shop', certificate: bundleFor(['a.test', '*.shop.test']) });
    assert.deepEqual(await installed(), ['a.test,*.shop.test']);
    await stdoutOf('certs:add', bundleFor(['a.test']));
    await stdoutOf('domains:remove *.shop.test');
    assert.deepEqual(await installed(), ['a.test']);
    const row = new Target(CLUSTER, undefined, undefined, { name: 'shop' });
    const shown = await computer.run(appSettings, row, answering('Own certificate', 'Remove that', 'Remove'));
    assert.match(textOf(shown), /Removed your certificate for a\.test.*only HTTP/);
    assert.match((await deis('certs:remove')).stdout, /has no certificate of your own/);
    await stdoutOf('certs:add', bundleFor(['a.test']));
    await computer.core.apps.destroy(CLUSTER, 'shop', CONTEXT);
    assert.deepEqual(await installed(), []);
  });

  it("for an exact name outlasts the renewal of a wildcard's, which outlasts its removal", async (t) => {
    const { stdoutOf, bundleFor, installed } = await shop(t);
    await stdoutOf('domains:add www.shop.test');
    await stdoutOf('certs:add', bundleFor(['*.shop.test']));
    await stdoutOf('certs:add', bundleFor(['www.shop.test'], { days: [-1, 300] }));
    assert.match(await stdoutOf('certs:add', bundleFor(['*.shop.test'])), /earlier certificate for exactly www/);
    assert.deepEqual((await installed())?.sort(), ['*.shop.test', 'www.shop.test']);
    assert.match(await stdoutOf('info'), /www\.shop\.test +your own, until 2027-10-28/);
    await stdoutOf('certs:remove www.shop.test');
    assert.deepEqual(await installed(), ['*.shop.test']);
  });

  it("is shown in the app's row, and with the primary domain first in its Domains row", async (t) => {
    const { computer, stdoutOf, bundleFor } = await shop(t);
    for (const domain of ['a.test', 'z.test']) await stdoutOf(`domains:add ${domain}`);
    const certificate = bundleFor(['*.shop.test', 'z.test'], { days: [-1, 9] });
    await computer.call(appSettings, { app: 'shop', primaryDomain: 'z.test', certificate });
    const { apps } = computer.core;
    const [app = assert.fail()] = await apps.list(CLUSTER, CONTEXT.signal);
    const snapshot = computer.core.snapshot() as never;
    assert.deepEqual(describeHttps(snapshot, app), ['*.shop.test', 'own certificate expires soon']);
    const rows = domainsRow(snapshot, app, await apps.readDetails(CLUSTER, 'shop', CONTEXT.signal)).children();
    assert.deepEqual(
      rows.map(({ facts }) => `${facts.label}: ${facts.description}`),
      [
        'z.test: primary · your certificate · expires 2027-01-10',
        '*.shop.test: your certificate · expires 2027-01-10',
        'a.test: redirects · no certificate: the cluster is not public',
      ],
    );
  });

  it('gets one alert from 30 days before it expires', async (t) => {
    const { nodes, stdoutOf, bundleFor, state } = await shop(t);
    await stdoutOf('domains:add www.shop.test');
    await stdoutOf('certs:add', bundleFor(['*.shop.test'], { days: [-1, 30.002] }));
    const causes = async () => checkCertificates(await state()).flatMap(({ problem }) => problem?.cause ?? []);
    assert.deepEqual(await causes(), []);
    await nodes.pass(200);
    assert.match((await causes()).join('\n'), /^Your own certificate for .* expires on 2027-01-31[^\n]*$/);
    assert.match(await stdoutOf('info'), /Warnings:\n {2}Your certificate expires on 2027-01-31/);
  });

  it('is served while HTTPS is off, and an automatic one takes over before it expires', async (t) => {
    const { cluster, nodes, node, stdoutOf, bundleFor } = await shop(t);
    const host = `shop.${DOMAIN}`;
    const certificates = new OwnCertificates(node.agent.view, () => undefined);
    async function expiryAfter(seconds: number) {
      await nodes.pass(seconds);
      await cluster.onAgent(() => certificates.sync(() => []));
      const served = certificates.plan([host])?.certificates ?? [];
      return served.map(({ expiresAt }) => Math.round((expiresAt - Date.now()) / DAY));
    }
    await stdoutOf('certs:add', bundleFor([host], { days: [-1, 200 / 86_400] }));
    assert.deepEqual(await expiryAfter(5), [0]);
    const pem = bundleFor([host]);
    const issued = { id: idOf(pem), directory: 'ca', since: 0, renewAt: 4e12, expiresAt: 4e12 };
    await cluster.onAgent(async () => {
      await storeAccount({ kind: 'https', directory: 'ca', key: '', thumbprint: 'a', acceptedAt: 0, onSince: 0 });
      await storePem(pem);
      await updateCertificate(host, (old) => ({ ...old, issued }));
    });
    assert.deepEqual([await expiryAfter(5), await expiryAfter(140)], [[0], [90]]);
  });

  it('comes back from a backup, which an older agent refuses', async (t) => {
    const { cluster, stdoutOf, bundleFor, state, installed } = await shop(t);
    await stdoutOf('certs:add', bundleFor(['*.shop.test']));
    const json = JSON.stringify(await cluster.onAgent(async () => describeCluster(await readState())));
    const {
      format,
      apps: [saved = assert.fail()],
    } = parseContents(json);
    assert.deepEqual([format, saved.domains], [2, ['*.shop.test']]);
    const before = (await state()).installed;
    const restore = () => cluster.onAgent(() => restoreInstalled('shop', saved.certificates ?? []));
    await stdoutOf('domains:remove *.shop.test');
    assert.match((await restore()).join(), /is not restored/);
    assert.deepEqual(await installed(), []);
    await stdoutOf('domains:add *.shop.test');
    assert.deepEqual([await restore(), (await state()).installed], [[], before]);
  });
});
