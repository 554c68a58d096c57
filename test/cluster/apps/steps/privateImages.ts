import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { registryLoginsSecret } from '../../../../src/core/model/cluster/secretKeys';
import { eventually } from '../../rig/eventually';
import { PRIVATE_IMAGE } from '../../rig/privateImage.mjs';
import { context, secretsOf, storageOf } from '../../rig/window';
import { deploy, folderOf, siteOf, visit } from '../apps';
import { CLUSTER, withOneProcess, type AppsCluster } from '../cluster';

const SLOW_TO_END = `sh -c 'trap "sleep 1; echo finished; exit" TERM; sleep 1000 & wait'`;

export async function testPrivateImages(cluster: AppsCluster, t: TestContext): Promise<void> {
  const { id, apps } = cluster;
  await t.test('The login for a private image is asked for until it is right, and then remembered', async () => {
    await secretsOf(CLUSTER).delete(registryLoginsSecret(id)); // A lab keeps its cluster between runs.
    const source = { kind: 'image', image: PRIVATE_IMAGE.name, counts: { web: 1 } } as const;
    await assert.rejects(deploy(cluster, 'pulled', source), /The registry refused/);
    const passwords = ['wrong', PRIVATE_IMAGE.password];
    const askForLogin = () =>
      Promise.resolve({ username: PRIVATE_IMAGE.user, password: passwords.shift() ?? assert.fail() });
    const { address } = await deploy(cluster, 'pulled', source, { askForLogin });
    assert.match(await visit(address), /^200 private/);
    assert.equal((await deploy(cluster, 'pulled', source)).isAnswering, true);
    assert.ok(!readFileSync(path.join(storageOf(CLUSTER), 'engine.log'), 'utf8').includes(PRIVATE_IMAGE.password));
  });

  await t.test('A private base image gets its login too, and an app may have workers only', async () => {
    await secretsOf(CLUSTER).delete(registryLoginsSecret(id));
    const Dockerfile = `ARG BASE=${PRIVATE_IMAGE.name}\nFROM $BASE AS site\nFROM busybox\nCOPY --from=site /www /www\n`;
    const source = folderOf({ Dockerfile, Procfile: `worker: ${SLOW_TO_END} && true\n` });
    await assert.rejects(deploy(cluster, 'working', source), { code: 'buildFailed', line: 2 });
    const askForLogin = () => Promise.resolve({ username: PRIVATE_IMAGE.user, password: PRIVATE_IMAGE.password });
    const { release, address, hasOnlyWorkers } = await deploy(cluster, 'working', source, { askForLogin });
    assert.deepEqual([release, hasOnlyWorkers], [1, true]);
    assert.match(await visit(address), /^503 /);
  });

  await t.test("A Procfile's command gets SIGTERM, and time to end", async () => {
    const node = await eventually(
      async () => (await cluster.look()).processes?.find(({ app }) => app === 'working')?.node ?? assert.fail(),
    );
    const stop = 'docker logs "$(docker stop "$(docker ps --quiet --filter name=working_)")"';
    assert.equal(await cluster.onNode(node, 'sh', '-c', stop), 'finished');
  });

  await t.test('A release that drops a process type says so, and START_SECONDS limits its start', async () => {
    await apps.setConfig(id, 'working', { START_SECONDS: '2' }, context);
    let output = '';
    await assert.rejects(
      deploy(cluster, 'working', withOneProcess(siteOf('late', { first: 'sleep 1000' })), {
        write: (text) => (output += text),
      }),
      /did not listen on port 8080 within 2 s/,
    );
    assert.match(output, /Warning: This release has no process type worker/);
  });
}
