import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { CertificateRecord, HttpsRecord } from '../../../src/agent/cluster/httpsRecords';
import { findsPlainProxy, reachProblem, withIpv6Advice, type Reach } from '../../../src/agent/https/reach';
import {
  describeCertificate,
  findEndangered,
  isForgettable,
  nextOrderAt,
  ordersDespiteCheck,
  renewalTime,
} from '../../../src/agent/https/schedule';
import { explainFailure } from '../../../src/agent/https/uacme';
import { directoryProblem, emailProblem } from '../../../src/protocol/https';

const MINUTE = 60_000;
const HOUR = 3_600_000;
const DAY = 86_400_000;
const directory = 'https://ca.test/dir';
const account: HttpsRecord = { kind: 'https', directory, key: '', thumbprint: 't', acceptedAt: 0, onSince: 0 };
const issued = { id: 'a', directory, since: 0, renewAt: 60 * DAY, expiresAt: 90 * DAY };

const failed = (domain: string, more: Partial<NonNullable<CertificateRecord['tries']>> = {}): CertificateRecord => ({
  kind: 'certificate',
  domain,
  tries: { count: 1, lastAt: 1, directory, error: 'No', ...more },
});

describe('The schedule of orders', () => {
  it('has at most five failures in any hour, also if the user asks again after each', () => {
    for (const acceptedAt of [0, Infinity]) {
      const times = [1];
      for (let count = 1; count < 30; count++)
        times.push(nextOrderAt(failed('a.test', { count, lastAt: times.at(-1) ?? 0 }), { ...account, acceptedAt }));
      for (const start of times) assert.ok(times.filter((time) => time >= start && time <= start + HOUR).length <= 5);
      assert.ok(times.every((time, index) => time - (times[index - 1] ?? 0) <= 6 * HOUR));
    }
  });

  it("keeps the authority's Retry-After, also for a domain that is removed and added again", () => {
    const record = failed('a.test', { notBefore: 2 * DAY });
    assert.equal(nextOrderAt(record, { ...account, acceptedAt: 2 }), 2 * DAY);
    assert.deepEqual([isForgettable(record, DAY), isForgettable(record, 3 * DAY)], [false, true]);
  });

  it('tries a name with a shared quota again, as soon as the authority allows it', () => {
    for (const name of ['a.1-2-3-4.sslip.io', 'a.1.2.3.4.nip.io']) {
      // An agent of version 0.9.0 has stored `isRefused`, and given up.
      assert.equal(nextOrderAt(failed(name, { isRefused: true, notBefore: 2_000 }), account), 2_000);
      assert.equal(nextOrderAt(failed(name, { isRefused: true, count: 9 }), account), 1 + 6 * HOUR);
      assert.equal(nextOrderAt(failed(name, { notBefore: DAY }), account), DAY);
    }
  });

  it('obeys a short Retry-After while a deploy waits, and slows down if the refusals go on', () => {
    const putOff = (count: number) => failed('a.test', { count, putOff: count, notBefore: 2_001 });
    const waits = [1, 10, 11, 12, 99].map((count) => nextOrderAt(putOff(count), account) - 1);
    assert.deepEqual(waits, [2_000, 2_000, MINUTE, 5 * MINUTE, 15 * MINUTE]);
    assert.equal(nextOrderAt(failed('a.test', { count: 9, putOff: 8 }), account), 1 + MINUTE);
    const stateAfter = (count: number) =>
      describeCertificate({ apps: [], domains: [], https: account, certificates: [putOff(count)] }, 'a.test', 1).state;
    assert.deepEqual([stateAfter(1), stateAfter(11)], ['ordering', 'failed']);
  });

  it('renews by the lifetime, and at once for another authority', () => {
    assert.deepEqual(
      [renewalTime(0, 90 * DAY), renewalTime(0, 45 * DAY), renewalTime(0, 90_000)],
      [60 * DAY, 30 * DAY, 45_000],
    );
    const record: CertificateRecord = { kind: 'certificate', domain: 'a.test', issued };
    assert.equal(nextOrderAt(record, account), 60 * DAY);
    assert.equal(nextOrderAt({ ...failed('a.test'), issued }, { ...account, directory: 'https://other.test' }), 0);
  });

  it("orders a renewal once a day although the nodes' check fails, but no first certificate", () => {
    const orders = (record: CertificateRecord) =>
      [HOUR, 2 * DAY].map((now) => ordersDespiteCheck(record, account, now));
    assert.deepEqual(orders({ kind: 'certificate', domain: 'a.test', issued }), [true, true]);
    assert.deepEqual(orders({ ...failed('a.test'), issued }), [false, true]);
    assert.deepEqual(orders(failed('a.test')), [false, false]);
  });

  it('knows which change of the authority may lose a trusted certificate, also while HTTPS is off', () => {
    const real = 'https://acme-v02.api.letsencrypt.org/directory';
    const staging = 'https://acme-staging-v02.api.letsencrypt.org/directory';
    const lost = (from: string, to: string, now = DAY): number => {
      const certificates = [{ ...failed('a.test'), issued: { ...issued, directory: from } }, failed('b.test')];
      return findEndangered({ apps: [], domains: [], certificates }, to, now).length;
    };
    assert.deepEqual([lost(real, staging), lost(real, directory), lost(directory, staging)], [1, 1, 1]);
    assert.deepEqual([lost(directory, directory), lost(staging, directory), lost(directory, real)], [0, 0, 0]);
    assert.equal(lost(real, staging, 91 * DAY), 0);
  });

  it('shows a failed renewal with the expiry, and no expired certificate', () => {
    const state = { apps: [], domains: [], https: account, certificates: [{ ...failed('a.test'), issued }] };
    const at = (now: number) => describeCertificate(state, 'a.test', now);
    assert.deepEqual([at(DAY).state, at(DAY).expiresAt, at(91 * DAY).expiresAt], ['failed', 90 * DAY, undefined]);
  });
});

describe('Whether a domain leads to the cluster', () => {
  const here = { address: '203.0.113.10', answer: 'cluster' } as const;
  const problemOf = (others: Reach, deadNodes = 0, isRenewal = false): string =>
    reachProblem('a.test', [here, ...others], { deadNodes, isRenewal }) ?? 'order';
  const silent = { address: '203.0.113.11', answer: 'silent' } as const;

  it('a first order waits until every address does, but for those of dead nodes', () => {
    assert.equal(problemOf([]), 'order');
    assert.equal(problemOf([silent], 1), 'order');
    assert.match(problemOf([silent]), /203\.0\.113\.11, which does not answer/);
    assert.match(problemOf([{ ...silent, answer: 'stranger' }], 1), /another server answers/);
    assert.match(problemOf([{ address: '2001:db8::1', answer: 'stranger' }], 1), /AAAA/);
  });

  it('an IPv6 address that the node cannot reach is blamed only if it is the only one, or after a refusal', () => {
    const ipv6 = { ...silent, address: '2001:db8::1' };
    assert.equal(problemOf([ipv6]), 'order');
    const facts = { deadNodes: 1, isRenewal: false };
    assert.match(reachProblem('a.test', [ipv6], facts) ?? '', /AAAA/);
    assert.match(reachProblem('a.test', [ipv6, silent], facts) ?? '', /203\.0\.113\.11/);
    assert.match(withIpv6Advice('No', [here, ipv6]), /^No\. Delete the AAAA record 2001:db8::1/);
  });

  it('a proxy that redirects and asks over HTTP is remembered until the name answers without a redirect', () => {
    const finds = (more: Partial<CertificateRecord>, ...reach: Reach) =>
      findsPlainProxy({ ...failed('a.test'), ...more }, reach, DAY);
    const proxy = { ...here, redirectsToHttps: true };
    const known = { issued, hasPlainProxy: true };
    assert.deepEqual([finds({}, proxy), finds(known, proxy), finds(known, silent)], [true, true, true]);
    assert.deepEqual(
      [finds(known, here), finds({ issued }, proxy), finds({ needsPlaceholder: true }, proxy)],
      [false, false, false],
    );
  });

  it('a renewal needs one address', () => {
    assert.equal(problemOf([silent], 0, true), 'order');
    for (const reach of [[], [silent]]) assert.ok(reachProblem('a.test', reach, { deadNodes: 2, isRenewal: true }));
  });
});

describe("uacme's failures", () => {
  const output = (header: string, type: string): string => `uacme: acme_post: HTTP headers:
Retry-After: 3
uacme: acme_post: HTTP headers:
HTTP/2 429
${header}
uacme: failed to create new order at https://ca.test/order
uacme: the server reported the following error:
{
    "type": "urn:ietf:params:acme:error:${type}",
    "detail": "too many \\"a.test\\"\\n",
    "status": 429
}`;

  it("give the authority's words and its Retry-After", () => {
    const { message, isRefused, notBefore } = explainFailure(output('retry-after: 7200', 'rateLimited'), 5);
    assert.deepEqual([isRefused, notBefore], [true, 5 + 2 * HOUR]);
    assert.equal(message, 'The certificate authority says: too many "a.test"  (rateLimited)');
    assert.equal(explainFailure(output('Retry-After: Fri, 02 Jan 1970 00:00:00 GMT', 'rateLimited'), 0).notBefore, DAY);
    assert.equal(explainFailure(output('', 'rateLimited'), 0).notBefore, HOUR);
    assert.equal(explainFailure(output('', 'caa'), 0).notBefore, undefined);
    const polled = output('Retry-After: 3', 'unauthorized').replace('HTTP/2 429', 'HTTP/2 200');
    assert.equal(explainFailure(polled, 0).notBefore, undefined);
  });

  it('are no refusal if the authority is down', () => {
    assert.equal(explainFailure(output('', 'serverInternal'), 0).isRefused, false);
    const { message, isRefused } = explainFailure('uacme: curl_get: GET https://ca.test failed: Timeout\nuacme: x', 0);
    assert.deepEqual([message, isRefused], ['No usable answer from the certificate authority: Timeout', false]);
  });
});

describe('What the user gives for HTTPS', () => {
  it('never becomes an option or JSON of uacme', () => {
    assert.deepEqual([emailProblem("o'neil+ca@example.com"), directoryProblem(directory)], [undefined, undefined]);
    for (const email of ['-y@a.test', 'a"@a.test', 'a@a.test,b@a.test', 'a@b', ''])
      assert.ok(emailProblem(email), email);
    for (const url of ['http://ca.test', '-s', 'https://a:b@ca.test', 'https://ca.test/ x', 'https://'])
      assert.ok(directoryProblem(url), url);
  });
});
