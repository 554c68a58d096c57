/** Every command that takes a node down needs a program's order to erase the data on the disks of processes. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { describeSoftware } from '../../../src/core/watch/describe';
import { swarmPlatform } from '../../../src/platforms/swarm/platform';
import type { Command } from '../../../src/ui/calls/services';
import { runFaultDrill } from '../../../src/ui/drill/runFaultDrill';
import { powerCommand } from '../../../src/ui/nodes/power';
import { recoverQuorum } from '../../../src/ui/nodes/recoverQuorum';
import { removeNode } from '../../../src/ui/nodes/removeNode';
import { replaceNode } from '../../../src/ui/nodes/replaceNode';
import { resizeNodes } from '../../../src/ui/nodes/resizeNodes';
import { readCall } from '../../../src/ui/target';
import { updateNodes } from '../../../src/ui/upkeep/updateNodes';

const node = 'node-1';
const COMMANDS: Readonly<Record<string, readonly [Command, object]>> = {
  'Power Off': [powerCommand('power_off'), { node }],
  Reboot: [powerCommand('reboot'), { node }],
  'Remove Node': [removeNode, { node }],
  'Replace Node': [replaceNode, { node }],
  'Resize Nodes': [resizeNodes, { size: 'large' }],
  'Update Nodes': [updateNodes, {}],
  'Run Fault Drill': [runFaultDrill, {}],
};

/** The operations only pretend to work, and call `onChange`. */
async function callAsProgram(command: Command, args: object, appWarnings: object[], onChange?: () => void) {
  const cluster = {
    id: 'one',
    name: 'one',
    provider: 'local',
    state: 'healthy',
    software: describeSoftware(swarmPlatform),
    platform: { state: 'complete' },
    nodes: [{ name: node, state: 'ready' }],
    processes: [{ app: 'shop', node }],
  };
  const done = async () => ({ cluster, skipped: [] });
  const change = () => {
    onChange?.();
    return done();
  };
  const core = {
    refresh: done,
    ask: done,
    snapshots: () => [cluster],
    // The snapshot has no warnings, as in a window that was opened without quorum.
    apps: { list: async () => [{ id: 'shop', warnings: appWarnings }] },
    nodes: { power: change },
    members: { remove: change, replace: change },
    recovery: { recover: change },
    sizes: { resize: change },
    updates: { update: change },
    drills: { run: change },
  };
  const operator = { get: async () => core, find: () => cluster, snapshots: () => [cluster] };
  const call = readCall({ cluster: cluster.id, confirmed: true, ...args });
  const result = await command({ operator, documents: { show: done } } as never, call);
  return (result as { warning?: string } | undefined)?.warning;
}

describe('A program that takes nodes down', () => {
  const database = { app: 'shop', kind: 'sqlite', subject: '/app/shop.db', text: '' };
  for (const [name, [command, args]] of Object.entries(COMMANDS))
    it(`erases data with ${name} only on its order`, async () => {
      assert.equal(await callAsProgram(command, args, []), undefined);
      await assert.rejects(
        callAsProgram(command, args, [database], () => assert.fail('A node went down.')),
        /shop keeps an SQLite database.* nothing was changed.*"eraseData": true/,
      );
      const warning = await callAsProgram(command, { ...args, eraseData: true }, [database]);
      assert.match(warning ?? '', /^shop keeps an SQLite database.* of its processes\.$/);
    });

  it('always hears of it from Recover Quorum, because a cluster without quorum may show no warnings', async () => {
    assert.match((await callAsProgram(recoverQuorum, {}, [])) ?? '', /erases the files on their own disks/);
  });
});
