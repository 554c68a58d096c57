import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { formatServerList, parseServerList, parseServerName } from '../../../../src/core/model/machines/serverNames';

describe('Typed servers', () => {
  it('a name may have a user and a port, also with IPv6', () => {
    assert.deepEqual(parseServerName(' ada@example.com:2200 '), { user: 'ada', host: 'example.com', port: 2200 });
    assert.deepEqual(parseServerName('ssh://ada@corp@web1/'), { user: 'ada@corp', host: 'web1' });
    assert.deepEqual(parseServerName('2001:db8::1'), { host: '2001:db8::1' });
    assert.deepEqual(parseServerName('ada@[2001:db8::1]:2200'), { user: 'ada', host: '2001:db8::1', port: 2200 });
  });

  it('a wrong name is refused, and a password is not repeated', () => {
    for (const name of [
      '',
      'ada@',
      '@web',
      'web:',
      'web:0',
      'web:65536',
      '-oProxyCommand=x',
      '[::1',
      'a\nb',
      'http://web',
    ]) {
      assert.throws(() => parseServerName(name), { code: 'invalidInput' }, name);
    }
    assert.throws(() => parseServerName('ada:sesame@web'), /^(?!.*sesame).*Passwords are not supported/);
  });

  it('a list may have any separator, or be pasted ssh commands', () => {
    const hosts = ['a', 'b', 'c', 'd', 'e'].map((host) => ({ host }));
    assert.deepEqual(parseServerList('a,b, c;d\te,'), hosts);

    const servers = parseServerList('ssh ada@a -p2200 ssh -i "my key" b, -J one,two c d -l eve, e');
    assert.deepEqual(servers, [
      { host: 'ada@a', port: 2200 },
      { host: 'b', keyFile: 'my key' },
      { host: 'c', jump: 'one,two', user: 'eve' },
      { host: 'd', jump: 'one,two', user: 'eve' },
      { host: 'e' },
    ]);
    assert.deepEqual(parseServerList(formatServerList(servers)), servers);
    assert.throws(() => parseServerList('a -o Port=1'), /-o is not supported/);
  });

  it('A key after the last server applies to all servers that have none', () => {
    const keysOf = (text: string): string =>
      parseServerList(text)
        .map(({ keyFile = '-' }) => keyFile)
        .join(' ');
    for (const text of ['a, b, c -i k', 'a,b,c, -ik', 'a; b; c -i "k" -p 22,', 'ssh a, b, c -i k'])
      assert.equal(keysOf(text), 'k k k', text);
    assert.equal(keysOf('a -i own, b, c -i k'), 'own k k');
    assert.equal(keysOf('a, b -i k, c'), '- k -');
    assert.equal(keysOf('ssh a ssh b -i k'), '- k');
    assert.equal(keysOf(formatServerList([{ host: 'a' }, { host: 'b', keyFile: 'k' }])), '- k');
  });
});
