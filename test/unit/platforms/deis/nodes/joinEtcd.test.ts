import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterError } from '../../../../../src/core/model/errors';
import { explainFailure } from '../../../../../src/core/provision/explain';
import { listForJoin } from '../../../../../src/platforms/deis/clients/etcdMembers';
import { joinEtcdStep } from '../../../../../src/platforms/deis/nodes/joinEtcdStep';
import { runPlan } from '../../../../../src/core/steps/runPlan';
import type { Run } from '../../../../../src/core/ports/step';
import type { EtcdApi } from '../../../../../src/platforms/deis/clients/etcdApi';
import { runOnNodes, type BareNode } from '../../../../nodesRun';
import { FakeClock } from '../../../fakes/fakeClock';
import { clientsOf } from '../../../../../src/platforms/deis/clients/clients';
import { createDeisPlatform } from '../../../../../src/platforms/deis/platform';

const MINUTE_MS = 60_000;
const NUMBERS = [1, 2, 3, 4];

const nodeAt = (number: number): BareNode => ({
  name: `deis-${number}`,
  publicAddress: `198.51.100.${number}`,
  privateAddress: `10.132.0.${number}`,
  isUp: true,
  exec: () => Promise.resolve({ exitCode: 0, signal: null, stdout: String(number).repeat(32), stderr: '' }),
  request: () => Promise.reject(new Error('not part of this test')),
});

describe('A new member of etcd', () => {
  it('A quorum that is lost while the new member starts is named within 10 minutes', async () => {
    const clock = new FakeClock();
    const lostAt = clock.now() + 1_000;
    const etcd: Partial<EtcdApi> = {
      isHealthy: () => Promise.resolve(clock.now() < lostAt),
      listMembers: () =>
        Promise.resolve(
          NUMBERS.map((number) => ({
            id: String(number),
            name: number === 4 ? '' : String(number).repeat(32), // The last one has not started.
            peerUrls: [`http://10.132.0.${number}:2380`],
            clientUrls: [],
          })),
        ),
    };
    const { run } = runOnNodes(() => NUMBERS.map(nodeAt), { clock });
    await run.journal.change((journal) => {
      journal.isFormed = true;
    });
    const cluster: Run = { ...run, platform: createDeisPlatform({ ...clientsOf(run), etcd: etcd as EtcdApi }) };
    const options = { ownsSteps: false, onProgress: () => undefined, explain: explainFailure };

    await assert.rejects(runPlan([joinEtcdStep('deis-4')], cluster, options), { code: 'quorumLost' });

    const minutes = (clock.now() - lostAt) / MINUTE_MS;
    assert.ok(minutes < 10, `it took ${minutes} minutes`);
  });

  it('The second member of etcd can join although the last nodes of the cluster were rebuilt and have other host keys', async () => {
    const members = NUMBERS.slice(0, 2).map((number) => ({
      id: String(number),
      name: number === 2 ? '' : String(number).repeat(32), // The second one has not started, so there is no majority.
      peerUrls: [`http://10.132.0.${number}:2380`],
      clientUrls: [],
    }));
    const { run } = runOnNodes(() => NUMBERS.map(nodeAt), { clock: new FakeClock() });
    const etcd: Partial<EtcdApi> = {
      isHealthy: () => Promise.resolve(false),
      listMembers: () => Promise.resolve(members),
    };
    const { nodes } = run.provider;
    const connect: typeof nodes.connect = (endpoint, signal) =>
      endpoint.name === 'deis-1'
        ? nodes.connect(endpoint, signal)
        : Promise.reject(new ClusterError(`${endpoint.name} was rebuilt.`, { code: 'hostKeyChanged' }));
    const provider = { ...run.provider, nodes: { ...nodes, connect } };
    const platform = createDeisPlatform({ ...clientsOf(run), etcd: etcd as EtcdApi });

    assert.deepEqual(await listForJoin({ ...run, provider, platform }), members);
  });

  it('If another node was deleted before a new one has joined, the error names the commands that end Add Node and replace the deleted node', async () => {
    const { run } = runOnNodes(() => NUMBERS.map((number) => ({ ...nodeAt(number), isUp: number !== 2 })), {
      clock: new FakeClock(),
    });
    await run.journal.change((journal) => {
      journal.nodeChange = { verb: 'add', node: 'deis-4' };
    });
    const etcd: Partial<EtcdApi> = {
      isHealthy: () => Promise.resolve(true),
      getSelf: ({ endpoint }) => Promise.resolve({ id: endpoint.name.slice(-1), name: '', isLeader: false }),
      listMembers: () =>
        Promise.resolve(
          [1, 2, 3].map((number) => ({
            id: String(number),
            name: String(number).repeat(32),
            peerUrls: [`http://10.132.0.${number}:2380`],
            clientUrls: [],
          })),
        ),
    };
    const platform = createDeisPlatform({ ...clientsOf(run), etcd: etcd as EtcdApi });

    await assert.rejects(joinEtcdStep('deis-4').apply({ ...run, platform }), {
      code: 'quorumLost',
      message: /only 2 of 3 members are up.*run Remove Node on deis-4 instead, then Replace Node on the deleted one\.$/,
    });
  });
});
