import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createDiscoveryApi } from '../../../../src/adapters/net/discovery';
import { ClusterError } from '../../../../src/core/model/errors';
import { startLab } from '../labServer';

describe('Checking the discovery service', () => {
  const check = (origin: string): Promise<void> | undefined =>
    createDiscoveryApi({ serviceUrl: () => Promise.resolve(origin) }).check?.();
  const isDiscoveryFailed = (error: unknown): boolean => ClusterError.is(error, 'discoveryFailed');

  it('any answer passes the check, and no discovery URL is created', async () => {
    const lab = await startLab((_, response) => response.writeHead(302, { location: 'https://example.com/' }).end());
    try {
      await check(lab.origin);
      assert.deepEqual(
        lab.seen.map(({ method, url }) => `${method} ${url.pathname}`),
        ['HEAD /'],
      );
    } finally {
      await lab.close();
    }
  });

  it('the check fails if the service is down and suggests static members', async () => {
    const lab = await startLab((_, response) => response.writeHead(503).end());
    try {
      await assert.rejects(check(lab.origin) ?? Promise.resolve(), /status 503.*static/);
    } finally {
      await lab.close();
    }
    await assert.rejects(check(lab.origin) ?? Promise.resolve(), isDiscoveryFailed);
  });
});
