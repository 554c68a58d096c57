import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { findKnownHost } from '../../../src/adapters/ssh/config/knownHosts';
import { listHosts } from '../../../src/adapters/ssh/config/listHosts';
import { readConfig } from '../../../src/adapters/ssh/config/readConfig';
import { resolveRoute, type Route } from '../../../src/adapters/ssh/config/resolveRoute';
import { describeHop } from '../../../src/core/model/machines/serverLogin';
import { whyNot } from './openssh';
import { SshHome } from './sshHome';

let user: SshHome;
beforeEach(() => void (user = new SshHome()));
afterEach(() => user.remove());

const resolve = async (host: string): Promise<Route> => resolveRoute(await readConfig(user), { host }, user);
const wayTo = async (host: string): Promise<string[]> => {
  const route = await resolve(host);
  return [...route.jumps, route].map(({ hop }) => describeHop(hop));
};

/** Paths are absolute, because ssh takes `~` from the system's user database. */
const config = (folder: string): string => `
Include ${folder}/conf.d/*.conf ${folder}/[l-n]ore ${folder}/missing
# A comment
Host web1 web2 "web3"
\tHOSTNAME=%h.Example.com
  user = "ada"   # Another one
  IdentityFile "${folder}/my key"
Host web? !web2
  Port 2200
  User grace
  IdentityFile ${folder}/second\\ key
  IdentitiesOnly yes
Host Upper
  HostName 2001:db8::1
  HostKeyAlias Other
Host inner
  Include ${folder}/inner
  Port 2205
Match host *.example.com !originalhost web1 user ada,bob
  Port 2201
Match localuser no-such-user
  Port 2202
Match final host 10.0.0.*
  User late
Host 10.0.0.9
  Port 2209
Host db
  HostName 10.0.0.9
Match all
  ServerAliveInterval 30
`;

describe('~/.ssh/config', () => {
  it('a host leads where `ssh -G` says', { skip: whyNot() ?? false }, async () => {
    user.write('conf.d/b.conf', 'Host first\n User second\n Port 2203\n');
    user.write('conf.d/a.conf', 'Host first\n User first\n');
    user.write('conf.d/.hidden.conf', 'User hidden\n');
    user.write('more', 'Host more\n HostName more.example.org\n');
    user.write('inner', 'User inside\nHost other\n Port 2204\n');
    const file = user.write('config', config(user.file('')));
    const hosts = ['web1', 'web2', 'web3', 'web4', 'bob@web2', 'eve@web2', 'Upper', 'upper', 'inner', 'other', 'first'];

    for (const host of [...hosts, 'more', 'db', 'ssh://eve@web1:99']) {
      const lines = user.run('ssh', '-G', '-F', file, host).split('\n');
      const all = (key: string): string[] =>
        lines.filter((l) => l.startsWith(`${key} `)).map((l) => l.slice(key.length + 1));
      const { hop, known } = await resolve(host);
      assert.deepEqual(
        [hop.host, String(hop.port), hop.user, hop.identitiesOnly ? 'yes' : 'no', known.host],
        [...['hostname', 'port', 'user', 'identitiesonly'].flatMap(all), all('hostkeyalias')[0] ?? hop.host],
        host,
      );
      const keys = all('identityfile').filter((key) => !key.startsWith('~'));
      assert.deepEqual(
        hop.keyFiles.filter((key) => !key.includes('/id_')),
        keys,
        host,
      );
    }
  });

  it('includes, keys and the agent may be relative, or have ~, tokens and variables', async () => {
    user.env['KEYS'] = '/keys';
    user.write('config', 'Include hosts/* ~/.ssh/more\n');
    user.write('hosts/a', 'Host a\n User ada\n IdentityFile ~/.ssh/%r@%h:%p\n IdentityFile ${KEYS}/%n%%\n');
    user.write('more', 'IdentityAgent %d/agent\nUserKnownHostsFile ~/.ssh/one /two\nGlobalKnownHostsFile none\n');

    const { hop, known } = await resolve('a');
    assert.deepEqual(hop.keyFiles, [user.file('ada@a:22'), '/keys/a%']);
    assert.equal(hop.agent, `${user.home}/agent`);
    assert.deepEqual(known.files, [user.file('one'), '/two']);
  });

  it('a file from Windows gives the same hosts', async () => {
    const text = '\ufeffHost a\r\n  HostName a.example.com\r\n  User ada\r\n  Port 2200';
    for (const content of [text, Buffer.from(text, 'utf16le')]) {
      user.write('config', content);
      assert.deepEqual(await listHosts(user), [{ name: 'a', place: 'ada@a.example.com:2200' }]);
    }
  });

  it('jump hosts come from ProxyJump chains, their own configuration and ProxyCommand', async () => {
    user.write(
      'config',
      `Host chain
         ProxyJump one,bob@two:2202
       Host one two
         ProxyJump gate
       Host command
         ProxyCommand ssh -q -o ConnectTimeout=5 -l eve -p 2203 -W [%h]:%p gate
         ProxyJump two
       Host netcat
         ProxyCommand ssh gate nc %h %p
       Host gate
         ProxyJump none
       Host *
         User ada
         ProxyJump unused`,
    );

    assert.deepEqual(await wayTo('chain'), ['ada@gate', 'ada@one', 'bob@two:2202', 'ada@chain']);
    assert.deepEqual(await wayTo('command'), ['eve@gate:2203', 'ada@command']);
    assert.deepEqual(await wayTo('netcat'), ['ada@gate', 'ada@netcat']);
    await assert.rejects(wayTo('other'), /form a loop at unused/);
  });

  it('what is not supported is named with its line, and only for the hosts that it applies to', async () => {
    user.write(
      'config',
      [
        'Match exec "refresh-agent"',
        'Host cloud',
        '  ProxyCommand cloudflared access ssh --hostname %h',
        'Match originalhost vpn exec "on-vpn"',
        '  HostName 10.0.0.1',
        'Host port',
        '  Port 70000',
        'Host option',
        '  HostName -oProxyCommand=x',
        'Host vpn fine *.example.com !not',
        '  User ada',
      ].join('\n'),
    );

    const hosts = await listHosts(user);
    assert.deepEqual(
      hosts.map((host) => [host.name, 'place' in host ? host.place : /line \d+: .*?(?=,|\.$)/.exec(host.problem)?.[0]]),
      [
        ['cloud', 'line 3: this ProxyCommand is not supported'],
        ['port', 'line 7: the port must be a number from 1 to 65535'],
        ['option', 'line 9: "-oproxycommand=x" is not a host name or address'],
        ['vpn', 'line 4: this Match is not supported'],
        ['fine', 'ada@fine'],
      ],
    );
  });

  it('a file that ssh cannot read either is refused with the cause', async () => {
    const refused = async (content: string, message: RegExp): Promise<void> => {
      user.write('config', content);
      await assert.rejects(resolve('a'), { code: 'invalidInput', message });
    };
    await refused('Include *\n', /config, line 1: .*config includes itself/);
    await refused('Host "a\n', /line 1: a quote is not closed/);
    await refused('\nUser\n', /line 2: the value is missing/);
    await refused('IdentityFile my key\n', /more than one value/);
    await refused('#'.repeat(1024 * 1024 + 1), /larger than 1 MB/);
  });
});

describe('known_hosts', { skip: whyNot() ?? false }, () => {
  it('a host has the keys that `ssh-keygen -F` finds, hashed or not', async () => {
    const one = user.makeKey('one');
    const two = user.makeKey('two', 'ecdsa');
    const plain = `a.example.com,203.0.113.7 ${one} a comment\n[a.example.com]:2200 ${two}\n2001:db8::1 ${one}\n`;
    user.run('ssh-keygen', '-H', '-f', user.write('hashed', plain));
    const hashed = readFileSync(user.file('hashed'), 'utf8');
    assert.match(hashed, /^\|1\|/);
    const patterns = `# A comment\n\n*.example.com,!b.example.com ${two}\n  203.0.113.?\t${two}\nC.Example.org ${one}\n`;
    const file = user.write('known_hosts', hashed + patterns + plain);
    const places = ['a.example.com', 'b.example.com', 'c.example.org', '203.0.113.7', '203.0.113.77', '2001:db8::1'];

    for (const [host, port] of places.flatMap((name) => [[name, 22] as const, [name, 2200] as const])) {
      const { name, keys } = await findKnownHost({ host, port, files: [file, user.file('missing'), '/dev/null'] });
      const found = user.run('sh', '-c', 'ssh-keygen -F "$0" -f "$1" || true', name, file);
      const lines = [...found.matchAll(/found: line (\d+)/g)].map(([, line]) => Number(line));
      assert.deepEqual(
        keys.map(({ line }) => line),
        lines,
        name,
      );
    }
  });

  it('a damaged key is not taken for an unknown host', async () => {
    const files = [user.write('known_hosts', `a ${user.makeKey('one').slice(0, -12)}\n`)];
    await assert.rejects(findKnownHost({ host: 'a', port: 22, files }), /line 1: the key of a is damaged/);
  });
});
