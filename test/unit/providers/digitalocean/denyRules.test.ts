import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as v from 'valibot';
import { findExposure } from '../../../../src/core/model/cluster/exposure';
import { findDenyingFirewall } from '../../../../src/core/provision/nodeTraffic';
import { FirewallsReply } from '../../../../src/providers/digitalocean/replies';

const PORTS = { public: [80], private: [{ program: 'database', ports: [5432], isPlatform: false }], peer: 2377 };
const MACHINES = [1, 2].map((id) => ({ id, name: `node-${id}`, tags: ['nodes'], privateAddress: `10.0.0.${id}` }));
const ALL = { addresses: ['0.0.0.0/0'] };

const allow = (ports: string) => ({ protocol: 'tcp', ports, sources: ALL });
const deny = (ports: string, peers: object = ALL) => ({
  ...allow(ports),
  action: 'deny',
  sources: peers,
  destinations: peers,
});

/** One firewall opens the ports, and the user has added another. */
function firewallsOf(opened: string[], added: object) {
  const first = { id: 'a', name: 'first', status: 'succeeded', tags: ['nodes'], inbound_rules: opened.map(allow) };
  return v.parse(FirewallsReply, { firewalls: [first, { ...first, name: 'added', inbound_rules: [], ...added }] })
    .firewalls;
}
const exposureOf = (opened: string[], added: object) => findExposure(MACHINES, firewallsOf(opened, added), PORTS);

describe("A firewall's deny rule", () => {
  it('opens nothing', () => {
    assert.deepEqual(exposureOf([], { inbound_rules: [deny('5432')] }).opened, []);
  });

  it('closes what another firewall opens', () => {
    const exposure = exposureOf(['22', '80', '5432'], { inbound_rules: [deny('22'), deny('5000-6000')] });
    assert.deepEqual(exposure, { bare: [], opened: [], publicPorts: [80], sshFrom: [] });
  });

  for (const [what, added] of [
    ['addresses', { inbound_rules: [deny('5432', { addresses: ['128.0.0.0/1', '::/0'] })] }],
    ['machines', { inbound_rules: [deny('5432')], tags: [], droplet_ids: [1] }],
  ] as const)
    it(`leaves a port open if it covers only some ${what}`, () => {
      assert.deepEqual(exposureOf(['5432'], added).opened, [{ firewall: 'first', services: PORTS.private }]);
    });

  for (const [what, added, found] of [
    ['all addresses', { inbound_rules: [deny('5432')] }, 'added'],
    ['one node', { inbound_rules: [deny('all', { addresses: ['10.0.0.2'] })] }, 'added'],
    ['traffic to their tag', { outbound_rules: [deny('2377', { tags: ['nodes'] })] }, 'added'],
    ['strangers', { inbound_rules: [deny('all', { addresses: ['203.0.113.0/24', '::/0'] })] }, undefined],
    ['another port', { inbound_rules: [deny('25')] }, undefined],
  ] as const)
    it(`${found ? 'separates' : 'does not separate'} the nodes if it is for ${what}`, () => {
      assert.equal(findDenyingFirewall(MACHINES, firewallsOf([], added), PORTS), found);
    });
});
