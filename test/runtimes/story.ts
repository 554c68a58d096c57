/** The README's first story with the shipped bundles, as a program for other runtimes. It prints each step that has passed. */
import assert from 'node:assert/strict';
import { open } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../cluster/rig/eventually';
import '../loopbackOnly.mjs';
import { PRACTICE_SPEC } from '../samples';
import { Computer, context } from '../integration/core/window';

const computer = new Computer();
const passed = (step: string) => process.stdout.write(`passed: ${step}\n`);

/** Keeps the practice cloud's state open for half of the time, as a virus scanner may. */
async function scanState(signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const file = await open(path.join(computer.folder, 'practice', 'state.json')).catch(() => undefined);
    await sleep(100);
    await file?.close();
    await sleep(100);
  }
}

const scanner = new AbortController();
try {
  const operator = await computer.open();
  void scanState(scanner.signal);
  const { id, state } = await operator.clusters.create(PRACTICE_SPEC, context());
  scanner.abort();
  assert.equal(state, 'healthy');
  passed('create');

  // At the highest speed, timeouts would run out while this computer works.
  await operator.speeds.change('practice', 60);
  const source = { kind: 'docker', folder: path.resolve('media/sample') } as const;
  assert.ok(
    (await operator.deploys.deploy(id, 'sample', source, { ...context(), write: () => undefined })).isAnswering,
  );
  passed('deploy');

  const node = await operator.nodes.connect(id, 'deis-1');
  const shell = await node.openShell({ columns: 120, rows: 24 });
  let screen = '';
  shell.onData((text) => (screen += text));
  // The node's own client has a list of algorithms too.
  shell.write('ssh -o StrictHostKeyChecking=no 127.0.0.1 uname\r');
  await eventually(async () => assert.match(screen, /core@deis-1[^]*uname[^]*Linux/));
  node.dispose();
  passed('terminal');

  const report = await operator.drills.run(id, {}, context());
  assert.deepEqual([report.app, report.notBack], ['sample', []]);
  assert.notDeepEqual(report.moved, []);
  passed('drill');

  await operator.nodes.power(id, 'deis-2', 'power_off', context());
  await eventually(async () => {
    await operator.refresh(id);
    assert.match(operator.snapshots()[0]?.summary ?? '', /4 of 5 etcd members are up/);
  });
  passed('power off');

  await operator.clusters.destroy(id, context());
  assert.deepEqual(await operator.account.listBilled('practice'), []);
  assert.deepEqual(
    computer.logged.filter((line) => /unexpected error|could not save/.test(line)),
    [],
  );
  passed('destroy');
} catch (error) {
  process.stdout.write(`${computer.logged.filter((line) => /^(warn|error)/.test(line)).join('\n')}\n`);
  throw error;
} finally {
  scanner.abort();
  await computer.closeAll();
  await computer.dispose();
}
