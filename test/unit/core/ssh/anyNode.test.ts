import assert from 'node:assert/strict';
import { it } from 'node:test';
import { createClock } from '../../../../src/adapters/net/clock';
import { ClusterError } from '../../../../src/core/model/errors';
import type { Run } from '../../../../src/core/ports/step';
import { onAnyNode } from '../../../../src/core/ssh/nodes';
import { AgentFailure } from '../../../../src/platforms/swarm/client';

const ERRORS = {
  off: new ClusterError('It cannot be reached.', { code: 'sshUnreachable' }),
  rebuilt: new ClusterError('Its host key has changed.', { code: 'hostKeyChanged' }),
  stopping: new ClusterError('The connection was lost.', { code: 'sshClosed' }),
  booting: new AgentFailure('agentDown', 'Its agent does not answer.'),
  alone: new AgentFailure('noQuorum', 'It reaches no leader.'),
};
type Name = keyof typeof ERRORS;

function askAll(names: readonly Name[]): Promise<never> {
  const nodes = names.map((name) => ({ name, publicAddress: '192.0.2.1', hostKeys: ['key'] }));
  const run = {
    clusterId: 'one',
    signal: new AbortController().signal,
    journal: { data: { nodes } },
    secrets: { get: async () => 'key' },
    provider: { clock: createClock(), nodes: { connect: async () => ({ dispose: () => undefined }) } },
  } as unknown as Run;
  return onAnyNode(run, (_, name) => Promise.reject(ERRORS[name as Name]));
}

it('A lost quorum is reported rather than a node that is off, and that rather than a rebuilt node', async () => {
  for (const [first, second] of [
    ['alone', 'off'],
    ['alone', 'stopping'],
    ['alone', 'booting'],
    ['off', 'rebuilt'],
  ] as const) {
    await assert.rejects(askAll([first, second]), ERRORS[first]);
    await assert.rejects(askAll([second, first]), ERRORS[first]);
  }
});
