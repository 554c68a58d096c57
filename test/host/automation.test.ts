import assert from 'node:assert/strict';
import { activate, call, rejection } from './deis';

/** A program gets a rejected promise with the cause, and the user sees no dialog. */
describe('Commands with invalid arguments', () => {
  before(async () => {
    await activate();
  });

  const onServers = { confirmed: true, provider: 'servers', servers: ['a.invalid', 'b.invalid', 'c.invalid'] };
  const refused = [
    ['deis.cluster.create', {}, /needs "confirmed": true/],
    ['deis.cluster.create', { confirmed: true, instances: 2 }, /"instances" must be an integer from 3 to 9, not 2/],
    ['deis.cluster.create', { confirmed: true, provider: 'aws' }, /"provider" must be one of practice, digitalocean/],
    ['deis.cluster.create', { confirmed: true, size_slug: '1gb' }, /Unknown argument size_slug/],
    ['deis.cluster.create', { confirmed: true, domain: '1.2.3.4' }, /is an IP address/],
    ['deis.cluster.create', { confirmed: true, prefix: 'Deis One' }, /"Deis One" is not a valid name prefix/],
    ['deis.cluster.create', { confirmed: true, servers: ['a', 'b', 'c'] }, /provider practice has no "servers"/],
    ['deis.cluster.create', { ...onServers, servers: ['a', 'b'] }, /"servers" must be a list of 3 to 9/],
    ['deis.cluster.create', { ...onServers, servers: ['a', 'b', 'c:0'] }, /port in "c:0" must be/],
    ['deis.cluster.create', { ...onServers, instances: 5 }, /there are 3 servers/],
    ['deis.cluster.create', { ...onServers, fingerprints: ['MD5:00'] }, /"MD5:00" is not a fingerprint/],
    ['deis.cluster.create', { ...onServers, size: '1gb' }, /on your own servers has no "size"/],
    ['deis.cluster.destroy', { cluster: 'deis-aaaaa' }, /needs "confirmed": true/],

    ['deis.cluster.repair', { cluster: 'deis-aaaaa' }, /needs "confirmed": true/],
    ['deis.cluster.updateNodes', { cluster: 'deis-aaaaa' }, /needs "confirmed": true/],
    ['deis.cluster.resizeNodes', { cluster: 'deis-aaaaa', size: '1gb' }, /needs "confirmed": true/],
    ['deis.cluster.recoverQuorum', { cluster: 'deis-aaaaa' }, /needs "confirmed": true/],
    ['deis.cluster.resume', { confirmed: true }, /"cluster" must be a non-empty string, but is missing/],
    ['deis.node.powerOff', { cluster: 'deis-aaaaa', node: 'deis-1' }, /needs "confirmed": true/],
    ['deis.node.openTerminal', { cluster: 'deis-aaaaa', node: 'deis-1' }, /Cluster "deis-aaaaa" not found/],
    ['deis.node.copySshCommand', { cluster: 'x', node: 'x', keyFile: '~/key' }, /"keyFile" must be an absolute path/],
    ['deis.platform.start', { cluster: 7 }, /"cluster" must be a non-empty string, not 7/],
    ['deis.unit.stop', { cluster: 'x', unit: 'x', node: 'deis-3', confirmed: true }, /Unknown argument node\./],
    ['deis.unit.start', { cluster: 'x', unit: 'x', node: 'deis-3' }, /Unknown argument node\./],
    ['deis.swap.register', { clusterId: 'x' }, /Unknown argument clusterId\. Valid arguments: cluster/],
    ['deis.token.set', { token: '' }, /"token" must be a non-empty string/],
    ['deis.practice.break', { fault: { kind: 'node-hangs', dropletId: 1 } }, /needs "confirmed": true/],
    ['deis.practice.break', { fault: { kind: 'flood' }, confirmed: true }, /Invalid fault: kind: /],
    ['deis.practice.break', { fault: { kind: 'node-hangs', dropletId: 1 }, confirmed: true }, /droplet/i],
    ['deis.practice.repair', { fault: 7 }, /"fault" must be a non-empty string, not 7/],
    ['deis.refresh', 'deis-1' as unknown as object, /must be an object, not "deis-1"/],
  ] as const;

  for (const [command, args, pattern] of refused) {
    it(`${command} rejects ${JSON.stringify(args)}`, async () => {
      const error = await rejection(call(command, args));

      assert.match(error.message, pattern);
    });
  }
});
