import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { evaluateDns, type DnsFacts } from '../../../../src/core/dns/checkDns';
import { renderHosts, renderRecords } from '../../../../src/core/dns/renderRecords';
import { checkDnsRecords } from '../../../../src/core/provision/dnsRecords/checkDnsRecords';

const ONE = '203.0.113.1';
const TWO = '203.0.113.2';
const ELSEWHERE = '192.0.2.9';
const WORKING: DnsFacts = {
  provider: 'digitalocean',
  domain: 'example.com',
  choice: { kind: 'own' },
  name: 'deis.example.com',
  main: [ONE, TWO],
  app: [ONE, TWO],
  apps: [{ name: 'shop.example.com', addresses: [TWO, ONE] }],
  servers: [
    { address: ONE, node: 'deis-1', answers: true },
    { address: TWO, node: 'deis-2', answers: true },
  ],
  nodes: [ONE, TWO],
  arePortsOpened: true,
};
const nothing = { main: [], app: [], servers: [], silentApi: 'the Deis controller' };
const hidden = { name: 'blog.example.com', addresses: [] };
const silent = { address: ONE, node: 'deis-1', answers: false };

describe('Check DNS', () => {
  it('names that point to two routers work', () => {
    const { state, message } = evaluateDns(WORKING);
    assert.deepEqual([state, message.includes('point to 2 routers, and all answer')], ['working', true]);
  });

  it('nothing is said of all apps if they are unknown', () => {
    const { message } = evaluateDns({ ...WORKING, apps: undefined });
    assert.match(message, /^deis\.example\.com and \*\.example\.com point to .* their own names were not checked\.$/);
  });

  it('a name that points elsewhere is corrected to the reserved IP only if the cluster moves that address', () => {
    const advice = (movesByItself: boolean): string =>
      evaluateDns({
        ...WORKING,
        servers: [{ address: ELSEWHERE, answers: false }],
        reservedIp: { address: '203.0.113.10', movesByItself },
      }).message;
    assert.match(advice(true), /Change its DNS records to 203\.0\.113\.10\.$/);
    assert.match(advice(false), /Change its DNS records to 203\.0\.113\.1, 203\.0\.113\.2\.$/);
  });

  it('each problem is explained in a sentence, with what to do', () => {
    const cases: readonly (readonly [Partial<DnsFacts>, 'limited' | 'failed', RegExp])[] = [
      [nothing, 'failed', /does not exist in DNS\. Run Copy DNS Records/],
      [{ ...nothing, choice: { kind: 'automatic' } }, 'failed', /sslip\.io is down.*Configure Platform/],
      [
        { ...nothing, choice: { kind: 'managed', zone: 'example.com' } },
        'failed',
        /name servers of example\.com at your registrar/,
      ],
      [
        { apps: [hidden] },
        'limited',
        /^blog\.example\.com has no address.*hides the wildcard\. Delete.*CNAME record to deis\./,
      ],
      [
        { apps: [{ ...hidden, hiddenBy: { type: 'TXT', name: hidden.name, data: 'x' } }] },
        'limited',
        /the TXT record of blog\.example\.com hides the wildcard.*the A records of deis\./,
      ],
      [
        { apps: [{ ...hidden, addresses: [ELSEWHERE] }] },
        'limited',
        /^blog\.example\.com points to 192\.0\.2\.9, unlike/,
      ],
      [
        { apps: [{ name: 'a.example.com', addresses: [ONE] }, hidden] },
        'limited',
        /^blog\.example\.com has no address.*does not cover a\.example\.com either/,
      ],
      [{ app: [] }, 'limited', /so new apps can't be reached/],
      [{ app: [], apps: [hidden] }, 'limited', /so apps can't be reached\. Create the record \*\.example\.com/],
      [{ main: [] }, 'failed', /hides the wildcard/],
      [
        { servers: [{ address: ELSEWHERE, answers: false }] },
        'failed',
        /192\.0\.2\.9, outside of this cluster\. Change/,
      ],
      [
        { servers: [{ address: ELSEWHERE, answers: false }], choice: { kind: 'managed', zone: 'example.com' } },
        'failed',
        /outside of this cluster\. .*name servers of example\.com at your registrar/,
      ],
      [{ app: [], servers: [silent] }, 'failed', /no router answers/],
      [{ servers: [silent] }, 'failed', /deis-1, where no router answers on port 80/],
      [{ servers: [silent], arePortsOpened: false }, 'failed', /port 80 is closed\. Run Open Router Ports/],
      [{ servers: [silent, ...WORKING.servers.slice(1)] }, 'limited', /1 of 2 addresses.*\(deis-1\).*Remove/],
      [{ silentApi: 'the Deis controller' }, 'limited', /controller does not answer.*Start Platform/],
      [{ servers: WORKING.servers.slice(0, 1) }, 'limited', /point to deis-1\. They can't be reached while/],
    ];
    for (const [change, state, text] of cases) {
      const verdict = evaluateDns({ ...WORKING, ...change });
      assert.match(verdict.message, text);
      assert.equal(verdict.state, state, verdict.message);
    }
  });
});

describe('The name of a platform at DigitalOcean', () => {
  const problem = (domain: string, type: string, name: string): string | undefined =>
    checkDnsRecords([{ type, name, data: 'x' }], { domain, dnsZone: 'example.com' })[0]?.message;

  it('A domain is taken if a record would answer instead of the wildcard, and free beside other records', () => {
    for (const [type, name] of [
      ['A', 'apps.example.com'],
      ['CNAME', 'apps.example.com'],
      ['TXT', '*.apps.example.com'],
      ['A', 'deis.apps.example.com'],
      ['TXT', '_acme-challenge.deis.apps.example.com'],
      ['NS', 'apps.example.com'],
    ] as const) {
      assert.match(problem('apps.example.com', type, name) ?? '', /is taken/, `${type} ${name}`);
    }
    assert.equal(problem('example.com', 'NS', 'example.com'), undefined);
    assert.equal(problem('example.com', 'MX', 'example.com'), undefined);
    assert.equal(problem('apps.example.com', 'A', 'www.example.com'), undefined);
    assert.match(problem('myexample.com', 'A', 'x.example.com') ?? '', /need a name in example\.com/);
  });
});

describe('Copied DNS records and hosts file entries', () => {
  it('the records are a zone file with an address for each node and a wildcard', () => {
    const facts = { clusterId: 'deis-x', domain: 'example.com', addresses: [ONE, TWO], arePublic: true };
    assert.deepEqual(renderRecords(facts).split('\n').slice(1), [
      `example.com. 60 IN A ${ONE}`,
      `example.com. 60 IN A ${TWO}`,
      '*.example.com. 60 IN CNAME example.com.',
      '',
    ]);
  });

  it('the hosts file has a line for the controller and for each app', () => {
    const lines = (apps?: string[]): string[] =>
      renderHosts({ apiName: 'deis', clusterId: 'deis-x', domain: 'example.com', address: ONE, apps })
        .split('\n')
        .filter((line) => line !== '' && !line.startsWith('#'));

    assert.deepEqual(
      lines(['blog', 'shop']),
      ['deis', 'blog', 'shop'].map((name) => `${ONE} ${name}.example.com`),
    );
    assert.deepEqual(lines(), [`${ONE} deis.example.com`, `${ONE} my-app.example.com`]);
  });
});
