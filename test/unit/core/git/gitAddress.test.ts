import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { findGitAddresses } from '../../../../src/core/git/gitAddress';
import type { ClusterSnapshot, NodeSnapshot } from '../../../../src/core/model/cluster/snapshot';
import type { GitServer } from '../../../../src/core/ports/apps';
import type { Run } from '../../../../src/core/ports/step';

const nodes = (['off', 'ready', 'gone'] as const).map((state, index): NodeSnapshot => ({
  name: '',
  instanceId: index,
  state,
  vote: 'unknown',
  publicAddress: `192.0.2.${index}`,
}));
const reservedIp = { address: '192.0.2.9', state: 'assigned', movesByItself: false } as const;

async function hostsOf(
  changes: Partial<ClusterSnapshot>,
  resolved: string[] = [],
  logins: Record<string, { port: number; jumps: unknown[] }> = {},
): Promise<string[]> {
  const journal = {
    data: {
      nodes: Object.entries(logins).map(([publicAddress, login]) => ({ name: publicAddress, publicAddress, login })),
    },
  };
  const names = { resolve: () => Promise.resolve(resolved) };
  const run = { provider: { names }, journal, signal: new AbortController().signal } as unknown as Run;
  const git = { port: 2222 } as GitServer;
  return (await findGitAddresses(run, { nodes, ...changes } as ClusterSnapshot, git)).map(({ host }) => host);
}

describe('The host of a git remote', () => {
  it("is the cluster's name, while that points to the cluster", async () => {
    const cluster = { domain: 'example.com', reservedIp };
    assert.deepEqual(await hostsOf(cluster, ['192.0.2.9']), [
      'deis.example.com',
      '192.0.2.9',
      '192.0.2.1',
      '192.0.2.0',
    ]);
    for (const resolved of [[], ['198.51.100.1']]) assert.equal((await hostsOf(cluster, resolved))[0], '192.0.2.9');
  });

  it('is a node that is up, if the name is that of one node and there is no reserved IP', async () => {
    const cluster = { domain: '192-0-2-0.sslip.io', reservedIp: { ...reservedIp, state: 'deleted' } } as const;
    assert.deepEqual(await hostsOf(cluster, ['192.0.2.0']), ['192.0.2.1', '192.0.2.0']);
  });

  it('is never a server whose own sshd has the port, or a name that leads to one', async () => {
    const login = { port: 2222, jumps: [] };
    const both = ['192.0.2.0', '192.0.2.1'];
    assert.deepEqual(await hostsOf({ domain: 'example.com' }, both, { '192.0.2.1': login }), ['192.0.2.0']);
    await assert.rejects(
      hostsOf({}, [], { '192.0.2.0': login, '192.0.2.1': login }),
      /Port 2222 is in use on the servers/,
    );
  });

  it('is a server behind a jump host only if there is no other', async () => {
    assert.equal((await hostsOf({}, [], { '192.0.2.1': { port: 22, jumps: [{}] } }))[0], '192.0.2.0');
  });
});
