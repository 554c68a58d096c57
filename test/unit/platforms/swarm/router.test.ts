import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { describe, it } from 'node:test';
import { required, type Ability } from '../../../../src/core/model/cluster/abilities';
import { createAsk } from '../../../../src/core/operations/ask';
import type { ExecOptions, NodeEndpoint } from '../../../../src/core/ports/nodeConnection';
import type { PlatformRun } from '../../../../src/core/ports/platform';
import { swarmPlatform } from '../../../../src/platforms/swarm/platform';
import type { ErrorCode } from '../../../../src/protocol';
import { FakeSecrets } from '../../fakes/fakeWorld';

const NODES = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
const PRIMARY = '10.0.0.2';
const context = { signal: new AbortController().signal, report: () => undefined };

const statusOf = (address: string) => ({
  agent: { version: 2, oldestClient: 1, sha256: '' },
  address,
  nodeId: address,
  hasQuorum: true,
  members: [],
  parts: { docker: true, router: true, registry: true, agent: true },
  containers: [],
  missingImages: 0,
  disk: { freeBytes: 2 ** 33, totalBytes: 2 ** 34 },
  database: {
    isSetUp: true,
    primary: PRIMARY,
    members: NODES,
    copies: NODES,
    mayFail: 1,
    connections: 50,
    sizes: {},
    isReadOnly: false,
    warnings: [],
  },
});

/** Three nodes, named by their addresses. `seen` lists all requests except `status`, and each refresh of the tree. */
function openCluster(refuse: (address: string, attempt: number) => ErrorCode | undefined = () => undefined) {
  const seen: string[] = [];
  const answer = (address: string, request = ''): string => {
    const { name } = JSON.parse(request) as { name: string };
    const code = name === 'status' ? undefined : refuse(address, seen.push(`${name} on ${address}`));
    const result = name === 'status' ? statusOf(address) : {};
    return `${JSON.stringify(code ? { event: 'error', code, message: 'Refused.' } : { event: 'done', result })}\n`;
  };
  const connect = async (endpoint: NodeEndpoint) => ({
    endpoint,
    request: async ({ body }: { body: { text: string } }) => ({ body: answer(endpoint.name, body.text) }),
    exec: async (_: unknown, { stdin, onStdout }: ExecOptions) => onStdout?.(answer(endpoint.name, String(stdin))),
    dispose: () => undefined,
  });
  const clock = { now: () => 0, deadline: (_: number, signal: AbortSignal) => ({ signal, dispose: () => undefined }) };
  const nodes = NODES.map((name) => ({ name, publicAddress: name, privateAddress: name, login: {} }));
  const run = {
    ...context,
    clusterId: randomUUID(),
    platform: swarmPlatform,
    provider: { clock, nodes: { connect } },
    secrets: new FakeSecrets(),
    journal: { data: { id: 'deis-aaaaa', spec: { prefix: 'deis', instances: 3 }, nodes } },
  } as unknown as PlatformRun;
  const ask = createAsk({
    platformOf: () => swarmPlatform,
    deps: { observer: { refresh: async () => seen.push('refresh') } },
    runner: {
      use: (_id: string, ability: Ability, _context: unknown, work: (member: object, run: PlatformRun) => unknown) =>
        work(required(swarmPlatform, ability), run),
    },
  } as never);
  return { ask, seen };
}

describe('A request that a command sends with operator.ask', () => {
  it('goes from node to node until the primary accepts it, if it is a call', async () => {
    const { ask, seen } = openCluster((address) => (address === PRIMARY ? undefined : 'noQuorum'));
    await ask('id', 'databases', 'enableVector', { app: 'shop' }, context);
    assert.deepEqual(seen, ['enableVector on 10.0.0.1', 'enableVector on 10.0.0.2']);
  });

  it('goes only to the primary and is not repeated, if it is a stream', async () => {
    const { ask, seen } = openCluster(() => 'noQuorum');
    await assert.rejects(ask('id', 'databases', 'backUpNow', {}, context), /Refused/);
    assert.deepEqual(seen, ['backUpNow on 10.0.0.2', 'refresh']);
  });

  it('is sent again after an election only if it waits for quorum', async () => {
    const duringElection = (_: string, attempt: number) => (attempt <= NODES.length ? 'noQuorum' : undefined);
    const { ask, seen } = openCluster(duringElection);
    await ask('id', 'alerts', 'turnOffAlerts', {}, context);
    assert.deepEqual(seen.slice(NODES.length), ['turnOffAlerts on 10.0.0.1', 'refresh']);
    await assert.rejects(openCluster(duringElection).ask('id', 'databases', 'enableVector', { app: 'shop' }, context), {
      code: 'swarmUnavailable',
    });
  });

  it('offers the update when the agent is too old', async () => {
    await assert.rejects(openCluster(() => 'incompatible').ask('id', 'alerts', 'testAlerts', {}, context), {
      message: /needs a newer agent on .*Run Repair Cluster/,
      remedy: 'updateAgents',
    });
  });

  it("reports a bucket's refused login as a wrong passphrase", async () => {
    await assert.rejects(openCluster(() => 'loginRejected').ask('id', 'databases', 'backUpNow', {}, context), {
      code: 'wrongPassphrase',
    });
  });
});
