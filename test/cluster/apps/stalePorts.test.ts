import assert from 'node:assert/strict';
import { it } from 'node:test';
import { UNITS } from '../../../src/protocol';
import { eventually } from '../rig/eventually';
import { visitNode } from '../rig/visitRouter';
import { deploy, siteOf } from './apps';
import { emptyCluster, findLeader } from './cluster';

it("A router that has missed a restart of Docker does not reach the next owner of a process's port", async (t) => {
  const undo: (() => Promise<unknown>)[] = [];
  // This hook comes first, because it needs the cluster open.
  t.after(async () => {
    for (const step of undo) await step();
  });
  const cluster = await emptyCluster(t);
  const shell = (node: { name: string }, script: string) => cluster.onNode(node.name, 'sudo', 'sh', '-c', script);
  await deploy(cluster, 'first', siteOf('first'));

  const { leader: current, followers } = await findLeader(cluster);
  const [restarted = assert.fail(), outdated = assert.fail()] = followers;
  const listed = await shell(restarted, 'docker ps --filter name=first --format "{{.Image}} {{.Ports}}"');
  const [, image, target] = /^(\S+) .*?([\d.]+:\d+)->/.exec(listed) ?? assert.fail(listed);
  const fetchFrom = (node: { name: string }) => shell(node, `timeout 3 busybox wget -qO- http://${target}/ || true`);

  // Without its agent, the router keeps its ports for as long as the test needs.
  undo.unshift(() => shell(outdated, `systemctl start ${UNITS.agent}`));
  await shell(outdated, `systemctl stop ${UNITS.agent}`);
  // Swarm must not give the port to another process of the same app.
  undo.unshift(() => shell(restarted, 'docker rm -f second; docker node update --availability active $(hostname)'));
  await shell(
    restarted,
    `docker node update --availability pause $(hostname); docker kill $(docker ps -q); systemctl restart docker
    docker run -d --name second -p ${target}:8080 ${image} sh -c 'printf second > index.html; exec httpd -f -p 8080'`,
  );

  await eventually(async () => assert.equal(await fetchFrom(current), 'second'));
  assert.equal(await fetchFrom(outdated), '');
  for (let count = 0; count < 12; count++) assert.equal(await visitNode(outdated.address, 'first.localhost'), 'first');

  await shell(outdated, `systemctl start ${UNITS.agent}`);
  await eventually(async () => assert.equal(await fetchFrom(outdated), 'second'));
});
