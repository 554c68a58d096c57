import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createCloudApi } from '../../../../src/providers/digitalocean/cloudApi';
import { ClusterError } from '../../../../src/core/model/errors';
import { digitalOcean } from '../../../../src/providers/digitalocean/descriptor';
import type { CloudApi } from '../../../../src/core/ports/cloud';
import { fakeClock } from '../../adapters/fakeClock';
import { json, startLab } from '../../adapters/labServer';

const droplets = {
  names: ['a'],
  regionSlug: 'nyc3',
  sizeSlug: 's',
  image: 1,
  sshKeyIds: [1],
  tags: ['t'],
  userData: '',
};
const firewall = { name: 'f', tags: ['t'], inbound: [], outbound: [] };

/** Every call that the extension makes. */
const CALLS: readonly (readonly [scope: string, call: (cloud: CloudApi) => Promise<unknown>])[] = [
  ['account:read', (cloud) => cloud.getAccount()],
  ['regions:read', (cloud) => cloud.listRegions()],
  ['sizes:read', (cloud) => cloud.listSizes()],
  ['image:read', (cloud) => cloud.getImage('debian-13-x64')],
  ['ssh_key:read', (cloud) => cloud.listSshKeys()],
  ['ssh_key:read', (cloud) => cloud.getSshKey('aa:bb')],
  ['ssh_key:create', (cloud) => cloud.createSshKey('k', 'ssh-rsa AAAA')],
  ['ssh_key:delete', (cloud) => cloud.deleteSshKey(1)],
  ['tag:read', (cloud) => cloud.listTags()],
  ['tag:read', (cloud) => cloud.hasTag('t')],
  ['tag:create', (cloud) => cloud.createTag('t')],
  ['tag:create and droplet:update', (cloud) => cloud.tagMachines('t', [1])],
  ['tag:delete', (cloud) => cloud.deleteTag('t')],
  ['firewall:read', (cloud) => cloud.listFirewalls()],
  ['firewall:read', (cloud) => cloud.getFirewall('1-2')],
  ['firewall:create', (cloud) => cloud.createFirewall(firewall)],
  ['firewall:update', (cloud) => cloud.addFirewallRules('1-2', [{ protocol: 'tcp', ports: '80' }])],
  ['firewall:update', (cloud) => cloud.addFirewallTags('1-2', ['t'])],
  ['firewall:delete', (cloud) => cloud.deleteFirewall('1-2')],
  ['droplet:read', (cloud) => cloud.countMachines()],
  ['droplet:read', (cloud) => cloud.listMachinesByTag('t')],
  ['droplet:read', (cloud) => cloud.listMachinesByName('a')],
  ['droplet:read', (cloud) => cloud.listMachineNames()],
  ['droplet:read', (cloud) => cloud.getMachine(1)],
  ['droplet:read', (cloud) => cloud.listMachineActions(1)],
  ['droplet:create', (cloud) => cloud.createMachines(droplets)],
  ['droplet:update', (cloud) => cloud.actOnMachine(1, 'power_on')],
  ['droplet:update and droplet:create', async (cloud) => await cloud.resizeMachine?.(1, '1gb')],
  ['droplet:delete', (cloud) => cloud.deleteMachine(1)],
  ['actions:read', (cloud) => cloud.getAction(1)],
];

/** The scopes that the user is told to choose for every cluster: `firewall, droplet (read, create); …`. */
const LIST = /these scopes: (.*); for a reserved IP/.exec(digitalOcean.token.scopes)?.[1] ?? '';
const listedScopes = (): string[] =>
  LIST.split('; ').flatMap((group) => {
    const [resources = [], rights = []] = group
      .slice(0, -1)
      .split(' (')
      .map((names) => names.split(', '));
    return resources.flatMap((resource) => rights.map((right) => `${resource}:${right}`));
  });

describe('The scopes of a token', () => {
  it('the error of a refused call names the missing scope', async () => {
    const lab = await startLab((_, response) => json(response, 403, { id: 'forbidden', message: 'No access.' }));
    const endpoint = { origin: lab.origin, token: 't' };
    const cloud = createCloudApi({ clock: fakeClock(), endpoint: () => Promise.resolve(endpoint) });
    try {
      for (const [scope, call] of CALLS) {
        await assert.rejects(call(cloud), (error: unknown) => {
          assert.ok(ClusterError.is(error, 'tokenForbidden'));
          assert.match(error.message, new RegExp(`needs the scope ${scope}:`));
          return true;
        });
      }
    } finally {
      await lab.close();
    }
    assert.deepEqual(
      new Set([...CALLS.flatMap(([scopes]) => scopes.split(' and ')), 'vpc:read']),
      new Set(listedScopes()),
      'all are on the list, and no more',
    );
  });

  it('scopes are listed as in the control panel', () => {
    assert.match(LIST, /^account, regions, sizes, image, actions, vpc \(read\); ssh_key, tag \(read, create, delete\)/);
    assert.match(LIST, /; firewall, droplet \(read, create, update, delete\)$/);
  });
});
