import assert from 'node:assert/strict';
import { renameSync } from 'node:fs';
import { it } from 'node:test';
import { generateHostKey } from '../../../src/core/ssh/keys/firstLogin';
import { parsePublicKey } from '../../../src/core/model/publicKey';
import { run } from '../../base/program';
import { onMessage } from '../../onMessage';
import { deploy, siteOf } from '../apps/apps';
import { eventually } from '../rig/eventually';
import {
  assertAsBefore,
  describeServer,
  findOpen,
  listenOn,
  startRelay,
  startServer,
  testLogins,
  type TestServer,
} from '../rig/servers';
import { visitRouter } from '../rig/visitRouter';
import { context, openCluster, openOperator, swarmSpec } from '../rig/window';

const CUT_STEPS = [
  'Record how',
  'Install the packages',
  'Set the host firewalls',
  'Install the agent',
  'Form the swarm',
];

const PASSPHRASE = 'a long passphrase';

const visit = ({ publicAddress }: TestServer) => visitRouter(publicAddress, 'site.example.com');

it("A cluster on the user's servers", async (story) => {
  const operator = await openOperator('servers');
  const jump = startServer(2);
  const starting = [
    startServer(1, { isBare: true }),
    jump,
    startServer(3, { port: 2200, behind: jump }),
    startServer(4),
  ] as const;
  story.after(async () => {
    operator.dispose();
    testLogins.dispose();
    // Lets the connections end while the machines answer. One to a dead machine would hold this process for 40 s.
    await jump.then((server) => server.sh('true')).catch(() => undefined);
    for (const each of await Promise.allSettled(starting)) if ('value' in each) await each.value.machine.remove();
  });
  const all = await Promise.all(starting);
  const [bare, second, hidden, spare] = all;
  await bare.sh('echo mine > /root/notes.txt');
  await second.sh(listenOn(2222));
  const before = await Promise.all(all.map(describeServer));
  const assertLeft = (server: TestServer): Promise<void> => assertAsBefore(server, before[all.indexOf(server)] ?? '');
  const relay = await startRelay(bare);
  story.after(() => relay.close());

  const servers = [relay.login, second.login, hidden.login];
  const spec = swarmSpec('own', { provider: 'servers', instances: 3, servers, domain: 'example.com' });
  let id = '';
  const assertHealthy = (members: readonly TestServer[]): Promise<void> =>
    eventually(async () => {
      const { state, summary, nodes, problem } = await openCluster(operator, id).look();
      assert.deepEqual([state, problem], ['healthy', undefined], summary);
      assert.deepEqual(
        nodes.map((node) => [node.publicAddress, node.privateAddress]),
        members.map((server) => [server.publicAddress, server.privateAddress]),
      );
    }, 90_000);

  await story.test('is created although a connection is cut in each step', async () => {
    const { markdown } = await operator.clusters.preview(spec, context);
    assert.match(markdown, /docker\.io.* are installed on `web1`[^]*replaces busybox[^]*host firewall/);
    assert.doesNotMatch(markdown, /droplet|DigitalOcean|## Problems/i);
    for (const step of CUT_STEPS) {
      const stop = new AbortController();
      const report = onMessage((message) => {
        if (!message.startsWith(step) || message.includes(':')) return;
        // After the step's first question, in the command that does its work.
        let answers = 0;
        relay.onAnswer(() => {
          if (++answers < 5) return;
          relay.onAnswer(() => undefined);
          relay.cut();
          stop.abort();
        });
      });
      const cut = { signal: stop.signal, report, onCreated: (created: string) => (id = created) };
      await assert.rejects(
        id === '' ? operator.clusters.create(spec, cut) : operator.clusters.resume(id, cut),
        (error) => stop.signal.aborted || assert.fail(error as Error),
      );
    }
    await operator.clusters.resume(id, context);
    await assertHealthy([bare, second, hidden]);
  });

  await story.test('serves an app, and keeps its ports from another customer in the private network', async () => {
    await deploy({ operator, id }, 'site', siteOf('my own'));
    for (const server of [bare, second, hidden])
      await eventually(async () => assert.equal(await visit(server), 'my own'));
    const published = await bare.sh("docker ps --format '{{.Ports}}' | grep -oP ':\\K\\d+(?=->)' | head -n 1");
    const ports = ['22', '80', '443', '2222', '2377', '5002', '5003', '7946', published];
    await eventually(async () => assert.equal(await findOpen(second, bare, ports), ports.join(' ')), 30_000);
    assert.equal(await findOpen(spare, bare, ports), '22 80 443 2222');
  });

  await story.test('offers git push at the servers whose port for it was free', async () => {
    const key = parsePublicKey((await generateHostKey()).publicLine);
    const { knownHosts } = await operator.git.addKey(id, key, context.signal);
    const scan = (server: TestServer) => spare.sh(`ssh-keyscan -q -t ed25519 -p 2222 ${server.publicAddress}`);
    await eventually(async () => assert.deepEqual(knownHosts, [await scan(bare), await scan(hidden)]), 30_000);
  });

  await story.test('powers no server off, and stops only its services for a drill', async () => {
    await assert.rejects(operator.nodes.power(id, 'own-2', 'power_off', context), /can't be powered on from here/);
    let meanwhile: Promise<string> | undefined;
    const report = onMessage((message) => {
      if (!/^(?:Waiting for|Everything answers)/.test(message)) return;
      meanwhile ??= hidden.sh('systemctl is-active docker haproxy deis-agent deis-drill.timer | xargs');
    });
    const drill = await operator.drills.run(id, { nodes: ['own-3'] }, { ...context, report });
    assert.equal(await meanwhile, 'inactive inactive inactive active');
    assert.doesNotMatch(drill.markdown, /droplet|power|DigitalOcean/i);
    assert.equal(hidden.machine.boots, 1);
    await assertHealthy([bare, second, hidden]);
  });

  const file = await operator.access.export(id, PASSPHRASE);

  await story.test('replaces a node by another server, and leaves the old one as it was', async () => {
    await assert.rejects(operator.members.replace(id, 'own-3', context), /own-3 needs a server/);
    await assert.rejects(
      operator.members.replace(id, 'own-3', context, second.login),
      /Nothing was changed.*same machine/,
    );
    assert.equal((await operator.members.replace(id, 'own-3', context, spare.login)).notes, undefined);
    await assertHealthy([bare, second, spare]);
    await eventually(async () => assert.equal(await visit(spare), 'my own'));
    await assertLeft(hidden);
    assert.equal(await findOpen(hidden, bare, ['80', '2377', '5003']), '80');
  });

  await story.test('adds a node and removes another, and the firewalls follow', async () => {
    await operator.members.add(id, context, hidden.login);
    await assertHealthy([bare, second, spare, hidden]);
    const { notes = [] } = await operator.members.remove(id, 'own-1', context);
    assert.match(notes.join('\n'), /^.*These packages stay.*: git, iptables, nodejs, sudo, xz-utils\.$/);
    await bare.sh(`SUDO_FORCE_REMOVE=yes apt-get -qy -o APT::AutoRemove::RecommendsImportant=false \\
      -o APT::AutoRemove::SuggestsImportant=false autopurge git iptables nodejs sudo xz-utils`);
    await assertHealthy([second, spare, hidden]);
    await assertLeft(bare);
    assert.equal(await findOpen(bare, hidden, ['80', '2377', '5003']), '80');
  });

  await story.test('lets in a computer that has only an old access file, until its keys are revoked', async (test) => {
    const { signal } = context;
    const members = [second, spare, hidden];
    const personalKeys = members.flatMap(({ login }) => login.keyFiles);
    for (const key of personalKeys) renameSync(key, `${key}.away`);
    const other = await openOperator('other');
    test.after(() => {
      other.dispose();
      for (const key of personalKeys) renameSync(`${key}.away`, key);
    });

    await other.access.import(file, PASSPHRASE, signal, 'Bob');

    const { nodes } = await openCluster(other, id).look();
    assert.deepEqual(
      nodes.map(({ publicAddress }) => publicAddress),
      members.map(({ publicAddress }) => publicAddress),
    );
    await deploy({ operator: other, id }, 'site', siteOf('from Bob'));
    assert.equal((await operator.apps.readDetails(id, 'site', signal)).releases[0]?.by, 'Bob');
    hidden.machine.onEnd = () => void hidden.machine.powerOn();
    await other.nodes.power(id, 'own-4', 'reboot', context);
    await eventually(() => Promise.resolve(assert.equal(hidden.machine.boots, 2)));
    await assertHealthy(members);

    const keys = await operator.keys.list(id, signal);
    assert.deepEqual(
      keys.map(({ kind, isOwn }) => `${kind} ${isOwn}`),
      ['computer true', 'file false', 'computer false'],
    );
    for (const { fingerprint } of keys.slice(1)) {
      const { down, late } = await operator.keys.revoke(id, fingerprint, context);
      assert.deepEqual([down, late], [[], []]);
    }
    for (const { name } of nodes)
      await eventually(() => assert.rejects(other.nodes.connect(id, name), { code: 'sshAuthFailed' }), 30_000);
  });

  await story.test('is removed, and names the server that it could not reach', async () => {
    await spare.machine.shutDown();
    // Else each try to reach it would take three seconds.
    const route = (verb: string) => run('ip', 'route', verb, 'unreachable', spare.publicAddress);
    await route('add');
    const left: string[] = [];
    await operator.clusters.destroy(id, { ...context, onLeft: (note) => left.push(note) });
    assert.equal(left.length, 1, left.join('\n'));
    assert.match(left.join(), /still on ada@203\.0\.113\.204 \(own-3\).*"sudo deis-server undo"/);
    assert.deepEqual(operator.snapshots(), []);
    await route('del');
    await spare.machine.powerOn();
    await eventually(() => spare.sh('true'));
    await spare.sh('deis-server undo');
    await Promise.all(all.map(assertLeft));
    assert.equal(await bare.sh('cat /root/notes.txt'), 'mine');
  });
});
