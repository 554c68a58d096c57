import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { it } from 'node:test';
import { LABEL } from '../../../src/agent/docker/containers';
import { createRepository, run } from '../git/userGit';
import { eventually } from '../rig/eventually';
import { docker } from '../rig/nodes';
import { context } from '../rig/window';
import { deploy, visit } from './apps';
import { emptyCluster, withOneProcess } from './cluster';

it('A migration is never cut off', { timeout: 300_000 }, async (t) => {
  const cluster = await emptyCluster(t);
  const { id, apps, nodes, onAll } = cluster;
  const withoutSsh = (script: string) =>
    Promise.all(nodes.map(({ container }) => docker(['exec', container, 'sh', '-c', script])));
  const { folder, commit, addRemote } = await createRepository(cluster, 'shop');
  await commit('old');
  const { address } = await deploy(cluster, 'shop', withOneProcess({ kind: 'docker', folder }));
  await addRemote();

  // It waits for the test, and then writes more than any buffer holds.
  const Procfile =
    'release: echo $((6 * 7)) tables; until [ -e /go ]; do sleep 1; done; yes $(seq 500) | head -c 30000000';
  const letItGoOn = () =>
    withoutSsh(`for id in $(docker ps -q --filter label=${LABEL.owner}); do docker exec $id touch /go; done`);

  await t.test('the release command of an interrupted push finishes, and nothing is released', async () => {
    writeFileSync(path.join(folder, 'Procfile'), Procfile);
    await commit('new');
    assert.match(await run(['git', '-C', folder, 'push', 'deis', 'main'], '42 tables'), /42 tables/);
    const change = () => apps.scale(id, 'shop', { web: 1 }, context);
    await assert.rejects(change(), /release command is still running.*docker kill \w{12}" on apps-\d/);
    await letItGoOn();
    await eventually(change, 60_000);
    assert.match(
      (await onAll('journalctl -u deis-agent -o cat')).join('\n'),
      /exited with code 0 after its client had disconnected/,
    );
    assert.equal(await visit(address), '200 old');
  });

  await t.test('the release command finishes while a dead connection of the window stays open', async () => {
    const started = new EventTarget();
    const write = (text: string) => void (text.includes('42 tables') && started.dispatchEvent(new Event('line')));
    const deploying = deploy(cluster, 'shop', { kind: 'docker', folder }, { write });
    await Promise.race([once(started, 'line'), deploying]);
    // The process that passes the job's output to the window stops reading it.
    const signalJob = (name: string) => withoutSsh(`pgrep -u core sshd | xargs -r kill -${name}`);
    await signalJob('STOP');
    await letItGoOn();
    try {
      await eventually(async () => assert.equal(await visit(address), '200 new'), 60_000);
    } finally {
      await signalJob('CONT');
      await deploying;
    }
  });
});
