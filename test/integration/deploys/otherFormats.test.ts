/** What the gate makes of the nodes' scan. `gate.test.ts` sends its refusals through every entrance. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { Computer } from './computer';
import { MemoryCluster } from './memoryCluster';
import { openTerminal } from './terminal';

async function openShop(t: TestContext) {
  const cluster = await MemoryCluster.start(t);
  await new Computer(t, cluster, { Dockerfile: 'FROM base\nEXPOSE 80\nCMD ["serve"]\n' }).deployAsApiCaller('shop');
  const [node] = cluster.nodes.nodes;
  /** The first node reports a process of the current release, and gives this answer about its files. */
  async function answer(found: object): Promise<void> {
    const version = cluster.record('shop').releases[0]?.version ?? 0;
    node.report.containers = [{ id: 'a', app: 'shop', type: 'web', number: 1, version, state: 'up' }];
    node.writtenData = [found];
    await cluster.nodes.pass(3);
  }
  return { answer, ...(await openTerminal(cluster)) };
}

describe('The rule for files', () => {
  it("refuses to erase Node-RED's flows, until their folder is dismissed", async (t) => {
    const { answer, refusalOf, stdoutOf } = await openShop(t);
    const write = (file: string) => answer({ type: 'web', workDir: '/app', files: [file] });
    await write('/root/.node-red/flows.json');
    const refusal = await refusalOf('config:set', 'A=1');
    assert.match(refusal, /the files in \/root\/\.node-red \(such as \/root\/\.node-red\/flows\.json\)/);
    await stdoutOf(`config:set ${/--dismiss \w+/.exec(refusal)?.[0]}`, 'A=1');
    await write('/root/.node-red/flows_cred.json');
    await stdoutOf('config:set', 'A=2');
    await write('/app/uploads/song.mp3');
    assert.match(await refusalOf('ps:restart'), /\/app\/uploads/);
  });

  it('refuses if a node answers but fails to check, and only warns of too many files', async (t) => {
    const { answer, refusalOf, deis } = await openShop(t);
    await answer({ garbled: true });
    const refusal = await refusalOf('ps:restart');
    assert.match(refusal, /could not be checked on .*Try again.*--erase-data/);
    assert.doesNotMatch(refusal, /--dismiss/);
    await answer({ unchecked: 'it has written too many files' });
    const { code, stderr } = await deis('ps:restart');
    assert.equal(code, 0, stderr);
    assert.match(stderr, /too many files/);
  });
});
