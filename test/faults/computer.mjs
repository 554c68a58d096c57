/** A user's computer for one cell: a folder, the practice cloud of its windows, and a client of its own that counts what exists. */
import { fork, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { startMeddler } from './meddler.mjs';

const ROOT = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..', '..');
const MAIN = path.join(ROOT, 'dist', 'practice', 'main.mjs');
const ENGINE = path.join(ROOT, 'dist', 'engine.js');
const WINDOW = fileURLToPath(new URL('window.mjs', import.meta.url));

export const ZONE = 'example.com';

/** What the owner has besides: it must be there afterwards as it was before. */
const OWNERS = [
  ['/v2/account/keys', { name: 'mine', public_key: '' }],
  ['/v2/tags', { name: 'mine' }],
  ['/v2/reserved_ips', { region: 'nyc3' }],
  ['/v2/domains', { name: ZONE, ip_address: '203.0.113.7' }],
  [
    '/v2/droplets',
    {
      names: ['web'],
      region: 'nyc3',
      size: '512mb',
      image: 'coreos-stable',
      tags: ['mine'],
      user_data: '#cloud-config\n',
    },
  ],
];

export class Computer {
  #practice;
  #windows = new Set();

  static async open(saved) {
    const computer = new Computer();
    computer.folder = mkdtempSync(path.join(os.tmpdir(), 'deis-faults-'));
    if (saved !== undefined) cpSync(saved, computer.folder, { recursive: true });
    await computer.#startPractice();
    return computer;
  }

  async #startPractice() {
    const state = path.join(this.folder, 'practice');
    const tokenFile = path.join(this.folder, 'secrets', encodeURIComponent('practice/token'));
    mkdirSync(path.dirname(tokenFile), { recursive: true });
    if (!existsSync(tokenFile)) writeFileSync(tokenFile, randomBytes(16).toString('hex'));
    this.token = readFileSync(tokenFile, 'utf8');
    this.#practice = spawn(process.execPath, [MAIN, '--port', '0', '--state', state, '--speed', 'max'], {
      env: { ...process.env, DEIS_PRACTICE_TOKEN: this.token },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.errors = '';
    this.#practice.stderr.on('data', (text) => (this.errors += text));
    const [line] = await once(createInterface({ input: this.#practice.stdout }), 'line');
    this.api = JSON.parse(line).api;
    this.meddler = await startMeddler(this.api);
    writeFileSync(
      path.join(state, 'process.json'),
      JSON.stringify({ pid: this.#practice.pid, api: this.meddler.origin }),
    );
  }

  /** Starts a window that does one thing. `ended` resolves with how it went: {done|failed|killed, …}. */
  start(task, { onStep = () => undefined, onNode = () => undefined, onHit = () => undefined } = {}) {
    const apiPorts = [this.api, this.meddler.origin].map((origin) => Number(new URL(origin).port));
    const all = { folder: this.folder, main: MAIN, engine: ENGINE, apiPorts, ...task };
    const child = fork(WINDOW, [JSON.stringify(all)], { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
    this.#windows.add(child);
    let outcome = { killed: true };
    let uncaught;
    child.on('message', (message) => {
      if (message.step !== undefined) onStep((this.meddler.step = message.step));
      else if (message.node !== undefined) onNode(message.node);
      else if (message.hit !== undefined) onHit();
      else if (message.uncaught !== undefined) uncaught ??= message.uncaught;
      else if (message.ready === undefined) outcome = message;
    });
    // The last message may arrive after 'exit'.
    const ended = once(child, 'close').then(() => {
      this.#windows.delete(child);
      return uncaught === undefined ? outcome : { ...outcome, uncaught };
    });
    return { child, ended, cancel: () => child.connected && child.send('cancel') };
  }

  async call(method, target, body) {
    const reply = await fetch(`${this.api}${target}`, {
      method,
      headers: { authorization: `Bearer ${this.token}`, 'content-type': 'application/json', connection: 'close' },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    const text = await reply.text();
    if (!reply.ok) throw new Error(`${method} ${target} answered ${reply.status}: ${text.slice(0, 200)}`);
    return text === '' ? undefined : JSON.parse(text);
  }

  async plantOwners(publicKey) {
    for (const [target, body] of OWNERS) {
      await this.call('POST', target, 'public_key' in body ? { ...body, public_key: publicKey } : body);
    }
  }

  /** What the account holds, and what the ledger still bills. */
  async holdings() {
    const list = async (target, key) => (await this.call('GET', `/v2/${target}?per_page=200`))[key];
    const [droplets, keys, firewalls, tags, records, ips, { charges }] = await Promise.all([
      list('droplets', 'droplets'),
      list('account/keys', 'ssh_keys'),
      list('firewalls', 'firewalls'),
      list('tags', 'tags'),
      list(`domains/${ZONE}/records`, 'domain_records'),
      list('reserved_ips', 'reserved_ips'),
      this.call('GET', '/practice/ledger'),
    ]);
    /** A droplet's name instead of its address, which is another one each time. */
    const leadsTo = (data) => droplets.find(({ networks }) => networks.v4.some((own) => own.ip_address === data))?.name;
    return {
      droplets: droplets.map(({ name, status, tags: own }) => `${name} ${status} ${own.join()}`).sort(),
      keys: keys.map(({ name }) => name).sort(),
      firewalls: firewalls.map(({ name }) => name).sort(),
      tags: tags.map(({ name }) => name).sort(),
      records: records.map(({ type, name, data }) => `${type} ${name} ${leadsTo(data) ?? data}`).sort(),
      reservedIps: ips.map(({ ip, droplet }) => (droplet === null ? ip : `at ${droplet.tags.join()}`)).sort(),
      billed: charges.filter(({ to }) => to === null).length,
    };
  }

  /** Ends the practice cloud with everything saved, so that `folder` can be copied. */
  async save() {
    this.meddler.close();
    this.#practice.kill('SIGTERM');
    await once(this.#practice, 'exit');
    rmSync(path.join(this.folder, 'practice', 'process.json'), { force: true });
  }

  copyTo(folder) {
    cpSync(this.folder, folder, { recursive: true });
    return folder;
  }

  async dispose() {
    for (const child of this.#windows) child.kill('SIGKILL');
    if (this.#practice.exitCode === null) {
      this.meddler.close();
      this.#practice.kill('SIGKILL');
      await once(this.#practice, 'exit');
    }
    rmSync(this.folder, { recursive: true, force: true });
  }
}
