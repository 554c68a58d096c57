import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as vscode from 'vscode';
import { DeployFailure } from '../../../src/core/model/deploys/deployFailure';
import type { Command } from '../../../src/ui/calls/services';
import { offerFix } from '../../../src/ui/deploy/offerFix';
import { Target } from '../../../src/ui/target';
import { answering, CLUSTER, Computer } from './computer';
import { MemoryCluster } from './memoryCluster';

it('Add Database and Deploy Again deploys only if the app has got its database', async (t) => {
  const computer = new Computer(t, await MemoryCluster.start(t));
  const done: string[] = [];
  t.mock.method(vscode.commands, 'executeCommand', async (id: string) => done.push(id));
  const failure = new DeployFailure(
    'It ended.',
    { code: 'unitFailed' },
    { advice: 'Add one.', fix: { kind: 'addDatabase' } },
  );
  const offer: Command = async (services) =>
    offerFix(services, failure, {
      target: new Target(CLUSTER, undefined, undefined, { name: 'shop' }),
      showOutput: () => undefined,
      deployAgain: async () => void done.push('deployed'),
    });

  for (const existing of [undefined, 'attached']) {
    Object.assign(computer.core.databases, { plan: async () => ({ existing }) });
    await computer.run(offer, undefined, answering('Add Database and Deploy Again'));
  }
  assert.deepEqual(done, ['deis.database.add', 'deis.database.add', 'deployed']);
});
