import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { it } from 'node:test';
import { AGENT_PATH, UNITS } from '../../../src/protocol';
import { run } from '../../base/program';
import { eventually } from '../rig/eventually';
import { context, storageOf } from '../rig/window';
import { assertFormed, namesOf } from '../setup/formed';
import { CLUSTER, emptyCluster } from './cluster';

const NAMES = namesOf(CLUSTER, 3);

it('A Swarm cluster on this computer', { timeout: 600_000 }, async (t) => {
  const cluster = await emptyCluster(t);
  const [founder = '', first = '', second = ''] = NAMES;

  const readPids = (...units: string[]): Promise<string[]> =>
    Promise.all(NAMES.map((name) => cluster.onNode(name, 'systemctl', 'show', '-p', 'MainPID', ...units)));

  await t.test('has three managers and the domain localhost', async () => {
    await eventually(() => assertFormed(cluster, NAMES), 30_000);
    assert.equal((await cluster.look()).domain, 'localhost');
  });

  await t.test('keeps the join token out of its files and of the logs of the nodes', async () => {
    const token = await cluster.onNode(founder, 'docker', 'swarm', 'join-token', '--quiet', 'manager');
    assert.match(token, /^SWMTKN-/);
    const files = await run('sh', '-c', 'find "$1" -type f -exec cat {} +', 'sh', storageOf(CLUSTER));
    assert.match(files, /Form the swarm/);
    assert.ok(!files.includes(token));
    assert.ok(!(await cluster.onNode(first, 'sudo', 'journalctl', '--no-pager')).includes(token));
  });

  await t.test('restarts nothing when the setup is resumed', async () => {
    const pids = await readPids(...Object.values(UNITS));
    await cluster.operator.clusters.resume(cluster.id, context);
    assert.deepEqual(await readPids(...Object.values(UNITS)), pids);
  });

  await t.test('gets a new agent one node at a time, while Docker and the routers go on', async () => {
    const pids = await readPids(UNITS.docker, UNITS.router);
    for (const name of [first, second])
      await cluster.onNode(
        name,
        'sudo',
        'sh',
        '-c',
        `echo // older >> ${AGENT_PATH} && systemctl restart ${UNITS.agent}`,
      );
    await cluster.operator.clusters.resume(cluster.id, context);

    const agent = readFileSync('dist/agent.cjs', 'utf8').trim();
    for (const name of [first, second]) assert.ok((await cluster.onNode(name, 'cat', AGENT_PATH)) === agent, name);
    // The nodes share this computer's clock.
    const changedAt = async (name: string, file: string) =>
      Number(await cluster.onNode(name, 'sudo', 'stat', '-c', '%.3Z', file));
    assert.ok(
      (await changedAt(first, '/run/deis/agent.sock')) < (await changedAt(second, '/usr/local/lib/deis/upload.cjs')),
    );
    assert.deepEqual(await readPids(UNITS.docker, UNITS.router), pids);
  });
});
