import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { after, afterEach, before, beforeEach, describe, it, type TestContext } from 'node:test';
import * as v from 'valibot';
import { createClock } from '../../../src/adapters/net/clock';
import { createDialer } from '../../../src/adapters/net/dialer';
import { createNodeGateway } from '../../../src/adapters/ssh/gateway';
import { agentSocket } from '../../../src/adapters/ssh/login/findKeys';
import { createServerLogins, type SshLogins } from '../../../src/adapters/ssh/login/serverLogins';
import { isRefused } from '../../../src/core/model/errors';
import { clusterSecrets } from '../../../src/core/model/cluster/secretKeys';
import { serverLoginSchema, type ServerLogin } from '../../../src/core/model/machines/serverLogin';
import type { SecretStore } from '../../../src/core/ports/host';
import type { LoginAnswers, UnknownHostKey } from '../../../src/core/ports/servers';
import { serverSshCommand } from '../../../src/ui/servers/serverSshCommand';
import { startOpenSsh, whyNot, type OpenSsh } from './openssh';
import { SshHome } from './sshHome';

const clock = createClock();
const { signal } = new AbortController();

let server: OpenSsh;
let jump: OpenSsh;
let user: SshHome;
let logins: SshLogins;
let stored: Map<string, string>;

const secrets: SecretStore = {
  get: (key) => Promise.resolve(stored.get(key)),
  store: (key, value) => Promise.resolve(void stored.set(key, value)),
  delete: (key) => Promise.resolve(void stored.delete(key)),
};

const authorize = (sshd: OpenSsh, key: string): void =>
  writeFileSync(path.join(sshd.folder, 'authorized_keys'), `${key}\n`);
const know = (sshd: OpenSsh, key = sshd.hostKeys.ed25519, marker = ''): void =>
  appendFileSync(user.file('known_hosts'), `${marker} [127.0.0.1]:${sshd.port} ${key}\n`);
const forget = (): void => void user.write('known_hosts', '');
const fingerprintOf = (sshd: OpenSsh, type = 'ed25519'): string =>
  user.run('ssh-keygen', '-lf', path.join(sshd.folder, `host_${type}.pub`)).split(' ')[1] ?? '';
const at = (sshd: OpenSsh): string => `127.0.0.1:${sshd.port}`;
const logIn = (answers: LoginAnswers = {}, host = at(server)): Promise<ServerLogin> =>
  logins.logIn({ host }, answers, signal);
const behindJump = (to = jump): void =>
  void user.write('config', `Host web\n HostName 127.0.0.1\n Port ${server.port}\n ProxyJump ${at(to)}\n`);

async function startAgent(t: TestContext, ...keys: string[]): Promise<void> {
  const socket = path.join(user.home, 'agent');
  const agent = spawn('ssh-agent', ['-D', '-a', socket], { stdio: ['ignore', 'pipe', 'ignore'] });
  t.after(() => agent.kill());
  await once(agent.stdout, 'data');
  user.env['SSH_AUTH_SOCK'] = socket;
  user.run('ssh-add', ...keys.map((name) => user.file(name)));
}

async function startOther(t: TestContext, settings: string): Promise<OpenSsh> {
  const sshd = await startOpenSsh(readFileSync(user.file('id_ed25519.pub'), 'utf8'), settings);
  t.after(() => sshd.stop());
  know(sshd);
  return sshd;
}

describe('Logins to the servers of a user', { skip: whyNot() ?? false }, () => {
  before(async () => void ([server, jump] = await Promise.all([startOpenSsh(''), startOpenSsh('')])));
  after(() => Promise.all([server.stop(), jump.stop()]));
  beforeEach(() => {
    [user, stored] = [new SshHome(), new Map()];
    const key = user.makeKey('id_ed25519');
    for (const sshd of [server, jump]) {
      authorize(sshd, key);
      know(sshd);
    }
    logins = createServerLogins({ clock, secrets, user });
  });
  afterEach(() => {
    logins.dispose();
    user.remove();
  });

  it('a server behind a jump host runs commands and terminals, also by the copied command', async () => {
    behindJump();
    const login = v.parse(serverLoginSchema, JSON.parse(JSON.stringify(await logIn({}, 'web'))));
    forget();

    const connection = await logins.connect(login, signal);
    const large = 'x'.repeat(5_000_000);
    assert.equal((await connection.exec(['cat'], { stdin: large })).stdout.length, large.length);
    const shell = await connection.openShell({ columns: 80, rows: 24 });
    let screen = '';
    shell.onData((text) => (screen += text));
    shell.write('echo "agent=$SSH_AUTH_SOCK;$((6 * 7))"; exit\n');
    await new Promise((resolve) => shell.onExit(resolve));
    assert.match(screen, /agent=;42/);
    connection.dispose();
    assert.equal(connection.isOpen, false);

    const command = await serverSshCommand(login, 'deis-1', user.file('my files/deis-abc'));
    assert.match(user.run('sh', '-c', `${command} printenv SSH_CONNECTION`), new RegExp(` ${server.port}\n$`));
    assert.match(readFileSync(user.file('my files/deis-abc.deis-1.config'), 'utf8'), /ProxyCommand .* deis-1-jump1/);
    const injected = { ...login, keyFiles: [], agent: '$A\nProxyCommand x' };
    await assert.rejects(serverSshCommand(injected, 'deis-1', user.file('deis-abc')), /control character/);
  });

  it('a connection ends with that to its jump host, and the next one opens both again', async () => {
    behindJump();
    const login = await logIn({}, 'web');
    const connection = await logins.connect(login, signal);

    logins.dispose();
    await new Promise<void>((resolve) => connection.onClose(resolve));

    const stream = await logins.dial(login, server.port, signal);
    assert.match(String((await once(stream, 'data'))[0]), /^SSH-2\.0-OpenSSH/);
    await once(stream.destroy(), 'close');
  });

  it('a failure names the host that failed: the jump host or the server', async (t) => {
    behindJump();
    const login = await logIn({}, 'web');
    const closed = await startOther(t, 'AllowTcpForwarding no');
    behindJump(closed);
    await assert.rejects(logIn({}, 'web'), /jump host .* does not forward to 127\.0\.0\.1/);
    await closed.stop();
    await assert.rejects(logins.dial(login, closed.port, signal), isRefused);

    logins.dispose();
    const jumps = login.jumps.map((hop) => ({ ...hop, port: closed.port }));
    await assert.rejects(logins.dial({ ...login, jumps }, server.port, signal), (error: Error) => {
      return error.message.startsWith('Jump host unreachable') && !isRefused(error);
    });
    authorize(jump, '');
    await assert.rejects(
      logins.connect(login, signal),
      new RegExp(`login as .*:${jump.port} failed: it rejected .*id_ed25519`),
    );
  });

  it('unknown host keys are confirmed by the fingerprints that ssh-keygen shows, and known_hosts stays as it is', async () => {
    behindJump();
    forget();
    const asked: UnknownHostKey[] = [];
    const login = await logIn({ confirmHostKey: (key) => Promise.resolve(void asked.push(key)) }, 'web');

    assert.deepEqual(
      asked.map(({ isJumpHost, fingerprint }) => [isJumpHost, fingerprint]),
      [
        [true, fingerprintOf(jump)],
        [false, fingerprintOf(server)],
      ],
    );
    assert.deepEqual([login.jumps[0]?.hostKeys, login.hostKeys], [[jump.hostKeys.ed25519], [server.hostKeys.ed25519]]);
    assert.equal(readFileSync(user.file('known_hosts'), 'utf8'), '');
    await assert.rejects(logIn({ confirmHostKey: () => Promise.reject(new Error('Declined')) }), /Declined/);
    // The jump host of another server is not asked for again.
    await logIn({ earlier: [login], fingerprints: [fingerprintOf(server)] }, 'web');
  });

  it('a program gives the fingerprint of any type of key, and learns the right one otherwise', async () => {
    forget();
    assert.deepEqual((await logIn({ fingerprints: [fingerprintOf(server, 'rsa')] })).hostKeys, [server.hostKeys.rsa]);
    know(server, jump.hostKeys.ed25519, '@cert-authority');
    for (const fingerprints of [[], [fingerprintOf(jump)]]) {
      await assert.rejects(logIn({ fingerprints }), ({ message }: Error) => {
        return message.includes(fingerprintOf(server)) && message.includes('@cert-authority');
      });
    }
  });

  it('known_hosts may have any one type of key, or the host without its port', async () => {
    for (const key of [server.hostKeys.rsa, server.hostKeys.ecdsa]) {
      forget();
      know(server, key);
      assert.deepEqual((await logIn()).hostKeys, [key]);
    }
    user.write('known_hosts', `127.0.0.1 ${server.hostKeys.ecdsa}`);
    assert.deepEqual((await logIn()).hostKeys, [server.hostKeys.ecdsa]);
  });

  it('a changed or revoked host key is refused, whatever is confirmed', async () => {
    behindJump();
    const login = await logIn({}, 'web');
    const answers = {
      fingerprints: [fingerprintOf(server), fingerprintOf(jump)],
      confirmHostKey: () => Promise.resolve(),
    };
    const refused = (message: RegExp) => ({ code: 'hostKeyChanged', message });

    know(server, server.hostKeys.ed25519, '@revoked');
    await assert.rejects(logIn(answers), refused(/is revoked in .*known_hosts, line 3/));
    forget();
    know(server, jump.hostKeys.ed25519);
    know(jump, server.hostKeys.ecdsa);
    await assert.rejects(logIn(answers), refused(/has changed.*line 1.*ssh-keygen -f .* -R "\[127/));
    await assert.rejects(logIn(answers, 'web'), refused(/the jump host .* has changed/));

    await assert.rejects(logins.connect({ ...login, hostKeys: [jump.hostKeys.ed25519] }, signal), refused(/of web/));
    const jumps = login.jumps.map((hop) => ({ ...hop, hostKeys: login.hostKeys }));
    await assert.rejects(logins.connect({ ...login, jumps }, signal), refused(/of the jump host/));
  });

  it('keys of each type and format work, with or without a passphrase', async () => {
    const kinds = [
      ['rsa', '', []],
      ['ecdsa', '', ['-m', 'PKCS8']],
      ['ecdsa', 'open sesame', []],
      ['rsa', 'open sesame', ['-m', 'PEM']],
    ] as const;
    for (const [index, [type, passphrase, options]] of kinds.entries()) {
      const name = `key${index}`;
      const key = user.makeKey(`key${index}`, type, passphrase, ...options);
      authorize(server, key);
      rmSync(user.file(`${name}.pub`));
      user.write(name, readFileSync(user.file(name), 'utf8').replaceAll('\n', '\r\n'));
      const answers = { askPassphrase: () => Promise.resolve(passphrase) };
      assert.equal(
        (await logins.logIn({ host: at(server), keyFile: user.file(name) }, answers, signal)).acceptedKey,
        key,
      );
    }
  });

  it('only the passphrase of the accepted key is asked, and a later window finds it among the secrets of the cluster', async () => {
    user.makeKey('id_ecdsa', 'ecdsa', 'another one');
    authorize(server, user.makeKey('id_rsa', 'ed25519', 'open sesame'));
    await assert.rejects(logIn(), { code: 'sshAuthFailed', message: /id_rsa needs its passphrase/ });
    await assert.rejects(logIn({ askPassphrase: () => Promise.resolve('wrong') }), { code: 'wrongPassphrase' });

    const asked: string[] = [];
    const login = await logIn({
      askPassphrase(file, attempt) {
        asked.push(path.basename(file));
        return Promise.resolve(attempt === 1 ? 'wrong' : 'open sesame');
      },
    });
    assert.deepEqual(asked, ['id_rsa', 'id_rsa']);
    assert.equal(stored.size, 0);
    assert.doesNotMatch(JSON.stringify(login), /sesame/);

    const endpoint = {
      clusterId: 'c',
      name: 'deis-1',
      address: '',
      trustedHostKeys: login.hostKeys,
      privateKey: '',
      login,
    };
    for (const window of [logins, createServerLogins({ clock, secrets, user })]) {
      const gateway = createNodeGateway({
        clock,
        dialer: createDialer(clock),
        keepaliveMs: () => 10_000,
        logins: window,
      });
      assert.equal((await (await gateway.connect(endpoint)).exec(['true'])).exitCode, 0);
      gateway.dispose();
    }
    for (const key of clusterSecrets('c')) stored.delete(key);
    assert.equal(stored.size, 0);
  });

  it('the last of many keys in the agent is found, and is then offered first', async (t) => {
    const names = Array.from({ length: 7 }, (_, index) => `key${index}`);
    const keys = names.map((name, index) => user.makeKey(name, index === 6 ? 'rsa' : 'ed25519'));
    await startAgent(t, ...names);
    const strict = await startOther(t, 'MaxAuthTries 3');

    for (const sshd of [server, strict]) {
      authorize(sshd, keys[6] ?? '');
      const login = await logIn({}, at(sshd));
      assert.equal(login.acceptedKey, keys[6]);
      (await logins.connect(login, signal)).dispose();
    }
    user.write('config', 'IdentitiesOnly yes\n');
    await assert.rejects(logIn(), /it rejected [^,]*id_ed25519\. /);
    user.write('config', 'IdentitiesOnly yes\nIdentityFile ~/.ssh/key6.pub\n');
    assert.equal((await logIn()).acceptedKey, keys[6]);
    user.write('config', 'IdentityAgent none\nIdentityFile ~/.ssh/key6.pub\nIdentityFile ~/.ssh/typo\n');
    await assert.rejects(logIn(), /no usable key\. .*key6\.pub is only a public key.*typo does not exist/);
  });

  it('while the accepted key is away, polling does not offer a rejected key again', async (t) => {
    const sshd = await startOther(t, '');
    user.makeKey('id_ecdsa', 'ecdsa');
    const login = await logIn({}, at(sshd));
    rmSync(user.file('id_ed25519'));
    const rejected = { code: 'sshAuthFailed', message: /rejected .*id_ecdsa.*Restore the key/ };

    await assert.rejects(logins.connect(login, signal), rejected);
    await sshd.stop();
    await assert.rejects(logins.connect(login, signal), rejected);
  });

  it('an agent that is gone does not stop a login with a key file, and Windows has its pipe', async () => {
    user.env['SSH_AUTH_SOCK'] = path.join(user.home, 'gone');
    const login = await logIn();
    authorize(server, '');
    await assert.rejects(logIn(), /agent at .*gone does not answer/);
    const { home, name, systemFolder } = user;
    assert.equal(
      agentSocket(login, { home, name, systemFolder, env: {}, platform: 'win32' }),
      '\\\\.\\pipe\\openssh-ssh-agent',
    );
  });

  it('a server that wants more than a key says so', async (t) => {
    const sshd = await startOther(t, 'AuthenticationMethods publickey,keyboard-interactive');
    await assert.rejects(logIn({}, at(sshd)), /requires more than the key/);
    await assert.rejects(logIn({}, at(await startOther(t, 'PubkeyAuthentication no'))), /does not accept keys/);
  });
});
