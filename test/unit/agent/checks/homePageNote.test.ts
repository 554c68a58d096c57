import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { judgeRedirect } from '../../../../src/agent/apps/redirects';
import type { Routing } from '../../../../src/agent/router/routes';
import { describeHomePage } from '../../../../src/core/deploy/release/deployNotes';
import { DEFAULT_SETTINGS } from '../../../../src/core/model/apps/appSettings';

const routes = ['shop', 'blog'].map((app) => ({
  app,
  hosts: [`${app}.test`],
  servers: [],
  spares: [],
  settings: DEFAULT_SETTINGS,
}));
const noteFor = (location: string, more: Partial<Routing> = {}): string =>
  describeHomePage(
    judgeRedirect({ domain: 'test', routes, ...more }, new URL('http://shop.test'), new URL(location)),
  ) ?? '';

const withCertificate = (host: string): Partial<Routing> => ({
  tls: { thumbprint: '', certificates: [{ host, id: '', file: '', redirectFrom: 0, expiresAt: Infinity }] },
});

describe('The end of a deploy', () => {
  it('names a first page that is 404', () => assert.match(describeHomePage({ status: 404 }) ?? '', /is 404/));

  it('names an address that the cluster does not serve, without its path', () => {
    assert.match(noteFor('https://old.example/in?token=1'), /leads to https:\/\/old\.example, which/);
    assert.match(noteFor('http://shop.test:8080/in'), /leads to http:\/\/shop\.test:8080, which/);
  });

  it('offers HTTPS, unless the cluster or a proxy has it', () => {
    assert.match(noteFor('https://shop.test'), /Run Enable HTTPS/);
    assert.equal(noteFor('https://shop.test', withCertificate('shop.test')), '');
    assert.equal(noteFor('https://shop.test', { trustedProxies: ['10.0.0.0/8'] }), '');
  });

  it('names a missing certificate if HTTPS is on, unless a proxy may have its own', () => {
    const other = withCertificate('blog.test');
    assert.match(noteFor('https://shop.test', other), /leads to HTTPS.* no certificate yet/);
    assert.doesNotMatch(noteFor('https://shop.test', other), /Enable HTTPS/);
    assert.equal(noteFor('https://shop.test', { ...other, trustedProxies: ['10.0.0.0/8'] }), '');
  });

  it("offers HTTPS if it is off, although another app has its owner's certificate", () => {
    const tls = { certificates: withCertificate('blog.test').tls?.certificates ?? [] };
    assert.match(noteFor('https://shop.test', { tls }), /Run Enable HTTPS/);
    assert.equal(noteFor('https://blog.test', { tls }), '');
  });

  it('says nothing of another app, or of an outside login', () => {
    for (const location of [
      'http://blog.test',
      'https://id.example/?client_id=1',
      'https://id.example/?back=http%3A%2F%2Fshop.test',
    ])
      assert.equal(noteFor(location), '');
  });
});
