import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { Operator } from '../../../src/core/operator';
import { appCommands } from '../../../src/ui/apps/commands';
import { readArguments } from '../../../src/ui/arguments';
import type { Command } from '../../../src/ui/calls/services';
import { deployApp } from '../../../src/ui/deploy/deploy';
import { showPlan } from '../../../src/ui/deploy/forProgram';
import { rollBack, scale, setValues } from '../../../src/ui/tools/changeTools';
import { deploy } from '../../../src/ui/tools/deployTools';
import type { Tool } from '../../../src/ui/tools/toolCall';
import { answering, Computer, CONTEXT } from './computer';
import { BROKEN, MemoryCluster } from './memoryCluster';

const COMMANDS: Record<string, Command> = { ...appCommands, 'deis.app.deploy': deployApp, 'deis.planDeploy': showPlan };

it('The tools for coding agents deploy, configure, roll back and scale an app', async (t) => {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, { Dockerfile: 'FROM base\nEXPOSE 80\nCMD ["serve"]', code: 'old' });
  await computer.deploy('', answering('Deploy'));
  async function use(tool: Tool, input = {}): Promise<string> {
    const action = await tool({
      core: { ...computer.core, snapshots: () => [computer.core.snapshot()] } as unknown as Operator,
      args: readArguments({ app: 'shop', ...input }),
      signal: CONTEXT.signal,
      command: (id, args) => computer.call(COMMANDS[id] ?? assert.fail(id), args),
    });
    return await action.run();
  }

  computer.write({ code: 'new', [BROKEN]: '' });
  await assert.rejects(use(deploy), /It failed[^]*The build has failed/);
  computer.remove(BROKEN);
  assert.match(await use(deploy), /^shop v2 is running at/);
  await use(setValues, { values: { TOKEN: 'two\nlines' } });
  assert.equal(cluster.running('shop')?.env['TOKEN'], 'two\nlines');
  await use(rollBack, { release: 1 });
  assert.equal(cluster.running('shop')?.code, 'old');
  await use(scale, { processes: { web: 1 } });
  assert.deepEqual(cluster.record('shop').scale, { web: 1 });
});
