import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { renderDeisctl } from '../../../src/platforms/deis/bases/deisctl/renderDeisctl';
import { UNIT_FILES } from '../../../src/platforms/deis/model/sources';

export interface Result {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

interface FleetUnit {
  readonly name: string;
  readonly desired: string;
  readonly text: string;
}

interface FleetState {
  readonly calls: string[];
  readonly units: FleetUnit[];
  readonly broken: string[];
  readonly unfit: string[];
  readonly isDown: boolean;
}

const EMPTY: FleetState = { calls: [], units: [], broken: [], unfit: [], isDown: false };
const GLOBALS = /store-(?!gateway)|logspout|publisher/;

/** Real bash and a real etcd of our own on loopback, a stand-in for fleetctl, and a server with unit files. */
export class Stage {
  readonly folder = mkdtempSync(path.join(os.tmpdir(), 'deis-deisctl-'));
  readonly #bin = path.join(this.folder, 'bin');
  readonly script = path.join(this.#bin, 'deisctl');
  readonly #state = path.join(this.folder, 'fleet.json');
  readonly #files = new Map<string, string>();
  readonly #web: Server;
  #etcd: ChildProcess | undefined;
  #etcdUrl = '';

  private constructor() {
    for (const { name } of UNIT_FILES) {
      this.#files.set(
        `/${name}`,
        `[Service]\nExecStart=/bin/true\n${GLOBALS.test(name) ? '[X-Fleet]\nGlobal=true\n' : ''}`,
      );
    }
    this.#web = createServer((request, response) => {
      const text = this.#files.get(request.url ?? '');
      response.writeHead(text === undefined ? 404 : 200).end(text);
    });
  }

  static async open(): Promise<Stage> {
    const stage = new Stage();
    stage.#web.listen(0, '127.0.0.1');
    await once(stage.#web, 'listening');
    mkdirSync(stage.#bin);
    copyFileSync(path.join('test', 'integration', 'deisctl', 'fleetctl.mjs'), path.join(stage.#bin, 'fleetctl.mjs'));
    stage.#program('fleetctl', `exec ${process.execPath} ${path.join(stage.#bin, 'fleetctl.mjs')} "$@"`);
    // The stand-in gets further with each look, so that no time has to pass.
    stage.#program('sleep', '');
    stage.#program('sudo', 'exec "$@"');
    const { port } = stage.#web.address() as AddressInfo;
    const units = [...stage.#files].map(([file, text]) => ({
      name: file.slice(1),
      url: `http://127.0.0.1:${port}${file}`,
      sha256: createHash('sha256').update(text).digest('hex'),
    }));
    writeFileSync(stage.script, renderDeisctl({ units }), { mode: 0o755 });
    stage.setFleet({});
    await stage.#startEtcd();
    return stage;
  }

  #program(name: string, script: string): void {
    const file = path.join(this.#bin, name);
    writeFileSync(file, `#!/bin/bash\n${script}\n`);
    chmodSync(file, 0o755);
  }

  /** etcd takes no port 0: it has to be told one that is free. It ends if another program takes the port first. */
  async #startEtcd(attempts = 5): Promise<void> {
    const probe = createServer().listen(0, '127.0.0.1');
    await once(probe, 'listening');
    this.#etcdUrl = `http://127.0.0.1:${(probe.address() as AddressInfo).port}`;
    probe.close();
    await once(probe, 'close');
    this.#etcd = spawn(
      'etcd',
      [
        '--enable-v2',
        '--data-dir',
        path.join(this.folder, 'etcd'),
        '--unsafe-no-fsync',
        '--listen-client-urls',
        this.#etcdUrl,
        '--advertise-client-urls',
        this.#etcdUrl,
        '--listen-peer-urls',
        'http://127.0.0.1:0',
      ],
      { stdio: 'ignore' },
    );
    for (;;) {
      const reply = await fetch(`${this.#etcdUrl}/health`).catch(() => undefined);
      if (reply?.ok === true && this.#etcd.exitCode === null) {
        return;
      }
      if (this.#etcd.exitCode !== null) {
        if (attempts === 1) throw new Error(`etcd ended with ${this.#etcd.exitCode}`);
        await this.#startEtcd(attempts - 1);
        return;
      }
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }

  /** What etcd has, read without etcdctl. */
  async key(key: string): Promise<string | undefined> {
    const reply = (await (await fetch(`${this.#etcdUrl}/v2/keys${key}`)).json()) as { node?: { value: string } };
    return reply.node?.value;
  }

  get fleet(): FleetState {
    return JSON.parse(readFileSync(this.#state, 'utf8')) as FleetState;
  }

  setFleet(change: Partial<FleetState>): void {
    writeFileSync(this.#state, JSON.stringify({ ...EMPTY, ...change }));
  }

  desired(name: string): string | undefined {
    return this.fleet.units.find((unit) => unit.name === name)?.desired;
  }

  setFile(name: string, text: string | undefined): string | undefined {
    const before = this.#files.get(`/${name}`);
    if (text === undefined) {
      this.#files.delete(`/${name}`);
    } else {
      this.#files.set(`/${name}`, text);
    }
    return before;
  }

  deisctl(...args: string[]): Promise<Result> {
    return this.run(this.script, ...args);
  }

  /** In a real terminal, by util-linux's script. */
  typeInTerminal(line: string): Promise<Result> {
    return this.run('script', '--quiet', '--return', '--command', line, '/dev/null');
  }

  run(program: string, ...args: string[]): Promise<Result> {
    const env = {
      PATH: `${this.#bin}:${process.env['PATH'] ?? ''}`,
      HOME: this.folder,
      FLEET_STATE: this.#state,
      DEISCTL_UNITS: path.join(this.folder, 'units'),
      ETCDCTL_ENDPOINTS: this.#etcdUrl,
    };
    return new Promise((resolve) => {
      const child = execFile(program, args, { env }, (_error, stdout, stderr) => {
        resolve({ exitCode: child.exitCode ?? -1, stdout, stderr });
      });
    });
  }

  async close(): Promise<void> {
    this.#web.close();
    if (this.#etcd?.exitCode === null) {
      this.#etcd.kill('SIGKILL');
      await once(this.#etcd, 'exit');
    }
    rmSync(this.folder, { recursive: true, force: true });
  }
}
