import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createCloudApi } from '../../../../src/providers/digitalocean/cloudApi';
import { resolve } from '../../../../src/adapters/dns/accountResolver';
import { ClusterError } from '../../../../src/core/model/errors';
import type { CloudApi } from '../../../../src/core/ports/cloud';
import { fakeClock } from '../../adapters/fakeClock';
import { json, startLab, type Answer, type Lab } from '../../adapters/labServer';

async function withLab(answer: Answer, test: (cloud: CloudApi, lab: Lab) => Promise<void>): Promise<void> {
  const lab = await startLab(answer);
  const endpoint = { origin: lab.origin, token: 't' };
  try {
    await test(createCloudApi({ clock: fakeClock(), endpoint: () => Promise.resolve(endpoint) }), lab);
  } finally {
    await lab.close();
  }
}

describe("DigitalOcean's domains", () => {
  it('records of all pages are read, with complete names', async () => {
    const pages = [
      [
        { id: 1, type: 'A', name: '@', data: '192.0.2.1' },
        { id: 2, type: 'CNAME', name: '*', data: '@' },
      ],
      [{ id: 3, type: 'CNAME', name: '*.apps', data: 'apps.example.com' }],
    ];
    const answer: Answer = ({ url }, response) => {
      const page = Number(url.searchParams.get('page'));
      json(response, 200, {
        domain_records: pages[page - 1],
        links: page === 1 ? { pages: { next: `${origin}/v2/domains/example.com/records?page=2` } } : {},
      });
    };
    let origin = '';
    await withLab(answer, async (cloud, lab) => {
      ({ origin } = lab);
      assert.deepEqual(await cloud.listDomainRecords('example.com'), [
        { id: 1, type: 'A', name: 'example.com', data: '192.0.2.1' },
        { id: 2, type: 'CNAME', name: '*.example.com', data: 'example.com' },
        { id: 3, type: 'CNAME', name: '*.apps.example.com', data: 'apps.example.com' },
      ]);
    });
  });

  it('a domain that the account does not have is undefined', async () => {
    const answer: Answer = (_, response) => json(response, 404, { id: 'not_found', message: 'Not found.' });
    await withLab(answer, async (cloud) => {
      assert.equal(await cloud.listDomainRecords('example.com'), undefined);
      await cloud.deleteDomainRecord('example.com', 1);
    });
  });

  it('a record is created with a name relative to the domain, and not again if the reply is lost', async () => {
    const record = { type: 'CNAME', name: '*.apps.example.com', data: 'apps.example.com' };
    const answer: Answer = (_request, _response, socket) => void socket.destroy();
    await withLab(answer, async (cloud, lab) => {
      await assert.rejects(cloud.createDomainRecord('example.com', record), (error: unknown) =>
        ClusterError.is(error, 'outcomeUnknown'),
      );
      assert.deepEqual(
        lab.seen.map(({ method, url, body }) => [method, url.pathname, JSON.parse(body) as unknown]),
        [
          [
            'POST',
            '/v2/domains/example.com/records',
            { type: 'CNAME', name: '*.apps', data: 'apps.example.com.', ttl: 60 },
          ],
        ],
      );
    });
  });

  it('the error of a refused call names the missing scope', async () => {
    const answer: Answer = (_, response) => json(response, 403, { id: 'forbidden', message: 'No access.' });
    const record = { type: 'A', name: 'example.com', data: '192.0.2.1' };
    await withLab(answer, async (cloud) => {
      await assert.rejects(cloud.listDomains(), /needs the scope domain:read:/);
      await assert.rejects(cloud.listDomainRecords('example.com'), /needs the scope domain:read:/);
      await assert.rejects(cloud.createDomainRecord('example.com', record), /needs the scope domain:create:/);
      await assert.rejects(cloud.deleteDomainRecord('example.com', 1), /needs the scope domain:delete:/);
    });
  });
});

describe('Names in a practice account', () => {
  const records = [
    { type: 'A', name: 'apps.example.com', data: '203.0.113.1' },
    { type: 'A', name: 'apps.example.com', data: '203.0.113.2' },
    { type: 'CNAME', name: '*.apps.example.com', data: 'apps.example.com' },
    { type: 'TXT', name: '_acme.blog.apps.example.com', data: 'x' },
    { type: 'CNAME', name: 'loop.example.com', data: 'loop.example.com' },
  ];

  it('a wildcard answers for names that do not exist, also for longer ones', () => {
    const both = ['203.0.113.1', '203.0.113.2'];
    assert.deepEqual(resolve(records, 'deis.apps.example.com'), both);
    assert.deepEqual(resolve(records, 'a.b.apps.example.com'), both);
  });

  it('a wildcard does not answer for a name above an existing one, nor does a loop', () => {
    for (const name of ['blog.apps.example.com', 'other.example.com', 'loop.example.com', 'example.org']) {
      assert.deepEqual(resolve(records, name), [], name);
    }
  });
});
