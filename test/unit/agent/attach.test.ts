import assert from 'node:assert/strict';
import childProcess from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { PassThrough, Readable } from 'node:stream';
import { it } from 'node:test';
import { attach } from '../../../src/agent/apps/containers/attach';
import { FakeCluster } from './fakes/fakeCluster';

it('A container that starts late waits for its reader, until its process has ended', async (t) => {
  const cluster = new FakeCluster(t);
  const [node] = cluster.nodes;
  let State = { Status: 'created', Pid: 0 };
  cluster.intercept(/^GET \/containers\/late\/json/, () => ({ State, Config: {}, HostConfig: {} }));
  const stdout = new PassThrough();
  const client = Object.assign(new PassThrough(), { stdin: new PassThrough(), stdout, stderr: Readable.from([]) });
  // The fake cluster puts the real function back.
  Object.assign(childProcess, { spawn: () => client });
  syncBuiltinESMExports();
  const read = () => new Promise<void>(() => undefined);
  void cluster.on(node, () => attach('late', { signal: new AbortController().signal, read }));
  await cluster.pass(1);

  State = { Status: 'running', Pid: 42 };
  node.files.set('/proc/42', '');
  let taken = 0;
  const megabyte = Buffer.alloc(2 ** 20);
  function* print(): Generator<Buffer> {
    for (; taken < 100; taken++) yield megabyte;
  }
  Readable.from(print(), { objectMode: false }).pipe(stdout);
  await cluster.pass(30);
  assert.ok(taken < 10, `${taken} MB were taken into memory.`);

  node.files.delete('/proc/42');
  await cluster.until(() => taken === 100);
});
