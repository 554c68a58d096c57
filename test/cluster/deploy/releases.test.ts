import assert from 'node:assert/strict';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { it } from 'node:test';
import { LABEL } from '../../../src/agent/docker/containers';
import { REPOSITORY, tagOf } from '../../../src/agent/deploy/registry';
import { PORTS } from '../../../src/protocol';
import { clusterTag } from '../../../src/core/model/cluster';
import { run as runOnComputer } from '../../base/program';
import { deploy, folderOf, siteOf, visit } from '../apps/apps';
import { commit, folder, git, run } from '../git/userGit';
import { eventually } from '../rig/eventually';
import { containers } from '../rig/nodes';
import { context, openCluster, openOperator, swarmSpec } from '../rig/window';
import { testChangesDuringBuild } from '../git/duringBuild';

it('Releases that go wrong', { timeout: 900_000 }, async (t) => {
  const operator = await openOperator('releases');
  t.after(() => operator.dispose());
  const { id, nodes } = await operator.clusters.create(swarmSpec('releases', { instances: 3 }), context);
  t.after(() => containers.destroy(clusterTag(id)));
  const cluster = openCluster(operator, id);
  const { apps } = operator;
  const onAll = async (script: string): Promise<string> =>
    (await Promise.all(nodes.map(({ name }) => cluster.onNode(name, 'sudo', 'sh', '-c', script)))).join('\n');

  await run(['git', 'init', '--initial-branch=main', folder]);
  const plan = await operator.git.planRemote(id, { app: 'shop', folder, name: 'deis' }, context.signal);
  await operator.git.addRemote(id, plan, await operator.git.ownKeys.createKey(), context);
  const address = (await apps.addresses.findLocal(id, 'shop', context.signal)) ?? '';

  await t.test('a stale push warns, and with the setting needs -o force or a shallow clone', async () => {
    const pushStale = (option: string) => git('push', option, 'deis', 'main~:refs/heads/main');
    await commit('one');
    await commit('two');
    assert.match(await git('push', 'deis', 'main'), /Released v1/);
    await apps.scale(id, 'shop', { web: 1 }, context);
    assert.match(
      await pushStale('--force'),
      /Warning: This push does not contain.*replaces v1[^]*Released v2[^]*exit 0$/,
    );
    await apps.rollBack(id, 'shop', 1, context);
    await apps.setSettings(id, 'shop', { refuseStalePushes: true }, context);
    assert.match(await pushStale('--force'), /pushed as v1.*replace v3.*-o force[^]*exit 1$/);
    assert.equal(await visit(address), '200 two');
    assert.match(
      await pushStale('-oforce'),
      /Warning: This push does not contain.*replaces v3[^]*Released v4[^]*exit 0$/,
    );
    await git('clone', '--depth=1', `file://${folder}`, '../ci');
    assert.match(await git('-C', '../ci', 'push', plan.url, 'main'), /^(?![^]*does not contain)[^]*Released v5/);
  });

  // It waits for the test, and then writes more than any buffer holds.
  const Procfile =
    'release: echo $((6 * 7)) tables; until [ -e /go ]; do sleep 1; done; yes $(seq 500) | head -c 30000000';
  const letItGoOn = () =>
    onAll(`for id in $(docker ps -q --filter label=${LABEL.owner}); do docker exec $id touch /go; done`);

  await t.test('the release command of an interrupted push finishes, and nothing is released', async () => {
    writeFileSync(path.join(folder, 'Procfile'), Procfile);
    await commit('three');
    assert.match(await run(['git', '-C', folder, 'push', 'deis', 'main'], '42 tables'), /42 tables/);
    const change = () => apps.scale(id, 'shop', { web: 1 }, context);
    await assert.rejects(change(), /release command is still running.*docker kill \w{12}" on releases-\d/);
    await letItGoOn();
    await eventually(change, 60_000);
    assert.match(
      await onAll('journalctl -u deis-agent -o cat'),
      /exited with code 0 after its client had disconnected/,
    );
    assert.equal(await visit(address), '200 two');
  });

  await t.test('the release command finishes while a dead connection of the window stays open', async () => {
    const started = new EventTarget();
    const write = (text: string) => void (text.includes('42 tables') && started.dispatchEvent(new Event('line')));
    const deploying = deploy(cluster, 'shop', { kind: 'docker', folder }, { write });
    await Promise.race([once(started, 'line'), deploying]);
    // The process that passes the job's output to SSH stops reading it.
    const signalJob = (name: string) => onAll(`pgrep -f '^node .*agent.cjs job$' | xargs -r kill -${name}`);
    await signalJob('STOP');
    await letItGoOn();
    try {
      await eventually(async () => assert.equal(await visit(address), '200 three'), 60_000);
    } finally {
      await signalJob('CONT');
      await deploying;
    }
  });

  await t.test('a start script with Windows line endings is named, and runs once it is converted', async () => {
    rmSync(path.join(folder, 'Procfile'));
    writeFileSync(path.join(folder, 'start.sh'), '#!/bin/sh\r\nexec httpd -f -p 8080 -h /www\r\n', { mode: 0o755 });
    await commit('four', 'COPY start.sh .\nCMD ["./start.sh"]');
    assert.match(await git('push', 'deis', 'main'), /start\.sh has Windows line endings[^]*exit 1$/);
    const windowsScripts = { folder, names: ['start.sh'] };
    await assert.rejects(deploy(cluster, 'shop', { kind: 'docker', folder }), {
      windowsScripts,
      message: /^start\.sh has Windows/,
    });
    await operator.deploys.convertLineEnds(windowsScripts);
    await deploy(cluster, 'shop', { kind: 'docker', folder });
    assert.equal(await visit(address), '200 four');
  });

  await testChangesDuringBuild(t, cluster, 'shop');

  await t.test('a build that fails leaves its base on the other nodes, and the next one runs on it', async () => {
    // Unlike the rig's own images, one that Docker pushes has compressed layers.
    const base = 'team/base';
    const flatten = 'id=$(docker create python:3.13); docker export $id | docker import - $0; docker rm $id >&2';
    const tag = tagOf(await runOnComputer('sh', '-ec', flatten, base));
    await runOnComputer('docker', 'push', base);
    const siteWith = (build: string) =>
      folderOf({
        Dockerfile: `FROM ${base} AS build\nRUN ${build}\nFROM ${base}\nCOPY --from=build /page /www/index.html\nEXPOSE 8080\nCMD exec httpd -f -p 8080 -h /www\n`,
      });
    await assert.rejects(deploy(cluster, 'based', siteWith('false')), { code: 'buildFailed' });
    const listCopies = `docker images --quiet ${REPOSITORY}:${tag}`;
    await eventually(async () => assert.equal((await onAll(listCopies)).match(/\w+/g)?.length, 2), 120_000);
    assert.equal(await visit((await deploy(cluster, 'based', siteWith('printf five > /page'))).address), '200 five');
    await apps.destroy(id, 'based', context);
    await eventually(async () => assert.doesNotMatch(await onAll(listCopies), /\w/), 120_000);
  });

  await t.test('an election that outlasts the time to start is not blamed on the app', async () => {
    await apps.create(id, 'late', context);
    await apps.setConfig(id, 'late', { START_SECONDS: '20' }, context);
    const rule = `INPUT -p tcp --dport ${PORTS.swarm} -j REJECT --reject-with tcp-reset`;
    async function split(): Promise<void> {
      await eventually(async () => assert.match(await onAll('docker ps -q --filter label=deis.app=late'), /\w/));
      await onAll(`sleep 2; iptables -I ${rule}; sleep 20; iptables -D ${rule}`);
    }
    const [deployed] = await Promise.all([deploy(cluster, 'late', siteOf('late', { first: 'sleep 8' })), split()]);
    assert.equal(await visit(deployed.address), '200 late');
  });
});
