import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseDomain } from '../../../../src/core/model/apps/domain';

describe('Domain of the platform', () => {
  it('A domain may have labels of digits only and two dashes in a row', () => {
    for (const domain of [
      'example.com',
      '104-131-93-162.sslip.io',
      '10.21.12.2.xip.io',
      '163.com',
      'xn--mller-kva.de',
      'local3.deisapp.com',
      'x',
    ]) {
      assert.deepEqual(parseDomain(domain), { domain });
    }
  });

  it('The domain is extracted from a URL, a wildcard and a name with a final dot', () => {
    for (const given of [
      'https://Example.COM/',
      'http://example.com',
      'example.com.',
      '*.example.com',
      '.example.com',
      ' "example.com"\n',
      'example\u200b.com',
    ]) {
      assert.deepEqual(parseDomain(given), { domain: 'example.com' }, given);
    }
  });

  it('An invalid domain is refused with its cause and a correction', () => {
    for (const [given, cause] of [
      ['', /needs a domain/],
      ['my apps.com', /space/],
      ['my_apps.com', /underscore/],
      ['example.com:8080', /no port.*":8080"/],
      ['https://example.com/apps', /no path.*"\/apps"/],
      ['example.com?a=b', /no path/],
      ['ann@example.com', /email address/],
      ['10.21.12.2', /IP address.*10-21-12-2\.sslip\.io/],
      ['http://[2001:db8::1]/', /IP address/],
      ['Müller.de', /xn--mller-kva\.de/],
      ['a..b', /two dots/],
      ['-a.com', /dash/],
      ['a-.com', /dash/],
      ['app.1', /ends in a number/],
      ['$domain', /"\$"/],
      [`${'a'.repeat(64)}.com`, /64 characters/],
      [`${'abc.'.repeat(60)}com`, /243 characters/],
    ] as const) {
      const parsed = parseDomain(given);
      assert.match('problem' in parsed ? parsed.problem : '', cause, given);
    }
  });
});
