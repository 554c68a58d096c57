import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { it } from 'node:test';
import { createOperator } from '../../../../../src/core/createOperator';
import { ClusterError } from '../../../../../src/core/model/errors';
import type { ServerLogin } from '../../../../../src/core/model/machines/serverLogin';
import { partOf } from '../../../../../src/core/ports/cloud';
import type { Platform } from '../../../../../src/core/ports/platform';
import type { Provider } from '../../../../../src/core/ports/provider';
import type { Servers } from '../../../../../src/core/ports/servers';
import { createObserver } from '../../../../../src/core/watch/observer';
import { knownServers } from '../../../../../src/providers/servers/knownServers';
import { createMachines } from '../../../../../src/providers/servers/machines';
import { onMessage } from '../../../../onMessage';
import { SETTINGS, SPEC } from '../../../../samples';
import { TinyWorld, unused } from './tinyWorld';

const context = { signal: new AbortController().signal, report: () => undefined };
const addressOf = (number: number): string => `192.0.2.${number}`;

const loginOf = (number: number, hostKey = 'first'): ServerLogin => ({
  name: `web${number}`,
  host: addressOf(number),
  port: 22,
  user: 'ada',
  keyFiles: [],
  identitiesOnly: false,
  hostKeys: [hostKey],
  jumps: [],
});

/** Servers that remember what is done to them. */
class TinyServers implements Servers {
  /** By name: the last parts of the addresses that its firewall admits. */
  readonly claimed = new Map<string, string>();
  readonly withoutMirror = new Set<string>();
  readonly undoneWith: string[] = [];

  check: Servers['check'] = ({ logins }) => {
    const servers = logins.map((login) => ({ login, publicAddress: login.host, privateAddress: login.host }));
    return Promise.resolve({ servers, obstacles: [], table: '', changes: [] });
  };

  open: Servers['open'] = (_node, { login: { name, hostKeys } }) => {
    const rulesOf = (members: readonly string[]): string =>
      members
        .map((each) => each.split('.')[3])
        .sort()
        .join();
    return {
      readStage: () => Promise.resolve(this.claimed.has(name) ? 'claimed' : 'free'),
      claim: () => Promise.resolve(void this.claimed.set(name, '')),
      install: () =>
        this.withoutMirror.has(name)
          ? Promise.reject(new ClusterError('No mirror.', { code: 'commandFailed' }))
          : Promise.resolve(),
      isProtected: ({ members }) => Promise.resolve(this.claimed.get(name) === rulesOf(members)),
      protect: ({ members }) => Promise.resolve(void this.claimed.set(name, rulesOf(members))),
      readKept: () => Promise.resolve([]),
      undo: () => {
        this.claimed.delete(name);
        this.undoneWith.push(`${name} ${hostKeys.join()}`);
        return Promise.resolve([]);
      },
    };
  };
}

it("Core changes the nodes of a cluster on the user's servers", async (story) => {
  const world = new TinyWorld();
  const servers = new TinyServers();
  const folder = await mkdtemp(path.join(os.tmpdir(), 'deis-tiny-'));
  const names = Array.from({ length: 9 }, () => '');
  await partOf(world.provider, 'creation').createMachines({ ...SPEC, names, tags: [], sshKeyIds: [], userData: '' });
  const power = (number: number, type: 'power_on' | 'power_off') => world.provider.cloud.actOnMachine(number, type);
  const { clock, dialer, discovery, outside, nodes, names: nameApi } = world.provider;
  const cloud = createMachines(knownServers(folder), unused('logins'), folder);
  const provider: Provider = { clock, dialer, discovery, outside, nodes, names: nameApi, cloud, servers };
  const platform: Platform = {
    ...world.platform,
    planning: { ...world.platform.planning, onServers: unused('software') },
    repairs: { parts: [], subject: '', asks: '' },
  };
  const ignore = (): void => undefined;
  const log = { debug: ignore, info: ignore, warn: ignore, error: ignore };
  const openProvider = () => Promise.resolve(provider);
  const operator = await createOperator({
    openProvider,
    platformOf: () => platform,
    accountOf: () => assert.fail('Servers have no account.'),
    deployTools: unused('deployTools'),
    planner: unused('planner'),
    userTools: unused('userTools'),
    settings: () => SETTINGS,
    storageFolder: folder,
    secrets: { get: () => Promise.resolve(undefined), store: () => Promise.resolve(), delete: () => Promise.resolve() },
    log,
    observer: createObserver({ providers: openProvider, log, cacheFolder: path.join(folder, 'seen') }),
  });
  story.after(async () => {
    operator.dispose();
    await rm(folder, { recursive: true, force: true, maxRetries: 3 });
  });
  const place = { provider: 'servers', platform: 'swarm', prefix: 'tiny', bootstrap: 'static' } as const;
  const logins = [1, 2, 3, 4, 5].map((number) => loginOf(number));
  const { id } = await operator.clusters.create({ ...SPEC, ...place, servers: logins }, context);

  await story.test('replaces a dead node while another is dead, and says what is left to do', async () => {
    await Promise.all([power(1, 'power_off'), power(2, 'power_off')]);

    const { notes = [], cluster } = await operator.members.replace(id, 'tiny-1', context, loginOf(6));

    assert.match(
      notes.join(),
      /still on ada@192\.0\.2\.1 \(tiny-1\)\. To undo them, run "sudo deis-server undo" there/,
    );
    // Released versions store and recognize the problem by its first words.
    assert.match(
      cluster.problem ?? '',
      /The host firewall may not admit the cluster's present nodes on tiny-2, which did not answer\. Run Repair Cluster/,
    );
    assert.deepEqual([servers.claimed.get('web2'), servers.claimed.get('web3')], ['1,2,3,4,5', '2,3,4,5,6']);
  });

  await story.test('repairs the firewall of the node that has returned', async () => {
    await power(2, 'power_on');
    assert.deepEqual((await operator.repairs.restore(id, context)).missing, ['the host firewall on tiny-2']);
    assert.equal(servers.claimed.get('web2'), '2,3,4,5,6');
    assert.equal(operator.snapshots()[0]?.problem, undefined);
  });

  await story.test('takes a reinstalled server for its own node', async () => {
    const { notes } = await operator.members.replace(id, 'tiny-3', context, loginOf(3, 'new'));
    assert.deepEqual([notes, servers.undoneWith.at(-1)], [undefined, 'web3 new']);
    assert.equal(servers.claimed.get('web3'), '2,3,4,5,6');
  });

  await story.test('leaves a new server whose setup has failed for another', async () => {
    servers.withoutMirror.add('web7');
    await assert.rejects(operator.members.replace(id, 'tiny-4', context, loginOf(7)), /No mirror/);
    await operator.members.replace(id, 'tiny-4', context, loginOf(8));
    assert.deepEqual([...servers.claimed.keys()].sort(), ['web1', 'web2', 'web3', 'web5', 'web6', 'web8']);
  });

  await story.test('resumes an Add Node with the server that it has recorded', async () => {
    await assert.rejects(operator.members.add(id, context, loginOf(7)), /No mirror/);
    servers.withoutMirror.clear();
    await operator.clusters.resume(id, context);
    assert.equal(servers.claimed.get('web2'), '2,3,5,6,7,8');
    assert.ok(world.club.has(addressOf(7)));
  });

  await story.test(
    'keeps the cluster when no server answers a destroy, and the user retries and then cancels',
    async () => {
      const numbers = [2, 3, 5, 6, 7, 8];
      await Promise.all(numbers.map((number) => power(number, 'power_off')));
      const asked: number[] = [];
      const onNotUndone = (reasons: readonly string[]) =>
        Promise.resolve(asked.push(reasons.length) === 1 ? ('retry' as const) : undefined);

      await assert.rejects(operator.clusters.destroy(id, { ...context, onNotUndone }), { name: 'AbortError' });

      assert.deepEqual(asked, [6, 6]);
      await Promise.all(numbers.map((number) => power(number, 'power_on')));
      assert.deepEqual((await operator.repairs.find(id, context)).missing, []);
    },
  );

  await story.test('does not set up again what a destroy has begun to undo', async () => {
    const stop = new AbortController();
    const report = onMessage((message) => void (message.includes('1 of 6') && stop.abort()));
    await assert.rejects(operator.clusters.destroy(id, { signal: stop.signal, report }));
    await assert.rejects(operator.clusters.resume(id, context), /partly deleted/);
  });

  await story.test('tells a program that apps may still run on a server that did not answer', async () => {
    await power(2, 'power_off');
    const notes: string[] = [];
    await operator.clusters.destroy(id, { ...context, onLeft: (note) => notes.push(note) });
    assert.match(notes.join('\n'), /^.*\(tiny-2\).*apps may still run.*$/);
    assert.deepEqual(operator.snapshots(), []);
    assert.deepEqual([...servers.claimed.keys()], ['web1']);
  });
});
