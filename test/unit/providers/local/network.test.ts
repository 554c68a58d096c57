import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { describe, it } from 'node:test';
import { rootCertificates } from 'node:tls';
import { readAuthorities } from '../../../../src/providers/local/authorities';
import type { Docker } from '../../../../src/providers/local/docker';
import { ensureNetwork, routedBlocks } from '../../../../src/providers/local/network';
import { readNetwork } from '../../../../src/providers/local/readNetwork';

function read({ info = {}, client = [''], mtu = '1500', reached = [] as string[], environment = {} }) {
  const engine = JSON.stringify({ HTTP_PROXY: '', HTTPS_PROXY: '', NO_PROXY: '', registries: null, ...info });
  const docker: Docker = ([command = '', ...words]) =>
    Promise.resolve({ info: [engine], network: [mtu] }[command] ?? (words.includes('printenv') ? client : reached));
  return readNetwork(docker, { tag: 'tag', block: 3, image: 'node' }, undefined, environment);
}

describe('The network settings of local nodes', () => {
  it('are empty on a plain Docker Desktop', async () => {
    const info = { HTTPS_PROXY: 'http.docker.internal:3128', NO_PROXY: 'hubproxy.docker.internal' };
    assert.deepEqual(await read({ info, mtu: '65535' }), { proxy: {}, docker: {}, notes: [] });
  });

  it("have the client's proxy, else the engine's, and no character that ends a quoted value", async () => {
    const info = { HTTP_PROXY: 'engine:80', HTTPS_PROXY: 'engine:80', NO_PROXY: '.firm.example, a"b' };
    const { proxy } = await read({ info, client: ['HTTPS_PROXY=http://ann:a"$b`c@client:8080/'] });
    assert.deepEqual(
      [proxy['http_proxy'], proxy['HTTPS_PROXY']],
      ['http://engine:80', 'http://ann:a%22%24b%60c@client:8080'],
    );
    assert.match(proxy['NO_PROXY'] ?? '', /^\.firm\.example,localhost,.*10\.213\.0\.0\/16/);
  });

  it('take a password that Docker hides from the environment, but not that of another proxy', async () => {
    const info = { HTTPS_PROXY: 'http://xxxxx:xxxxx@proxy:3128' };
    const url = 'http://ann:secret@proxy:3128';
    assert.equal((await read({ info, environment: { https_proxy: url } })).proxy['HTTPS_PROXY'], url);
    const { proxy, notes } = await read({ info, environment: { https_proxy: 'http://ann:secret@other:3128' } });
    assert.deepEqual(proxy, {});
    assert.match(notes.join(), /hides the password for proxy:3128/);
  });

  it('leave out a proxy that nodes cannot use, and say why without its password', async () => {
    for (const url of ['http://ann:secret@localhost:3128', 'http://ann:secret@a"b', 'http://ann:secret#@proxy']) {
      const { proxy, notes } = await read({ client: [`HTTP_PROXY=${url}`] });
      assert.deepEqual([proxy, notes.length], [{}, 1]);
      assert.doesNotMatch(notes.join(), /secret/);
    }
  });

  it('have a low MTU, and a mirror on the loopback at the address of the computer', async () => {
    const info = { registries: { Mirrors: ['http://localhost:5000/', 'https://mirror.example/'] } };
    assert.deepEqual((await read({ info, mtu: '1300', reached: ['10.213.3.1'] })).docker, {
      mtu: 1300,
      'registry-mirrors': ['http://10.213.3.1:5000/', 'https://mirror.example/'],
      'insecure-registries': ['10.213.3.1:5000'],
    });
  });

  it("give a new network the engine's MTU", async () => {
    let last: readonly string[] = [];
    await ensureNetwork((words) => Promise.resolve((last = words)[1] === 'ls' ? [] : ['1300']), 'tag');
    assert.ok(last.includes('--opt=com.docker.network.driver.mtu=1300'));
  });

  it('avoid subnets that a VPN routes', () => {
    const route = (target: string, mask: string) => `tun0\t${target}\t00000000\t0001\t0\t0\t0\t${mask}\t0\n`;
    const table = route('0002D50A', '00FEFFFF') + route('0000D50A', '0000FFFF') + route('0000000A', '000000FF');
    assert.deepEqual(routedBlocks(table), [2, 3]);
  });

  it('take only the certificates from a CA file, in the formats that systems export', async (test) => {
    const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-ca-'));
    test.after(() => rmSync(folder, { recursive: true }));
    const from = (content: string | Buffer) => {
      writeFileSync(path.join(folder, 'ca'), content);
      return readAuthorities(path.join(folder, 'ca'));
    };
    const certificate = new X509Certificate(rootCertificates[0] ?? '');
    const pem = certificate.toString();
    assert.deepEqual(await from(`${pem}a private key\n${pem}`), [pem, pem]);
    assert.deepEqual(await from(certificate.raw), [pem]);
    assert.deepEqual(await from(Buffer.from(`\uFEFF${pem.replaceAll('\n', '\r\n')}`, 'utf16le')), [pem]);
    await assert.rejects(from('hello'), /not a certificate.*deis\.local\.caFile/);
    await assert.rejects(readAuthorities(folder), /not a file/);
    await assert.rejects(readAuthorities(path.join(folder, 'none')), /ENOENT/);
  });
});
