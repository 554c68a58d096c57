import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { it } from 'node:test';
import { installCommand, UPLOAD_COMMAND } from '../../../src/protocol';
import { runCommand } from '../../../src/core/ssh/command';
import { readStatus } from '../../../src/platforms/swarm/client';
import { eventually } from '../rig/eventually';
import { withLogin } from '../rig/login';
import { bareNodes, containers, dialer, onNode } from '../rig/nodes';

it('A process that ends while Docker cannot write is not reported as running', async (test) => {
  const [node = assert.fail()] = await bareNodes('full', 1);
  test.after(() => containers.destroy(node.tag));
  const run = (...command: string[]): Promise<string> => onNode(node, ...command);
  const countReported = async (): Promise<number> => (await withLogin(dialer, node, readStatus)).containers.length;
  await withLogin(dialer, node, async (connection) => {
    await runCommand(connection, UPLOAD_COMMAND, { stdin: readFileSync('dist/agent.cjs', 'utf8') });
    await runCommand(connection, installCommand(node.address), { timeoutMs: 180_000 });
  });
  await run(
    'docker',
    'run',
    '--detach',
    '--label=deis.app=shop',
    '--label=deis.type=worker',
    'busybox',
    'sleep',
    '987',
  );
  await eventually(async () => assert.equal(await countReported(), 1));

  // A full disk refuses Docker's write only if another program takes the blocks that the container has freed. A limit always does.
  const limitWrites = (bytes: string) => run('sudo', 'sh', '-c', `prlimit --pid $(pidof dockerd) --fsize=${bytes}:`);
  await limitWrites('0');
  await run('sudo', 'pkill', '-KILL', '-fx', 'sleep 987');
  await eventually(async () => assert.equal(await countReported(), 0), 60_000);

  assert.notEqual(await run('docker', 'ps', '--quiet'), '', 'Docker no longer lists it, so the agent needs no rule.');
  await limitWrites('unlimited');
  await eventually(async () => assert.equal(await run('docker', 'ps', '--quiet'), ''), 60_000);
});
