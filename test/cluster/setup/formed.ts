import assert from 'node:assert/strict';
import type { OpenCluster } from '../rig/window';

/** Asks Docker itself, and the engine: exactly these nodes are managers of one swarm, and each has a router. */
export async function assertFormed(cluster: OpenCluster, names: readonly string[]): Promise<void> {
  for (const name of names) {
    const format = '--format={{.Hostname}} {{.Status}} {{.ManagerStatus}}';
    const rows = (await cluster.onNode(name, 'docker', 'node', 'ls', format)).replace('Leader', 'Reachable');
    assert.deepEqual(
      rows.split('\n'),
      names.map((each) => `${each} Ready Reachable`),
    );
    assert.equal(await cluster.onNode(name, 'systemctl', 'is-active', 'haproxy'), 'active');
  }
  const { state, summary, steps, problem } = await cluster.look();
  assert.equal(state, 'healthy', summary);
  assert.equal(problem, undefined);
  assert.deepEqual(
    steps.filter((step) => step.state !== 'done'),
    [],
  );
}

export const namesOf = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}-${index + 1}`);
