import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { it } from 'node:test';
import { clusterTag } from '../../../src/core/model/cluster';
import { eventually } from '../rig/eventually';
import { containers } from '../rig/nodes';
import { stage } from '../rig/stage';
import { context, sharedCluster } from '../rig/window';
import { destroyApps, visit } from './apps';

const home = mkdtempSync(path.join(stage.folder, 'home-'));
const folder = path.join(home, 'pushed');
Object.assign(process.env, { HOME: home, SSH_AUTH_SOCK: path.join(home, 'no-agent') });

/** ssh takes its home from the system, not from HOME. */
const SSH_OPTIONS = [
  ...[`IdentityFile=${home}/.ssh/id_ed25519`, 'IdentitiesOnly=yes', 'BatchMode=yes'],
  ...[`UserKnownHostsFile=${home}/.ssh/known_hosts`, 'GlobalKnownHostsFile=/dev/null', 'StrictHostKeyChecking=yes'],
].flatMap((option) => ['-o', option]);
const SSH = ['ssh', '-F', '/dev/null', ...SSH_OPTIONS];

/** Gives the output, then the exit code. Interrupts the program, as Ctrl-C does, once its output has `stopAt`. */
async function run([program = '', ...words]: readonly string[], stopAt?: string): Promise<string> {
  const env = { ...process.env, GIT_SSH_COMMAND: SSH.join(' ') };
  const child = spawn(program, words, { cwd: home, env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  const add = (chunk: Buffer): void => {
    const hasStopped = stopAt === undefined || output.includes(stopAt);
    output += chunk.toString();
    if (!hasStopped && output.includes(stopAt) && child.pid !== undefined) process.kill(-child.pid, 'SIGINT');
  };
  for (const stream of [child.stdout, child.stderr]) stream.on('data', add);
  const [code] = (await once(child, 'close')) as [number | null];
  return `${output}exit ${code}`;
}

const git = (...words: string[]): Promise<string> =>
  run(['git', '-C', folder, '-c', 'user.name=Ann', '-c', 'user.email=ann@example.com', ...words]);

async function commit(page: string, more = ''): Promise<void> {
  const dockerfile = `FROM busybox\nCOPY index.html /www/\nEXPOSE 8080\nCMD ["httpd", "-f", "-p", "8080", "-h", "/www"]\n${more}`;
  writeFileSync(path.join(folder, 'Dockerfile'), dockerfile);
  writeFileSync(path.join(folder, 'index.html'), page);
  await git('add', '--all');
  await git('commit', '--message', page);
}

it('git push to Docker Swarm', async (story) => {
  const cluster = await sharedCluster();
  const { id, operator } = cluster;
  const { signal } = context;
  const nodes = await containers.list(clusterTag(id));
  const leader = (await cluster.look()).nodes.find(({ etcd }) => etcd === 'leader')?.name;
  // The death of the leader would add an election to the test's time.
  const [first = assert.fail(), second = assert.fail()] = nodes.filter(({ name }) => name !== leader);
  const remoteAt = ({ address }: { address: string }, app = 'pushed'): string =>
    `ssh://deis-git@${address}:2222/${app}.git`;
  story.after(async () => {
    await containers.power(first.id, 'power_on');
    await destroyApps(cluster, 'pushed');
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
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text);
    await commit(
      'one',
      'ARG DEIS_PUBLIC_VALUES\nRUN --mount=type=secret,id=TOKEN echo $VITE_A $VITE_B $(cat /run/secrets/*)',
    );
    const output = await git('push', remoteAt(first), 'main');
    assert.match(output, /COPY index\.html[^]*Released v2 of pushed\.[^]*exit 0$/);
    assert.match(output, /Warning: SQLite[^]* config file \*\*\*[^]*Requests rotate.*streamlit/);
    assert.equal([...output.matchAll(/^remote: (.*)/gm)].at(-1)?.[1]?.trim(), address);
    assert.equal(await visit(address), '200 one');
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

  await story.test('refuses a removed key, also on a node that was off', async () => {
    assert.deepEqual(await operator.git.removeKey(id, key.fingerprint, signal), []);
    assert.match(await git('push', 'deis', 'main'), /Permission denied \(publickey\)/);
    await operator.nodes.power(id, first.name, 'power_on', context);
    await eventually(async () =>
      assert.match(await git('ls-remote', remoteAt(first)), /Permission denied \(publickey\)/),
    );
  });
});
