import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createEtcdApi } from '../../../../../src/platforms/deis/clients/etcdClient';
import { ClusterError } from '../../../../../src/core/model/errors';
import { recordedReply, trace } from '../../../core/parse/traces';
import { createNode, reply } from '../../../adapters/nodeStub';

const hasCode =
  (code: ClusterError['code']) =>
  (error: unknown): boolean =>
    ClusterError.is(error, code);

describe('The etcd API of a node', () => {
  it('the health check tells whether etcd has quorum', async () => {
    const etcd = createEtcdApi();
    assert.equal(await etcd.isHealthy(createNode(() => recordedReply('etcd/health-5up.json')).node), true);
    assert.equal(await etcd.isHealthy(createNode(() => recordedReply('no-quorum/etcd-health.json')).node), false);
    assert.equal(await etcd.isHealthy(createNode(() => reply(503, 'no leader')).node), false);
  });

  it('the default port is tried first, then the older one, and the port that answers is cached', async () => {
    const etcd = createEtcdApi();
    const { node, requests } = createNode(({ target }) =>
      'port' in target && target.port === 4001
        ? recordedReply('etcd/members-5up.json')
        : new Error('Channel open failure: Connection refused'),
    );

    assert.equal((await etcd.listMembers(node)).length, 5);
    assert.equal((await etcd.listMembers(node)).length, 5);
    assert.deepEqual(
      requests.map(({ target }) => target),
      [{ port: 2379 }, { port: 4001 }, { port: 4001 }],
    );
  });

  it('a call rejects with etcdUnavailable if no port answers, and a timeout is not repeated', async () => {
    const etcd = createEtcdApi();
    await assert.rejects(etcd.listMembers(createNode(() => new Error('refused')).node), hasCode('etcdUnavailable'));
    const silent = createNode(() => new ClusterError('late', { code: 'timedOut' }));
    await assert.rejects(etcd.listMembers(silent.node), hasCode('etcdUnavailable'));
    assert.equal(silent.requests.length, 1);
  });

  it('a lost SSH connection keeps its error code', async () => {
    const { node } = createNode(() => new ClusterError('cut', { code: 'sshClosed' }));
    await assert.rejects(createEtcdApi().isHealthy(node), hasCode('sshClosed'));
  });

  it('a key is read with quorum, since other reads may be old', async () => {
    const { node, requests } = createNode(() => recordedReply('etcd/keys-get-quorum.json'));
    assert.equal(await createEtcdApi().getKey(node, '/deis/platform/domain'), '2');
    assert.equal(requests[0]?.path, '/v2/keys/deis/platform/domain?quorum=true');
  });

  it('a missing key is undefined', async () => {
    const { node } = createNode(() => recordedReply('etcd/keys-get-missing.json'));
    assert.equal(await createEtcdApi().getKey(node, '/lab/none'), undefined);
  });

  it('a value with special characters is written unchanged', async () => {
    const { node, requests } = createNode(() => reply(201, trace('etcd/keys-put.json')));
    const value = 'a=b&c+d %\n✓';

    await createEtcdApi().setKey(node, '/deis/platform/a key', value);

    assert.equal(requests[0]?.path, '/v2/keys/deis/platform/a%20key');
    assert.equal(requests[0].body?.contentType, 'application/x-www-form-urlencoded');
    assert.equal(new URLSearchParams(requests[0].body.text).get('value'), value);
  });

  it('reads and writes without quorum reject with quorumLost', async () => {
    const etcd = createEtcdApi();
    const { node } = createNode(({ method }) =>
      recordedReply(method === 'PUT' ? 'no-quorum/etcd-put.json' : 'no-quorum/etcd-get-quorum.json'),
    );
    await assert.rejects(etcd.setKey(node, '/a', 'b'), hasCode('quorumLost'));
    await assert.rejects(etcd.getKey(node, '/a'), hasCode('quorumLost'));
  });

  it('a read or write that failed with the leader succeeds, because it is sent again to the new leader', async () => {
    const etcd = createEtcdApi();
    const failingOnce = (success: string): ReturnType<typeof createNode>['node'] => {
      let calls = 0;
      return createNode(() => recordedReply(calls++ === 0 ? 'no-quorum/etcd-put.json' : success)).node;
    };

    await etcd.setKey(failingOnce('etcd/keys-get-quorum.json'), '/a', 'b');
    await etcd.deleteKey(failingOnce('etcd/keys-get-quorum.json'), '/a');
    assert.equal(await etcd.getKey(failingOnce('etcd/keys-get-quorum.json'), '/a'), '2');
  });

  it('an invalid key is refused before a request', async () => {
    const { node, requests } = createNode(() => reply(200));
    for (const key of ['', 'deis', '/', '/deis/../fleet', '/deis//x', '/deis/']) {
      await assert.rejects(createEtcdApi().getKey(node, key), hasCode('invalidInput'), key);
    }
    assert.equal(requests.length, 0);
  });

  it('the leader is recognized by its own statistics', async () => {
    const { node } = createNode(() => recordedReply('etcd/stats-self-leader.json'));
    assert.equal((await createEtcdApi().getSelf(node)).isLeader, true);
  });
});
