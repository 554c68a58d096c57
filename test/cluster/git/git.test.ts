import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { it } from 'node:test';
import { eventually } from '../rig/eventually';
import { containers, nodesOf } from '../rig/nodes';
import { context, sharedCluster } from '../rig/window';
import { destroyApps, visit } from '../apps/apps';
import { commit, folder, git, run, SSH } from './userGit';

it('git push to Docker Swarm', async (story) => {
  const cluster = await sharedCluster();
  const { id, operator } = cluster;
  const { signal } = context;
  const nodes = await nodesOf(id);
  const leader = (await cluster.look()).nodes.find(({ vote }) => vote === 'leader')?.name;
  // The death of the leader would add an election to the test's time.
  const [first = assert.fail(), second = assert.fail()] = nodes.filter(({ name }) => name !== leader);
  const remoteAt = ({ address }: { address: string }, app = 'pushed'): string =>
    `ssh://deis-git@${address}:2222/${app}.git`;
  story.after(async () => {
    await containers.power(first.id, 'power_on');
    await destroyApps(cluster, 'pushed', 'beside');
  });

  await run(['git', 'init', '--initial-branch=main', folder]);
  const key = await operator.git.ownKeys.createKey();
  const plan = await operator.git.planRemote(id, { app: 'pushed', folder, name: 'deis' }, signal);
  assert.equal((await operator.git.addRemote(id, plan, key, context)).command, 'git push deis main');
  const address = (await operator.apps.addresses.findLocal(id, 'pushed', signal)) ?? '';

  await story.test("builds with the app's values, shows the build and ends with the app's address", async () => {
    await operator.apps.setConfig(id, 'pushed', { VITE_A: 'config', TOKEN: 'a-secret' }, context);
    await operator.apps.setSettings(id, 'pushed', { buildValues: ['TOKEN'] }, context);
    const files = {
      '.dockerignore': '.env*',
      '.env.production': 'VITE_A=file\nVITE_B=file',
      'db.sqlite3': '',
      'requirements.txt': 'streamlit',
      'app.json': `{"cron": [
        {"command": "echo $VITE_A at $DEIS_DUE_AT", "schedule": "* * * * *"},
        {"command": "true", "schedule": "nightly"}]}`,
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text);
    await commit(
      'one',
      'ARG DEIS_PUBLIC_VALUES\nRUN --mount=type=secret,id=TOKEN echo $VITE_A $VITE_B $(cat /run/secrets/*)',
    );
    const output = await git('push', remoteAt(first), 'main');
    assert.match(output, /COPY index\.html[^]*Released v2 of pushed\.[^]*exit 0$/);
    assert.match(output, /would offer:[^]*- Sticky sessions, for streamlit \(requirements\.txt\)/);
    assert.match(output, /Warning: SQLite[^]* config file \*\*\*[^]*share no memory.*streamlit/);
    assert.match(output, /Warning: app\.json, line 3: [^]*Scheduled job cron\.1 .* runs next at .* UTC/);
    assert.equal([...output.matchAll(/^remote: (.*)/gm)].at(-1)?.[1]?.trim(), address);
    assert.equal(await visit(address), '200 one');
    assert.match((await operator.apps.readDetails(id, 'pushed', signal)).releases[0]?.by ?? '', /^git key \S/);
  });

  await story.test('is refused if it lacks the last pushed commit, once the app has that setting', async () => {
    await operator.apps.setSettings(id, 'pushed', { refuseStalePushes: true }, context);
    const [other = ''] = (await git('commit-tree', '-m', 'other', 'HEAD^{tree}')).split('\n');
    assert.match(await git('push', remoteAt(first), `${other}:refs/heads/main`), /pushed as v2.*-o force[^]*exit 1$/);
  });

  await story.test('lets the key do nothing else', async () => {
    const ssh = (...words: string[]) => run([...SSH, '-p', '2222', '-l', 'deis-git', first.address, ...words]);
    assert.match(await ssh('id'), /^Error: This key can only push.*\nexit 1$/);
    assert.match(await ssh('-tt'), /PTY allocation request failed/);
    assert.match(await ssh('-s', 'sftp'), /subsystem request failed/);
    assert.match(await ssh('-W', '127.0.0.1:80'), /administratively prohibited/);
    assert.match(await git('ls-remote', 'deis'), /This key can only push/);
    assert.match(await git('push', remoteAt(first, 'other'), 'main'), /There is no app named other/);
    const sockets = ['/run/deis/agent.sock', '/run/docker.sock', '/run/deis/git.sock'];
    assert.equal(
      await cluster.onNode(first.name, 'sudo', '-u', 'deis-git', 'env', '-C', '/', 'find', ...sockets, '-writable'),
      sockets[2],
    );
  });

  await story.test('ends the build at Ctrl-C, and leaves nothing', async () => {
    await commit('slow', 'RUN echo $((6 * 7)) steps; sleep 1000');
    await run(['git', '-C', folder, 'push', remoteAt(first), 'main'], '42 steps');
    const left = ['sudo', 'sh', '-c', 'ls /var/tmp/*deis-git*/tmp/pushes; pgrep -x sleep; true'];
    await eventually(async () => assert.equal(await cluster.onNode(first.name, ...left), ''));
  });

  await story.test('is rejected when the release fails', async () => {
    await commit('broken', 'CMD echo out of order; exit 3');
    assert.match(
      await git('push', remoteAt(first), 'main'),
      /remote: .*out of order\s*$[^]*remote rejected[^]*exit 1$/m,
    );
    assert.equal(await visit(address), '200 one');
  });

  await story.test('goes to another node while the first is off, also from a clone without history', async () => {
    await containers.power(first.id, 'power_off');
    await commit('two');
    await git('clone', '--depth=1', `file://${folder}`, '../ci');
    assert.match(await git('-C', '../ci', 'push', remoteAt(second), 'main'), /Released v3 of pushed\.[^]*exit 0$/);
    assert.equal(await visit(address), '200 two');
    // The remote's own port passes each connection to the next living node.
    for (const { name } of nodes) assert.match(await git('ls-remote', 'deis'), /This key can only push/, name);
  });

  await story.test('refuses a tag, and suggests a command that releases that tag and not HEAD', async () => {
    await commit('tagged');
    await git('tag', '--message=1', 'v1');
    await commit('unfinished');
    const refusal = await git('push', remoteAt(second), 'v1');
    const words = /git push deis (.*\S)/.exec(refusal)?.[1]?.split(' ') ?? assert.fail(refusal);
    await operator.apps.create(id, 'beside', context);
    assert.match(await git('push', remoteAt(second, 'beside'), ...words), /suggested by another app[^]*exit 1$/);
    assert.match(await git('push', 'deis', ...words), /Released v4 of pushed\.[^]*exit 0$/);
    assert.equal(await visit(address), '200 tagged');
  });

  await story.test('refuses a removed key, also on a node that was off', async () => {
    assert.deepEqual(await operator.git.removeKey(id, key.fingerprint, signal), []);
    assert.match(await git('push', 'deis', 'main'), /Permission denied \(publickey\)/);
    await operator.nodes.power(id, first.name, 'power_on', context);
    await eventually(async () =>
      assert.match(await git('ls-remote', remoteAt(first)), /Permission denied \(publickey\)/),
    );
  });

  await story.test("has run the job of app.json, with the app's values and once for each due time", async () => {
    const runs = await eventually(async () => {
      const log = await operator.apps.readLogs(id, 'pushed', 1_000, signal);
      return log.match(/(?<=cron\.1 v\d: config at )\S+:00\.000Z/g) ?? assert.fail(log);
    });
    assert.deepEqual([...new Set(runs)], [...runs]);
  });
});
