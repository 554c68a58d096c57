import assert from 'node:assert/strict';
import { REPOSITORY, tagOf } from '../../../../src/agent/deploy/registry';
import { run } from '../../../base/program';
import { eventually } from '../../rig/eventually';
import { context } from '../../rig/window';
import { deploy, folderOf, visit } from '../apps';
import type { AppsCluster } from '../cluster';

export async function testBaseImage(cluster: AppsCluster): Promise<void> {
  const { id, apps, onAll } = cluster;
  // Unlike the rig's own images, one that Docker pushes has compressed layers.
  const base = 'team/base';
  const flatten = 'id=$(docker create python:3.13); docker export $id | docker import - $0; docker rm $id >&2';
  const tag = tagOf(await run('sh', '-ec', flatten, base));
  await run('docker', 'push', base);
  const siteWith = (build: string) =>
    folderOf({
      Dockerfile: `FROM ${base} AS build\nRUN ${build}\nFROM ${base}\nCOPY --from=build /page /www/index.html\nEXPOSE 8080\nCMD exec httpd -f -p 8080 -h /www\n`,
    });
  await assert.rejects(deploy(cluster, 'based', siteWith('false')), { code: 'buildFailed' });
  const listCopies = `docker images --quiet ${REPOSITORY}:${tag}`;
  await eventually(async () => assert.equal((await onAll(listCopies)).length, 2), 120_000);
  assert.equal(await visit((await deploy(cluster, 'based', siteWith('printf five > /page'))).address), '200 five');
  await apps.destroy(id, 'based', context);
  await eventually(async () => assert.deepEqual(await onAll(listCopies), []), 120_000);
}
