import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { hostKeyStep } from '../../../../src/core/provision/hostKeyStep';
import { ClusterError } from '../../../../src/core/model/errors';
import type { Run } from '../../../../src/core/ports/step';
import { createComputer } from '../../../../src/providers/local/computer';
import { Containers } from '../../../../src/providers/local/containers';
import type { Docker } from '../../../../src/providers/local/docker';
import { createLocal } from '../../../../src/providers/local/local';
import { FakeClock } from '../../fakes/fakeClock';

/** Waits for the login to a node that never answers. */
async function logIn(status: string, log: string, listeners: string[] = []) {
  const clock = new FakeClock();
  const commands: string[] = [];
  const address = '10.213.0.10';
  const facts = JSON.stringify({ id: 1, name: 'deis-1', address, createdAt: '' });
  const answers: Record<string, string[]> = {
    ps: [JSON.stringify({ container: 'c', state: status, tag: 'tag', facts })],
    inspect: [JSON.stringify({ status, restarts: 0 })],
    exec: listeners,
  };
  const docker: Docker = ([command = ''], call) => {
    commands.push(command);
    if (command === 'logs') call?.onLine?.(log);
    return Promise.resolve(answers[command] ?? []);
  };
  const connect = () => Promise.reject(new ClusterError('It does not answer.', { code: 'sshUnreachable' }));
  const local = createLocal(clock, {});
  const dialer = { connect, probe: () => Promise.resolve(false) };
  const computer = createComputer({ ...local, docker, dialer, containers: new Containers(docker, local.image) });
  const run = {
    clusterId: 'deis',
    provider: { clock, computer, nodes: { connect, forget: () => undefined } },
    journal: {
      data: { spec: {}, bootstrapHostKey: 'key', nodes: [{ name: 'deis-1', publicAddress: address, hostKeys: [] }] },
    },
    secrets: { get: () => Promise.resolve('key') },
    signal: new AbortController().signal,
    report: () => undefined,
  } as unknown as Run;
  const start = clock.now();
  const message = await hostKeyStep.apply(run).then(() => '', String);
  return { message, seconds: (clock.now() - start) / 1000, isStopped: commands.includes('stop') };
}

describe('A local node that does not answer', () => {
  it('is stopped within seconds if it keeps restarting', async () => {
    const { message, seconds, isStopped } = await logIn('restarting', '\x1b[31mToo many open files\x1b[0m');
    assert.match(message, /deis-1 stopped while booting.*\nToo many open files\n.*max_user_instances/);
    assert.ok(seconds < 10 && isStopped);
  });

  it('shows its log within a minute if it hangs', async () => {
    const { message, seconds, isStopped } = await logIn('running', 'Freezing execution.');
    assert.match(message, /It does not answer\. Its last log lines:\nFreezing execution/);
    assert.ok(seconds < 60 && !isStopped);
  });

  it('names Dev Containers if only its published port is out of reach', async () => {
    assert.match(
      (await logIn('running', 'Started ssh.', ['LISTEN'])).message,
      /127\.0\.0\.1:20010\. In a Dev Container/,
    );
  });
});
