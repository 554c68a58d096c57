import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { createCloudApi } from '../../../../src/providers/digitalocean/cloudApi';
import { fakeClock } from '../../adapters/fakeClock';
import { json, startLab } from '../../adapters/labServer';

async function answering(t: TestContext, reply: object) {
  const lab = await startLab((_, response) => json(response, 200, reply));
  t.after(() => lab.close());
  return createCloudApi({ clock: fakeClock(), endpoint: () => Promise.resolve({ origin: lab.origin, token: 't' }) });
}

describe("DigitalOcean's reserved IPs", () => {
  it('an address is as old as its last reservation', async (t) => {
    const actions = [
      { type: 'assign_ip', started_at: '2026-03-01T00:00:00Z' },
      { type: 'reserve_ip', started_at: '2026-02-01T00:00:00Z' },
      { type: 'reserve_ip', started_at: '2026-01-01T00:00:00Z' },
    ];
    assert.equal(await (await answering(t, { actions })).getReservationTime('192.0.2.1'), Date.UTC(2026, 1, 1));
    assert.equal(await (await answering(t, { actions: [] })).getReservationTime('192.0.2.1'), undefined);
  });

  it('its droplet has both public addresses', async (t) => {
    const addresses = ['192.0.2.1', '203.0.113.7'];
    const droplet = {
      id: 1,
      name: 'a-1',
      status: 'active',
      locked: false,
      created_at: '',
      region: { slug: 'fra1' },
      size_slug: 's',
      size: { price_hourly: 0, price_monthly: 0 },
      networks: { v4: addresses.map((ip_address) => ({ ip_address, type: 'public' })) },
    };
    assert.deepEqual((await (await answering(t, { droplet })).getMachine(1))?.publicAddresses, addresses);
  });
});
