import assert from 'node:assert/strict';
import type { AppDetails } from '../../src/core/model/cluster/apps';
import type { Certificate } from '../../src/core/model/apps/https';
import { ClusterError } from '../../src/core/model/errors';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import { appCommands } from '../../src/ui/apps/commands';
import type { Services } from '../../src/ui/calls/services';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { readCall } from '../../src/ui/target';
import { describeHttps, updateVariablesRows } from '../../src/ui/https/appHttps';
import { domainsRow } from '../../src/ui/router/domainsRow';
import { DEIS } from '../software';
import { answerBoxes } from './window';

const TERMS = 'https://ca.test/terms.pdf';
const LETS_ENCRYPT = 'https://acme-v02.api.letsencrypt.org/directory';

const cluster: ClusterSnapshot = {
  id: 'deis-aaaaa',
  name: 'deis',
  provider: 'digitalocean',
  state: 'healthy',
  summary: '',
  domain: 'x.sslip.io',
  nodes: [],
  units: [],
  missingUnits: [],
  steps: [],
  cost: { hourly: 0, monthly: 0, sinceCreation: 0 },
  software: { ...DEIS, hasHttps: true },
  platform: { state: 'complete', missing: [], stopped: [] },
};

/** The first is the app's address. */
function detailsOf(...states: Omit<Certificate, 'domain' | 'hasSharedQuota'>[]): AppDetails {
  const certificates = states.map((state, n) => ({ ...state, domain: `${n}.test`, hasSharedQuota: n === 0 }));
  const domains = certificates.slice(1).map(({ domain }) => domain);
  return { processes: [], releases: [], withImage: [], configNames: [], domains, certificates };
}

describe('HTTPS in the window', () => {
  let enabled: unknown[];
  let boxes: ReturnType<typeof answerBoxes> | undefined;
  let hasCertificates: boolean;
  beforeEach(() => ([enabled, hasCertificates] = [[], false]));
  afterEach(() => boxes?.restore());

  async function run(id: string, argument?: unknown): Promise<unknown> {
    const https: Operator['apps']['https'] = {
      addCertificate: () => assert.fail(),
      removeCertificate: () => assert.fail(),
      findProblem: () => undefined,
      isOnInternet: () => true,
      findHttpVariables: () => Promise.resolve({}),
      readTerms: () => Promise.resolve(TERMS),
      enable: (_id, authority) =>
        hasCertificates && authority.replaceCertificates !== true
          ? Promise.reject(new ClusterError('It would replace that of shop.test.', { code: 'replacesCertificates' }))
          : Promise.resolve(void enabled.push(authority)),
      disable: () => Promise.resolve(),
    };
    const core = { apps: { https }, snapshots: () => [cluster], onDidChange: () => ({ dispose: () => undefined }) };
    const operator = new LazyOperator(
      () => Promise.resolve(core as unknown as Operator),
      () => Promise.resolve(true),
    );
    return await appCommands[id]?.({ operator } as unknown as Services, readCall(argument));
  }

  it('a user accepts the terms in a dialog that names them', async () => {
    boxes = answerBoxes('', undefined, ' ann@example.com ', 'Accept and Enable');
    await run('deis.https.enable');
    assert.deepEqual(enabled, []);
    await run('deis.https.enable');

    assert.deepEqual(enabled, [{ directory: LETS_ENCRYPT, email: 'ann@example.com' }]);
    assert.match(boxes.shown[1]?.text ?? '', /Let's Encrypt[^]*ca\.test\/terms\.pdf[^]*may come late/);
    assert.deepEqual(boxes.shown[1]?.buttons, ['Accept and Enable', 'Read Terms']);
  });

  it('a program accepts them with an argument', async () => {
    await assert.rejects(run('deis.https.enable', { cluster: cluster.id, confirmed: true }), /"acceptTerms": true/);
    await assert.rejects(run('deis.https.disable', { cluster: cluster.id }), /"confirmed": true/);
    const args = { cluster: cluster.id, acceptTerms: true, directoryUrl: 'https://ca.test/dir' };

    assert.deepEqual(await run('deis.https.enable', args), { termsUrl: TERMS });
    assert.deepEqual(enabled, [{ directory: 'https://ca.test/dir', email: undefined }]);
  });

  it('valid certificates are replaced only after a question that names them', async () => {
    hasCertificates = true;
    boxes = answerBoxes('', 'Accept and Enable', undefined, '', 'Accept and Enable', 'Replace Certificates');
    await run('deis.https.enable');
    assert.equal(enabled.length, 0);
    assert.match(boxes.shown[2]?.text ?? '', /shop\.test.*deis\.https\.directoryUrl/);

    await run('deis.https.enable');
    assert.equal(enabled.length, 1);
  });

  it('a program replaces them only with an argument for that', async () => {
    hasCertificates = true;
    const directoryUrl = 'https://acme-staging-v02.api.letsencrypt.org/directory';
    const args = { cluster: cluster.id, acceptTerms: true, confirmed: true, directoryUrl };
    await assert.rejects(run('deis.https.enable', args), /shop\.test.*browsers reject.*"replaceCertificates": true/);

    await run('deis.https.enable', { ...args, replaceCertificates: true });
    assert.equal(enabled.length, 1);
  });

  it("an app's row says that it has no HTTPS, and offers Update Variables once it has", () => {
    const { certificates = [] } = detailsOf({ state: 'failed', problem: 'No' }, { state: 'issued', expiresAt: 1 });
    const app = { id: 'shop', owner: '', structure: { web: 1 }, certificates };

    assert.deepEqual(describeHttps(cluster, { ...app, certificates: certificates.slice(0, 1) }), ['no HTTPS']);
    assert.deepEqual(describeHttps(cluster, app), [`no HTTPS at ${certificates[0]?.domain}`]);
    assert.deepEqual(describeHttps(cluster, { ...app, certificates: certificates.slice(1) }), []);
    assert.deepEqual(describeHttps({ ...cluster, provider: 'local' }, app), []);
    const [row] = updateVariablesRows(cluster, { ...app, plainValues: ['URL'] });
    assert.equal(row?.facts.command?.command, 'deis.app.updateValues');
  });

  it("a domain's row shows the expiry, or why there is no certificate", () => {
    const rowsOf = (details: AppDetails, shown = cluster): string[] =>
      domainsRow(shown, { id: 'shop' }, details)
        .children()
        .map(({ facts }) => `${facts.context ?? ''} ${facts.description ?? ''}`);
    const expiresAt = Date.UTC(2099, 2, 4);
    const nextTryAt = Date.now() + 45 * 60_000 + 25_000;
    const off = detailsOf({ state: 'off' }, { state: 'off' });
    const on = detailsOf(
      { state: 'givenUp', problem: 'No' },
      { state: 'issued', expiresAt },
      { state: 'unresolved', problem: 'No', expiresAt },
      { state: 'failed', problem: 'No', nextTryAt },
    );

    assert.deepEqual(rowsOf(on), [
      'appAddress.httpsFailed no certificate: tried once, refused',
      'appDomain.httpsOn HTTPS · expires 2099-03-04',
      'appDomain.httpsOn not renewed: does not point here · expires 2099-03-04',
      'appDomain.httpsFailed no certificate: order failed, next try in 45 min',
    ]);
    assert.equal(rowsOf(off)[0], 'appAddress.httpsOff no certificate: terms not accepted');
    assert.deepEqual(rowsOf(off, { ...cluster, provider: 'local' }), [
      'appDomain no certificate: the cluster is not public',
    ]);
  });
});
