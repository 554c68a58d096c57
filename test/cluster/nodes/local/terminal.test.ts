/** It follows the end of the shared three nodes, because only five keep their quorum with two nodes off. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { it, type TestContext } from 'node:test';
import { TERMINAL_LIMITS } from '../../../../src/agent/git/sshd';
import { visit } from '../../apps/apps';
import { createRepository, remoteAt } from '../../git/userGit';
import { eventually } from '../../rig/eventually';
import { containers, nodesOf } from '../../rig/nodes';
import { stage } from '../../rig/stage';
import { runSteps } from '../../rig/steps.mjs';
import { context, sharedCluster } from '../../rig/window';
import { dumpsRows, givesWay, passesBytes, waitsForReader } from '../../terminal/data';
import { keepsToItsApp } from '../../terminal/limitedKey';
import { endsWithConnection, keepsPsqlFromNode, mendsRow, usesRepl } from '../../terminal/prompts';
import { copiesToStaging, powersOn, refusesCutDump, survivesDeadNodes } from '../../terminal/restores';
import { aliasAt, filesOfShop, pipeThrough, type Ended } from '../../terminal/shell';

const MAIL_KEY = 'mk_live_4f9a7c21e8';

function stdoutOf({ stdout, stderr, code }: Ended): string {
  assert.equal(code, 0, stderr);
  return stdout;
}

function refusalOf({ stdout, stderr, code }: Ended): string {
  assert.deepEqual([stdout, code], ['', 1], stderr);
  return stderr;
}

it('Apps are operated from a terminal', { timeout: 1_500_000 }, async (story) => {
  const cluster = await sharedCluster('terminal');
  const { id, operator } = cluster;
  const { signal } = context;
  story.after(() => operator.dispose());
  const [node = assert.fail(), ...others] = await nodesOf(id);
  const deis = aliasAt(node.address);
  const { key, git, commitFiles, addRemote } = await createRepository(cluster, 'shop');
  const { alias } = await addRemote();
  const address = (await operator.apps.addresses.findLocal(id, 'shop', signal)) ?? assert.fail();
  const signUp = () => visit(`${address}/signup`, undefined, 'POST');
  const setRight = (mayOperate: boolean) => operator.git.setRight(id, key.fingerprint, mayOperate, signal);
  const listCommands = () => cluster.onNode(node.name, 'docker', 'ps', '--quiet', '--filter=label=deis.owner');
  const countSessions = () => cluster.onNode(node.name, 'sh', '-c', "pgrep -cf 'terminal-sessio[n]' || true");

  async function push(page: string, sendsMail: boolean): Promise<string> {
    await commitFiles(filesOfShop(page, sendsMail));
    const output = await git('push', remoteAt(node, 'shop'), 'main');
    return /Released (v\d+) of shop/.exec(output)?.[1] ?? assert.fail(output);
  }

  /** Nothing in it uses the editor. */
  async function repairForm(page: string): Promise<void> {
    await push(page, true);
    await eventually(async () => assert.equal(await signUp(), '500 Sorry'));
    await eventually(
      async () => {
        await signUp();
        assert.match(stdoutOf(await deis('info', '-a', 'shop')), /POST \/signup fails with error 500.*MAIL_KEY/);
      },
      180_000,
      2_000,
    );
    assert.match(
      stdoutOf(await deis('logs', '-a', 'shop', '--since', '5m')),
      /web\.\d v\d+: Error: MAIL_KEY is not set/,
    );

    assert.match(stdoutOf(await deis.start(['config:set'], `MAIL_KEY=${MAIL_KEY}\n`).ended), /^Released v\d+ of shop/);
    assert.equal(await signUp(), '200 Welcome');
    const log = stdoutOf(await deis('logs'));
    assert.match(log, /git key .* runs: config:set MAIL_KEY[^]*Sending mail with \[hidden\]/);
    assert.ok(!log.includes(MAIL_KEY));
  }

  /** It goes back two releases, so MAIL_KEY would stay without the flag. */
  async function rollBackTo(release: string, page: string): Promise<void> {
    assert.match(stdoutOf(await deis('rollback', '-a', 'shop', release, '--restore-variables')), /^Rolled shop back/);
    assert.equal(await visit(address), `200 ${page}`);
    const [newest] = JSON.parse(stdoutOf(await deis('releases', '--json'))) as { summary: string; by: string }[];
    assert.equal(newest?.summary, `Roll back to ${release}`);
    assert.match(newest.by, /^git key \S/);
  }

  /** Resolves once the command has printed its first line. */
  async function begin(...words: string[]) {
    const command = deis.start(words);
    await eventually(async () => assert.notEqual(command.printed.stdout, '', command.printed.stderr), 60_000);
    return command;
  }

  /** Lets a step run alone. */
  const withRight = (run: (t: TestContext) => Promise<void>) => async (t: TestContext) => {
    await setRight(true);
    await run(t);
  };

  const first = await push('one', false);

  await runSteps(story, {
    right: {
      title: 'A key can only push until it gets the right',
      async run() {
        assert.match(refusalOf(await deis('info')), /^Error: This key can only push, and may not operate apps/);
        assert.match(stdoutOf(await deis('help')), /deis ps:scale -a APP web=4/);
        await setRight(true);
        const [, port = '', host = ''] = /^alias deis='ssh -T .* -p (\d+) deis-git@(\S+) --'$/.exec(alias) ?? [];
        assert.match(stdoutOf(await aliasAt(host, Number(port))('apps')), /^shop +v1 +web=3/m);
      },
    },
    form: {
      title: 'The cause of a failing form is found, a value is set, and the app is rolled back',
      async run(t) {
        await repairForm('two');
        await rollBackTo(first, 'one');
        const start = performance.now();
        t.diagnostic(`${stdoutOf(await deis('info'))}That took ${Math.round(performance.now() - start)} ms.`);
      },
    },
    text: {
      title: 'Quotes and newlines arrive, and 1 MB of input is refused',
      async run() {
        const values = `QUOTED="it's \\"so\\" \\$HOME"\nSECRET_LINES="first line\nsecond line"\n`;
        stdoutOf(await deis.start(['config:set'], values).ended);
        const check = `[ "$QUOTED" = 'it'"'"'s "so" $HOME' ] && echo 'a  b'\nprintf '%s' "$SECRET_LINES" | wc -l\necho "$SECRET_LINES"\nexit 7`;
        assert.deepEqual(await deis('run', '-a', 'shop', check), {
          stdout: 'a  b\n1\n[hidden]\n[hidden]\n',
          stderr: 'Warning: "run" has hidden secrets in the output. To pass data through unchanged, use "run --raw".\n',
          code: 7,
        });
        assert.equal(
          stdoutOf(await deis('run', String.raw`printf '\033[31mred\033]0;x\007\n'`)).includes('\u001b'),
          false,
        );
        assert.match(refusalOf(await deis.start(['config:set'], `A=${'a'.repeat(2 ** 20)}`).ended), /input is larger/);
        assert.match(stdoutOf(await deis('config:unset', 'QUOTED', 'SECRET_LINES')), /^Released/);
      },
    },
    changes: {
      title: 'Processes and domains are changed',
      async run() {
        assert.equal(stdoutOf(await deis('ps:scale', 'web=2')), 'Scaled shop to web=2.\n');
        stdoutOf(await deis('ps:restart'));
        stdoutOf(await deis('domains:add', 'www.example.test'));
        assert.equal(await visit(address, 'www.example.test'), await visit(address));
        stdoutOf(await deis('domains:remove', 'www.example.test'));
      },
    },
    vanished: {
      title: 'A client that vanishes leaves no container and no process',
      async run() {
        const command = await begin('run', 'echo started; sleep 600');
        assert.notEqual(await listCommands(), '');
        command.kill();
        await eventually(
          async () => assert.deepEqual([await listCommands(), await countSessions()], ['', '0']),
          30_000,
        );
      },
    },
    cutInput: {
      title: 'A plain command gets its input, but no end of it if its client is killed or the agent stops',
      async run(t) {
        assert.equal(stdoutOf(await deis.start(['run', 'wc -l'], 'one\ntwo\n').ended), '2\n');
        const now = () => `${Date.now() / 1000}`;
        const [program = '', ...words] = deis.command;
        for (const victim of ['ssh', 'agent']) {
          const since = now();
          const client = spawn(program, [...words, 'run', 'cat']);
          t.after(() => client.kill('SIGKILL'));
          client.stdin.write('The first half\n');
          await once(client.stdout, 'data');
          if (victim === 'agent')
            await cluster.onNode(node.name, 'sudo', 'systemctl', 'kill', '--signal=KILL', 'deis-agent');
          else client.kill('SIGKILL');
          await eventually(async () => assert.equal(await listCommands(), ''), 30_000);
          const exits = ['--filter=event=die', '--filter=label=deis.owner', '--format={{.Actor.Attributes.exitCode}}'];
          // At the end of its input, cat would exit with 0.
          assert.equal(
            await cluster.onNode(node.name, 'docker', 'events', '--since', since, '--until', now(), ...exits),
            '137',
          );
        }
        await eventually(async () => stdoutOf(await deis('info')), 60_000);
      },
    },
    shared: {
      title: 'Ctrl+C ends a silent command over a shared connection',
      async run(t) {
        const sharing = ['ControlMaster=auto', 'ControlPersist=120', `ControlPath=${stage.folder}/ssh`];
        const options = sharing.flatMap((option) => ['-o', option]);
        t.after(() => aliasAt(node.address, 2222, [...options, '-O', 'exit'])());
        const shared = aliasAt(node.address, 2222, options);
        stdoutOf(await shared('apps'));
        const command = shared.start(['run', 'sleep 600']);
        await eventually(async () => assert.notEqual(await listCommands(), ''));
        command.kill('SIGINT');
        await eventually(
          async () => assert.deepEqual([await listCommands(), await countSessions()], ['', '0']),
          30_000,
        );
      },
    },
    together: {
      title: 'Commands that arrive together wait for their turn',
      async run() {
        for (const ended of await Promise.all(Array.from({ length: 24 }, () => deis('apps')))) stdoutOf(ended);
      },
    },
    raw: { title: 'run --raw passes bytes through', run: () => passesBytes(deis) },
    slow: { title: 'A reader that pauses gets all output', run: () => waitsForReader(deis) },
    dump: { title: 'A dump from any node restores to the same rows', run: () => dumpsRows(cluster) },
    stalled: { title: 'A stalled reader does not hold up a migration', run: () => givesWay(cluster, deis) },
    repl: {
      title: 'A console follows the size of its window, and passes on Tab, Ctrl+C and exit codes',
      run: withRight((t) => usesRepl(t, node.address)),
    },
    console: {
      title: 'A console ends with its connection, and only prompts take a terminal',
      run: withRight((t) => endsWithConnection(t, node.address, () => Promise.all([listCommands(), countSessions()]))),
    },
    psql: {
      title: 'A row is mended by a script and at a prompt, although the image has no psql',
      run: withRight((t) => mendsRow(t, cluster, node.address)),
    },
    psqlApart: {
      title: "psql's own commands reach no file and no closed port of the node",
      run: withRight(() => keepsPsqlFromNode(cluster, node)),
    },
    copy: {
      title: 'Production is copied to staging once its worker is paused, and the copy can be undone',
      run: withRight((t) => copiesToStaging(t, cluster)),
    },
    cutDump: {
      title: 'A dump that is cut off, incomplete or left by a killed ssh changes nothing',
      run: withRight((t) => refusesCutDump(t, cluster)),
    },
    limited: {
      title: "Staging's key is refused by production in a push and in every command",
      run: (t) => keepsToItsApp(t, cluster),
    },
    limit: {
      title: 'Followed logs leave room for another command, and end with the right',
      async run() {
        const followers = [];
        while (followers.length < TERMINAL_LIMITS.sessions - 1)
          followers.push(await begin('logs', '-n', '1', '--follow'));
        assert.match(refusalOf(await deis('logs', '--follow')), /which is its limit/);
        stdoutOf(await deis('apps'));
        await setRight(false);
        for (const { stderr, code } of await Promise.all(followers.map(({ ended }) => ended)))
          assert.deepEqual([/may not operate apps/.test(stderr), code], [true, 1]);
        await setRight(true);
      },
    },
    rawRight: {
      title: 'A raw command ends with the right, even if its reader has stalled',
      async run() {
        const hasEnded = (async () => {
          await eventually(async () => assert.notEqual(await listCommands(), ''));
          await setRight(false);
          await eventually(async () => assert.equal(await listCommands(), ''), 30_000);
        })();
        const { stderr, code } = await pipeThrough([...deis.command, 'run', '--raw', 'yes'], '', hasEnded);
        assert.deepEqual([/may not operate apps/.test(stderr.toString()), code], [true, 1]);
        await setRight(true);
      },
    },
    removed: {
      title: 'A removed key loses its open command, and its right',
      async run() {
        const command = await begin('run', 'echo started; sleep 600');
        await operator.git.removeKey(id, key.fingerprint, signal);
        assert.match((await command.ended).stderr, /Your key was removed/);
        await eventually(async () => assert.equal(await listCommands(), ''), 30_000);
        assert.match((await deis('apps')).stderr, /Permission denied \(publickey\)/);
        await operator.git.addKey(id, { ...key, mayOperate: true }, signal);
      },
    },
    deadNodes: {
      title: 'A restore whose node or primary dies ends within a minute, changes nothing, and can be repeated',
      run: withRight((t) => survivesDeadNodes(t, cluster)),
    },
    returned: { title: 'When those nodes are back, no half-loaded data is left', run: () => powersOn(cluster) },
    twoOff: {
      title: 'The form is repaired again with two nodes off',
      async run() {
        await Promise.all(others.slice(0, 2).map((other) => containers.power(other.id, 'power_off')));
        await eventually(async () => {
          const { processes } = JSON.parse(stdoutOf(await deis('info', '--json'))) as {
            processes: { state: string; node: string }[];
          };
          const isOn = (name: string): boolean => others.slice(0, 2).every((other) => other.name !== name);
          assert.ok(processes.every(({ state, node: name }) => state === 'up' && isOn(name)));
        });
        const before = await push('three', false);
        await repairForm('four');
        await rollBackTo(before, 'three');
      },
    },
    noQuorum: {
      title: 'With three nodes off, a command says that there is no quorum',
      async run() {
        await Promise.all(others.slice(0, 3).map((other) => containers.power(other.id, 'power_off')));
        await eventually(async () => assert.match(refusalOf(await deis('logs')), /reaches 2 of 5 nodes.*no quorum/));
      },
    },
  });
});
