import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { describe, it, type TestContext } from 'node:test';
import { signalContainer } from '../../../src/agent/docker/containers';
import { AgentError } from '../../../src/agent/errors';
import { IdleTimeoutError } from '../../../src/agent/system/http';
import { fallBackTo, reportIfUnexpected } from '../../../src/agent/system/unexpected';
import { FakeCluster } from './fakes/fakeCluster';
import { refuse } from './fakes/fakeDocker';

async function journalOf(test: TestContext, work: (cluster: FakeCluster) => Promise<unknown>): Promise<string[]> {
  const cluster = new FakeCluster(test);
  await cluster.run(() => work(cluster));
  return cluster.nodes[0].log;
}

describe('An error after which the agent goes on', () => {
  it('reaches the journal once, with its stack, although each has another id', async (test) => {
    const journal = await journalOf(test, async (cluster) => {
      let id = '';
      cluster.intercept(/kill$/, () => refuse(500, `cannot kill ${id}: the shim is gone`));
      for (id of ['4f2a91', 'c07be3', '99d1aa']) await signalContainer(id, 'SIGTERM');
    });
    assert.equal(journal.length, 1);
    assert.match(journal.join(), /unexpected error.*cannot kill 4f2a91: the shim is gone\n +at /);
  });

  it('is not logged if it is part of everyday work', async (test) => {
    const journal = await journalOf(test, async () => {
      assert.equal(await readFile('/gone', 'utf8').catch(fallBackTo('')), '');
      await signalContainer('gone', 'SIGTERM');
      for (const error of [new AgentError('noQuorum', ''), new IdleTimeoutError(), AbortSignal.abort().reason])
        reportIfUnexpected(error);
    });
    assert.deepEqual(journal, []);
  });

  it('is logged without the text that a parser has refused', async (test) => {
    const journal = await journalOf(test, () => Promise.resolve('hunter2').then(JSON.parse).catch(reportIfUnexpected));
    assert.match(journal.join(), /SyntaxError/);
    assert.doesNotMatch(journal.join(), /hunter/);
  });
});
