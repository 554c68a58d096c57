/** Computers that manage one cluster of the tiny platform. Its roster is kept by the agent's real code. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { addAccessKey, revokeAccessKey } from '../../../../../src/agent/access/accessKeys';
import type { Agent } from '../../../../../src/agent/apps/agent';
import { createClusterRecord } from '../../../../../src/agent/cluster/clusterRecord';
import { endLease, readRoster, renewLease, storeRoster, takeLease } from '../../../../../src/agent/access/roster';
import { AgentError } from '../../../../../src/agent/errors';
import { createOperator } from '../../../../../src/core/createOperator';
import type { SshKey } from '../../../../../src/core/model/machines/cloud';
import { ClusterError } from '../../../../../src/core/model/errors';
import { newJournal, type Journal } from '../../../../../src/core/model/cluster/journal';
import { privateKeySecret } from '../../../../../src/core/model/cluster/secretKeys';
import { publicKeyOf } from '../../../../../src/core/operations/listedKeys';
import { JournalFile, JournalFolder } from '../../../../../src/core/steps/journalFile';
import type { Clock } from '../../../../../src/core/ports/host';
import type { Provider } from '../../../../../src/core/ports/provider';
import type { RosterStore } from '../../../../../src/core/ports/access';
import { fingerprintOf } from '../../../../../src/core/ssh/keys/sshFormat';
import { onAnyNode } from '../../../../../src/core/ssh/nodes';
import { VERSION } from '../../../../../src/protocol';
import { SETTINGS, SPEC } from '../../../../samples';
import { FakeCluster } from '../../../../unit/agent/fakes/fakeCluster';
import { FakeLog, FakeSecrets } from '../../../../unit/fakes/fakeWorld';
import { FakeObserver, OWN_KEY } from '../../../../unit/fakes/harness';
import { TinyWorld, unused } from '../platform/tinyWorld';

export const ID = 'tiny-abc';
export const context = { signal: new AbortController().signal, report: () => undefined };
const RENEW_MS = 20_000;

export class Computers {
  readonly world = new TinyWorld();
  readonly agents: FakeCluster;
  readonly accountKeys = new Map<string, SshKey>();
  /** False: the computers act like version 0.3.0, which knows no roster. */
  knowsRoster = true;
  hasQuorum = true;
  /** Nodes whose agent does not follow the list of keys, with the fingerprints that they keep. */
  readonly stuck = new Map<string, readonly string[]>();
  /** Awaited before a machine is created or deleted. */
  onCall: (call: 'create' | 'delete') => unknown = () => undefined;

  constructor(private readonly test: TestContext) {
    this.agents = new FakeCluster(test);
    for (const node of this.agents.nodes) node.report = { agentVersion: VERSION };
  }

  /** Resolves with the computer that has created a cluster of five nodes. */
  async start() {
    await this.agents.start();
    await this.agents.run(createClusterRecord);
    await this.agents.pass(3);
    const first = await this.open();
    const spec = { ...SPEC, platform: 'swarm', prefix: 'tiny', installPlatform: false } as const;
    await first.write({ ...newJournal(ID, spec, { accountUuid: '', createdAt: 1 }), bootstrapHostKey: 'first' });
    await first.secrets.store(privateKeySecret(ID), OWN_KEY.privateKey);
    await first.operator.clusters.resume(ID, context);
    return first;
  }

  get machineIds(): number[] {
    return [...this.world.machines.keys()];
  }

  /** `link` lets the computer lose its network or sleep. Nothing renews a lease in the background. */
  async open() {
    const storageFolder = await mkdtemp(path.join(os.tmpdir(), 'deis-computer-'));
    const secrets = new FakeSecrets();
    const folder = new JournalFolder(storageFolder);
    const link = { isUp: true, sleptMs: 0 };
    const provider = this.#provider(link);
    const roster = this.#roster(link);
    const operator = await createOperator({
      openProvider: () => Promise.resolve(provider),
      platformOf: () => ({ ...this.world.platform, ...(this.knowsRoster && { roster }) }),
      accountOf: () => assert.fail('This provider has no accounts.'),
      deployTools: unused('deployTools'),
      planner: unused('planner'),
      userTools: unused('userTools'),
      settings: () => SETTINGS,
      storageFolder,
      secrets,
      log: new FakeLog(),
      observer: new FakeObserver(),
    });
    this.test.after(async () => {
      operator.dispose();
      await rm(storageFolder, { recursive: true, force: true, maxRetries: 3 });
    });
    const read = () => folder.read(ID);
    return {
      operator,
      secrets,
      link,
      read,
      write: (journal: Journal) => new JournalFile(folder.fileOf(ID), journal).change(() => undefined),
      machineIds: async () => (await read()).nodes.map(({ instanceId = 0 }) => instanceId).sort((a, b) => a - b),
    };
  }

  onAgent<T>(work: (agent: Agent) => Promise<T>): Promise<T> {
    return this.agents.on(this.agents.nodes[0], work).catch((error: unknown) => {
      if (!(error instanceof AgentError)) throw error;
      throw new ClusterError(error.message, { code: error.code === 'busy' ? 'locked' : 'invalidInput' });
    });
  }

  async #keysOn(node: string): Promise<readonly string[]> {
    return this.stuck.get(node) ?? (await this.onAgent(readRoster)).keys.map(({ fingerprint }) => fingerprint);
  }

  #roster(link: { isUp: boolean }): RosterStore {
    const call = async <T>(work: (agent: Agent) => Promise<T>, needsQuorum = true): Promise<T> => {
      if (link.isUp && (this.hasQuorum || !needsQuorum)) return await this.onAgent(work);
      throw new ClusterError('No leader answers.', { code: 'sshUnreachable' });
    };
    const members = () => [...this.world.club];
    return {
      read: (run) =>
        onAnyNode(run, async () => ({
          ...(await call(readRoster, false)),
          members: members(),
          isCurrent: this.hasQuorum,
        })),
      store: (_, roster, leaseId) => call((agent) => storeRoster(agent, { roster, leaseId })),
      takeLease: async (_, id, work) => ({
        ...(await call((agent) => takeLease(agent, { id, work }))),
        members: members(),
      }),
      renewLease: async (_, id) => void (await call((agent) => renewLease(agent, id))),
      endLease: async (_, id) => void (await call(() => endLease(id))),
      addKey: async (_, key) => (await call((agent) => addAccessKey(agent, key))).keys,
      revokeKey: async (_, fingerprint, by) =>
        (await call((agent) => revokeAccessKey(agent, { fingerprint, by }))).keys,
      readAppliedKeys: (node) => this.#keysOn(node.endpoint.name),
    };
  }

  #provider(link: { sleptMs: number }): Provider {
    const { cloud, clock: time, nodes, dialer, discovery, outside, names } = this.world.provider;
    const clock: Clock = {
      now: () => time.now() + link.sleptMs,
      // The fake clock would run ahead while real files are written.
      deadline: (_ms, signal = context.signal) => ({ signal, hasPassed: false, dispose: () => undefined }),
      async sleep(ms, signal = context.signal) {
        await (ms === RENEW_MS ? once(signal, 'abort') : time.sleep(ms, signal));
        signal.throwIfAborted();
      },
    };
    let lastKeyId = 0;
    return {
      clock,
      dialer,
      discovery,
      outside,
      names,
      nodes: {
        ...nodes,
        connect: async (endpoint) => {
          const connection = await nodes.connect(endpoint);
          const keys = await this.#keysOn(endpoint.name);
          if (keys.length === 0 || keys.includes(publicKeyOf(endpoint.privateKey).fingerprint)) return connection;
          throw new ClusterError('The key was rejected.', { code: 'sshAuthFailed' });
        },
      },
      cloud: {
        ...cloud,
        createMachines: async (request) => {
          const machines = (await cloud.createMachines?.(request)) ?? [];
          await this.onCall('create');
          return machines;
        },
        deleteMachine: async (id) => {
          await cloud.deleteMachine?.(id);
          await this.onCall('delete');
        },
        listSshKeys: () => Promise.resolve([...this.accountKeys.values()]),
        getSshKey: (fingerprint) => Promise.resolve(this.accountKeys.get(fingerprint)),
        createSshKey: (name, publicKey) => {
          const key = { id: ++lastKeyId, name, publicKey, fingerprint: fingerprintOf(publicKey) };
          this.accountKeys.set(key.fingerprint, key);
          return Promise.resolve(key);
        },
        deleteSshKey: (id) => {
          for (const key of this.accountKeys.values()) if (key.id === id) this.accountKeys.delete(key.fingerprint);
          return Promise.resolve();
        },
      },
    };
  }
}
