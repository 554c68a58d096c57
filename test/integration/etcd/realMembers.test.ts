import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { skipWithoutPackage } from '../../../practice/test/integration/programs';
import { temporaryFolder } from '../../../practice/test/integration/support';
import { recoverPlan } from '../../../src/core/nodes/recoverSteps';
import { withRetry } from '../../../src/core/steps/retry';
import { runPlan } from '../../../src/core/steps/runPlan';
import type { Clock } from '../../../src/core/ports/host';
import type { NodeConnection } from '../../../src/core/ports/nodeConnection';
import type { Step } from '../../../src/core/ports/step';
import { renderStaticMembers, STATIC_MEMBERS_FILE } from '../../../src/platforms/deis/bases/shared/staticMembers';
import { clientsOf } from '../../../src/platforms/deis/clients/clients';
import type { EtcdMember } from '../../../src/platforms/deis/clients/etcdApi';
import { onHealthyMember } from '../../../src/platforms/deis/clients/etcdMembers';
import { joinEtcdStep } from '../../../src/platforms/deis/nodes/joinEtcdStep';
import { leaveSteps } from '../../../src/platforms/deis/nodes/leaveSteps';
import { createDeisPlatform } from '../../../src/platforms/deis/platform';
import { runOnNodes, type NodesRun } from '../../nodesRun';
import { SUITE_LIMIT } from '../../suiteLimit';
import { removeFolder } from '../removeFolder';
import { RealNode } from './realNode';

const clock: Clock = {
  now: () => Date.now(),
  sleep: (ms, signal) => sleep(ms, undefined, signal === undefined ? {} : { signal }),
  deadline: () => ({ signal: new AbortController().signal, hasPassed: false, dispose: () => undefined }),
};

/** Nodes of the guide's size, each replaced as often as a test likes. */
class Members {
  readonly #folder = temporaryFolder();
  /** Another run of this test may be under way on this machine. */
  readonly #net = `127.${randomInt(1, 250)}.${randomInt(1, 250)}`;
  #made = 0;
  nodes: RealNode[] = [1, 2, 3, 4, 5].map((number) => this.#make(`deis-${number}`));
  /** Without the platform there is no Ceph to recover. */
  readonly work: NodesRun = runOnNodes(() => this.nodes, {
    clock,
    fleet: { getUnit: () => Promise.resolve(undefined) },
  });

  #make(name: string): RealNode {
    this.#made += 1;
    return new RealNode(name, `${this.#net}.${this.#made}`, path.join(this.#folder, String(this.#made)));
  }

  async form(): Promise<void> {
    const text = renderStaticMembers('deis-abcde', this.nodes);
    for (const node of this.nodes) {
      node.write(STATIC_MEMBERS_FILE, text);
      node.start();
    }
    await this.untilHealthy(ALL);
  }

  /** After an election or a slow write to the disk, a member is unhealthy for a moment. */
  async untilHealthy(names: readonly string[]): Promise<void> {
    while ((await this.healthy()).sort().join() !== names.join()) await sleep(100);
  }

  node(name: string): RealNode {
    const node = this.nodes.find((each) => each.name === name);
    assert.ok(node !== undefined);
    return node;
  }

  /** Names of the nodes whose etcd has quorum. */
  async healthy(): Promise<string[]> {
    const { etcd } = clientsOf(this.work.run);
    const { nodes } = this.work.run.provider;
    const answers = await Promise.all(
      this.nodes.map(async ({ name }) => {
        const node = await nodes.connect({ name } as Parameters<typeof nodes.connect>[0]).catch(() => undefined);
        return node !== undefined && (await etcd.isHealthy(node).catch(() => false)) ? [name] : [];
      }),
    );
    return answers.flat();
  }

  do(steps: readonly Step[]): Promise<void> {
    return runPlan(steps, this.work.run, { ownsSteps: false, onProgress: () => undefined });
  }

  /** Replace Node without the cloud: the lost member leaves etcd, a new droplet with its name and another address joins. */
  async replace(name: string): Promise<void> {
    const { run } = this.work;
    const old = this.node(name).privateAddress;
    const member = (await this.list()).find(({ peerUrls }) => peerUrls.includes(`http://${old}:2380`));
    if (member !== undefined) {
      await run.journal.change((journal) => {
        const { instanceId } = journal.nodes.find((each) => each.name === name) ?? {};
        const leaving = {
          privateAddress: old,
          memberId: member.id,
          ...(instanceId === undefined ? {} : { instanceId }),
        };
        journal.nodeChange = { verb: 'replace', node: name, leaving };
      });
      await this.do(leaveSteps(name).filter(({ id }) => id.endsWith('.leaveEtcd')));
    }
    const fresh = this.#make(name);
    this.nodes = this.nodes.map((node) => (node.name === name ? fresh : node));
    await run.journal.change((journal) => {
      for (const node of journal.nodes.filter((each) => each.name === name)) {
        node.privateAddress = fresh.privateAddress;
        node.publicAddress = fresh.publicAddress;
      }
    });
    await this.do([joinEtcdStep(name)]);
  }

  /** A new leader may have to be elected first. */
  #ask<T>(what: string, work: (node: NodeConnection) => Promise<T>): Promise<T> {
    const { run } = this.work;
    return withRetry(() => onHealthyMember(run, work), { clock, signal: run.signal, log: run.log, what });
  }

  list(): Promise<EtcdMember[]> {
    return this.#ask('list', (node) => clientsOf(this.work.run).etcd.listMembers(node));
  }

  write(key: string, value: string): Promise<void> {
    return this.#ask('write', (node) => clientsOf(this.work.run).etcd.setKey(node, key, value));
  }

  read(key: string): Promise<string | undefined> {
    return this.#ask('read', (node) => clientsOf(this.work.run).etcd.getKey(node, key));
  }

  async dispose(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.lose()));
    await removeFolder(this.#folder);
  }
}

const ALL = ['deis-1', 'deis-2', 'deis-3', 'deis-4', 'deis-5'];

describe('five real etcd members', { skip: skipWithoutPackage('etcd'), ...SUITE_LIMIT }, () => {
  let members: Members;
  before(async () => {
    members = new Members();
    await members.form();
    await members.write('/deis/platform/domain', 'apps.example.com');
  });
  after(() => members.dispose());

  it('Five real etcd members are five again after each of three replacements, and serve all the while', async () => {
    for (const name of ['deis-3', 'deis-1', 'deis-5']) {
      await members.node(name).lose();
      await members.write('/deis/lost', name);
      await members.replace(name);

      await members.untilHealthy(ALL);
      assert.equal((await members.list()).length, 5);
      assert.equal(await members.read('/deis/lost'), name);
    }
    assert.equal(await members.read('/deis/platform/domain'), 'apps.example.com');
  });

  it('Recovery after the loss of three etcd members keeps the newest data, also after a reboot, and ends with five members', async () => {
    await members.write('/deis/last', 'written');
    await Promise.all(['deis-2', 'deis-3', 'deis-4'].map((name) => members.node(name).lose()));

    await members.do(recoverPlan(createDeisPlatform(), false));
    await members.untilHealthy(['deis-1', 'deis-5']);
    await members.node('deis-1').reboot();
    await members.node('deis-5').reboot();
    await members.untilHealthy(['deis-1', 'deis-5']);

    assert.equal((await members.list()).length, 2, 'a reboot founds no cluster of its own');
    assert.equal(await members.read('/deis/last'), 'written');
    for (const name of ['deis-2', 'deis-3', 'deis-4']) await members.replace(name);
    await members.untilHealthy(ALL);
    assert.equal(await members.read('/deis/platform/domain'), 'apps.example.com');
  });

  it('An etcd cluster recovers from a single member that is left', async () => {
    await Promise.all(ALL.slice(1).map((name) => members.node(name).lose()));

    await members.do(recoverPlan(createDeisPlatform(), false));
    for (const name of ['deis-2', 'deis-3']) await members.replace(name);

    await members.untilHealthy(ALL.slice(0, 3));
    assert.equal(await members.read('/deis/platform/domain'), 'apps.example.com');
  });
});
