import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { createRepository, remoteAt, run, SSH } from '../../git/userGit';
import { eventually } from '../../rig/eventually';
import { context } from '../../rig/window';
import { deploy, visit } from '../apps';
import type { AppsCluster } from '../cluster';

export async function testGitPush(cluster: AppsCluster, t: TestContext): Promise<void> {
  const { id, operator, apps, nodes } = cluster;
  const { signal } = context;
  const node = nodes.at(-1) ?? assert.fail();
  const remote = remoteAt(node, 'pushed');
  const { folder, git, commit, addRemote } = await createRepository(cluster, 'pushed');
  assert.equal((await addRemote()).command, 'git push deis main');
  const address = (await apps.addresses.findLocal(id, 'pushed', signal)) ?? '';

  await t.test("builds with the app's values, shows the build and ends with the app's address", async () => {
    await apps.setConfig(id, 'pushed', { VITE_A: 'config', TOKEN: 'a-secret' }, context);
    await apps.setSettings(id, 'pushed', { buildValues: ['TOKEN'] }, context);
    const files = {
      '.dockerignore': '.env*',
      '.env.production': 'VITE_A=file\nVITE_B=file',
      'db.sqlite3': '',
      'requirements.txt': 'streamlit',
      'app.json': `{"cron": [
        {"command": "echo $VITE_A at $DEIS_DUE_AT", "schedule": "* * * * *"},
        {"command": "true", "schedule": "@yearly", "timezone": "CET"}]}`,
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text);
    await commit(
      'one',
      'ARG DEIS_PUBLIC_VALUES\nRUN --mount=type=secret,id=TOKEN echo $VITE_A $VITE_B $(cat /run/secrets/*) $SOURCE_VERSION',
    );
    const output = await git('push', remote, 'main');
    assert.match(output, /COPY index\.html[^]*Released v2 of pushed\.[^]*exit 0$/);
    assert.match(output, /No deis\.jsonc describes pushed, so this push sets up no database/);
    assert.match(output, /Warning: SQLite[^]* config file \[hidden\][^]*uses streamlit, which needs sticky sessions/);
    assert.equal(/\[hidden\] (\w{40})/.exec(output)?.[1], (await git('rev-parse', 'HEAD')).slice(0, 40));
    assert.match(output, /Warning: app\.json, line 3: [^]*Scheduled job cron\.1 .* runs next at .* UTC/);
    assert.equal([...output.matchAll(/^remote: (.*)/gm)].at(-1)?.[1]?.trim(), address);
    assert.equal(await visit(address), '200 one');
    assert.match((await apps.readDetails(id, 'pushed', signal)).releases[0]?.by ?? '', /^git key \S/);
    await apps.scale(id, 'pushed', { web: 1 }, context);
  });

  await t.test('lets the key do nothing else', async () => {
    const ssh = (...words: string[]) => run([...SSH, '-p', '2222', '-l', 'deis-git', node.address, ...words]);
    assert.match(await ssh('id'), /^Error: There is no command "id".*\nexit 1$/);
    assert.match(await ssh('apps'), /^Error: This key can only push.*\nexit 1$/);
    assert.match(await ssh('-tt'), /^deis help [^]*exit 0$/);
    assert.match(await ssh('-tt', 'console -a pushed'), /Error: This key can only push[^]*exit 1$/);
    assert.match(await ssh('-s', 'sftp'), /subsystem request failed/);
    assert.match(await ssh('-W', '127.0.0.1:80'), /administratively prohibited/);
    assert.match(await git('ls-remote', 'deis'), /This key can only push/);
    assert.match(await git('push', remoteAt(node, 'other'), 'main'), /There is no app named other/);
    const sockets = ['/run/deis/agent.sock', '/run/docker.sock', '/run/deis/git.sock'];
    assert.equal(
      await cluster.onNode(node.name, 'sudo', '-u', 'deis-git', 'env', '-C', '/', 'find', ...sockets, '-writable'),
      sockets[2],
    );
  });

  await t.test('ends the build at Ctrl-C, and leaves nothing', async () => {
    await commit('slow', 'RUN echo $((6 * 7)) steps; sleep 1217');
    await run(['git', '-C', folder, 'push', remote, 'main'], '42 steps');
    const left = ['sudo', 'sh', '-c', "ls /var/tmp/*deis-git*/tmp/pushes; pgrep -f 'slee[p] 1217'; true"];
    await eventually(async () => assert.equal(await cluster.onNode(node.name, ...left), ''));
  });

  await t.test('is rejected when the release fails', async () => {
    await commit('broken', 'CMD echo out of order; exit 3');
    assert.match(await git('push', remote, 'main'), /remote: .*out of order\s*$[^]*remote rejected[^]*exit 1$/m);
    assert.equal(await visit(address), '200 one');
  });

  await t.test('refuses a tag, and suggests a command that releases that tag and not HEAD', async () => {
    await commit('tagged');
    await git('tag', '--message=1', 'v1');
    await commit('unfinished');
    const refusal = await git('push', remote, 'v1');
    const words = /git push deis (.*\S)/.exec(refusal)?.[1]?.split(' ') ?? assert.fail(refusal);
    await apps.create(id, 'beside', context);
    assert.match(await git('push', remoteAt(node, 'beside'), ...words), /suggested by another app[^]*exit 1$/);
    assert.match(await git('push', 'deis', ...words), /Released v3 of pushed\.[^]*exit 0$/);
    assert.equal(await visit(address), '200 tagged');
  });

  await t.test('needs -o force if it lacks the last pushed commit', async () => {
    const [other = ''] = (await git('commit-tree', '-m', 'other', 'HEAD^{tree}')).split('\n');
    const pushStale = (option: string) => git('push', option, remote, `${other}:refs/heads/main`);
    assert.match(await pushStale('--force'), /pushed as v3.*-o force[^]*exit 1$/);
    assert.equal(await visit(address), '200 tagged');
    assert.match(
      await pushStale('-oforce'),
      /Warning: This push does not contain.*pushed as v3[^]*Released v4[^]*exit 0$/,
    );
    // The later pushes must have that commit.
    assert.match(await git('merge', '--allow-unrelated-histories', '--no-edit', other), /exit 0$/);
  });

  await t.test('names a start script with Windows line endings, which runs once it is converted', async () => {
    writeFileSync(path.join(folder, 'start.sh'), '#!/bin/sh\r\nexec httpd -f -p 8080 -h /www\r\n', { mode: 0o755 });
    await commit('four', 'COPY start.sh .\nCMD ["./start.sh"]');
    assert.match(await git('push', 'deis', 'main'), /start\.sh has Windows line endings[^]*exit 1$/);
    const windowsScripts = { folder, names: ['start.sh'] };
    await assert.rejects(deploy(cluster, 'pushed', { kind: 'docker', folder }), {
      windowsScripts,
      message: /^start\.sh has Windows/,
    });
    await operator.deploys.convertLineEnds(windowsScripts);
    await deploy(cluster, 'pushed', { kind: 'docker', folder });
    assert.equal(await visit(address), '200 four');
  });

  await t.test("has run the job of app.json, with the app's values and once for each due time", async () => {
    const runs = await eventually(async () => {
      const log = await apps.readLogs(id, 'pushed', 1_000, signal);
      return log.match(/(?<=cron\.1 v\d: config at )\S+:00\.000Z/g) ?? assert.fail(log);
    });
    assert.deepEqual([...new Set(runs)], [...runs]);
  });
}
