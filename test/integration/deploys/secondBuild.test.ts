import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { answering, Computer, textOf } from './computer';
import { MemoryCluster, NATIVE } from './memoryCluster';

async function open(t: TestContext, needed = 'apt-get') {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, {
    'package.json': '{"scripts":{"start":"node server.js"},"dependencies":{"express":"5"}}',
    'server.js': '',
    [NATIVE]: needed,
  });
  return { cluster, computer, dockerfile: () => readFileSync(path.join(computer.folder, 'Dockerfile'), 'utf8') };
}

describe('A build that lacks a compiler', () => {
  it('is repeated with one if the deploy has written the Dockerfile', async (t) => {
    const { cluster, computer } = await open(t);

    assert.match(textOf(await computer.deploy('', answering('Deploy'))), /is running/);

    assert.equal(cluster.builds, 2);
  });

  it('is repeated only once, and not by the next deploy', async (t) => {
    const { cluster, computer } = await open(t, 'a compiler that no draft has');

    await computer.deployAsApiCaller('shop');
    await computer.deployAsApiCaller('shop');

    assert.equal(cluster.builds, 3);
  });

  it('leaves a Dockerfile alone that the user has edited meanwhile', async (t) => {
    const { cluster, computer, dockerfile } = await open(t);
    cluster.before('prepareArchive', () => computer.write({ Dockerfile: 'FROM mine' }));

    assert.match(textOf(await computer.deployAsApiCaller('shop'), 'error'), /build has failed/);

    assert.equal(dockerfile(), 'FROM mine');
  });
});
