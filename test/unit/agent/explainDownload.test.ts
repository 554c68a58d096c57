import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { explainDownload, isImageDownload } from '../../../src/agent/deploy/explainDownload';

const AT_FROM = 'failed to solve: node:20: failed to resolve source metadata for docker.io/library/node:20: ';

describe('A failed download of an image', () => {
  for (const [words, cause, code = 'pullFailed'] of [
    ['tls: failed to verify certificate: x509: certificate signed by unknown authority', /not trust.*caFile/],
    ['x509: certificate has expired or is not yet valid', /clock/],
    ['dial tcp 192.0.2.1:443: i/o timeout', /timed out.*proxy/],
    ['failed to authorize: failed to fetch anonymous token: net/http: TLS handshake timeout', /timed out/],
    ['proxyconnect tcp: dial tcp 192.0.2.1:3128: connect: connection refused', /reach its proxy/],
    ['Proxy Authentication Required', /proxy refused/],
    ['dial tcp: lookup hub.example on 127.0.0.11:53: no such host', /can't resolve/],
    ['429 Too Many Requests', /rate limit/, 'loginRejected'],
  ] as const) {
    it(`is explained for "${words}"`, () => {
      assert.ok(isImageDownload(AT_FROM + words));
      const error = explainDownload(AT_FROM + words, 'local');
      assert.equal(error?.code, code);
      assert.match(error.message, cause);
      const onDroplet = explainDownload(words, 'droplet');
      assert.equal(onDroplet?.code, code);
      assert.doesNotMatch(onDroplet.message, /Repair/);
    });
  }

  it('is left to the Dockerfile for a wrong name or a failed step', () => {
    for (const words of ['timeout/x509:429: not found', 'pull access denied'])
      assert.equal(explainDownload(AT_FROM + words, 'local'), undefined);
    assert.ok(!isImageDownload('process "echo failed to do request: timed out" did not complete successfully'));
  });
});
