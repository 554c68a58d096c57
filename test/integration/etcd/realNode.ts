import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import path from 'node:path';
import type { ExecResult, HttpReply, HttpRequest } from '../../../src/core/ports/nodeConnection';
import type { BareNode } from '../../nodesRun';

/** Those of the product's commands that run as they are, on files below the node's own folder. */
const FILE_PROGRAMS = ['cat', 'cp', 'mkdir', 'mv', 'rm', 'tee', 'test'];
/** Put before each script. `start` takes effect when the script has ended. */
const SYSTEMCTL = `systemctl() {
  case "$1" in
    stop) kill "$ETCD_PID"; tail --pid="$ETCD_PID" -f /dev/null ;;
    start) echo "$START" ;;
  esac
}
`;
const START = 'start etcd';
const DROP_INS = ['/etc', '/run'].map((root) => `${root}/systemd/system/etcd2.service.d`);

/** A real etcd at an address of its own on the loopback, and as much of a node around it as the product's steps touch. */
export class RealNode implements BareNode {
  isUp = true;
  #etcd: ChildProcess | undefined;
  readonly #machineId: string;

  constructor(
    readonly name: string,
    readonly privateAddress: string,
    private readonly folder: string,
  ) {
    this.#machineId = Buffer.from(privateAddress).toString('hex').padEnd(32, '0').slice(-32);
    this.write('/etc/machine-id', `${this.#machineId}\n`);
  }

  get publicAddress(): string {
    return this.privateAddress;
  }

  get machineId(): string {
    return this.#machineId;
  }

  write(file: string, text: string): void {
    mkdirSync(path.dirname(this.#real(file)), { recursive: true });
    writeFileSync(this.#real(file), text);
  }

  /** The droplet is gone, and everything on it. */
  async lose(): Promise<void> {
    this.isUp = false;
    await this.#stop('SIGKILL');
    rmSync(this.folder, { recursive: true, force: true });
  }

  async reboot(): Promise<void> {
    await this.#stop('SIGKILL');
    rmSync(this.#real('/run'), { recursive: true, force: true });
    this.start();
  }

  async exec([first = '', ...rest]: readonly string[], stdin: string): Promise<ExecResult> {
    const [program = '', ...args] = first === 'sudo' ? rest : [first, ...rest];
    if (program === 'systemctl') {
      return await this.#systemctl(args);
    }
    if (program === 'flock') return await this.exec(args.slice(1), stdin);
    if (program === 'sh') {
      const [, script = '', ...rest] = args;
      const result = await this.#spawn('sh', ['-c', `${SYSTEMCTL}${script}`, ...rest], stdin);
      if (result.stdout.includes(START)) this.start();
      return result;
    }
    if (!FILE_PROGRAMS.includes(program)) {
      throw new Error(`${program} is not part of this test`);
    }
    return await this.#spawn(program, args, stdin);
  }

  async #spawn(program: string, args: readonly string[], stdin: string): Promise<ExecResult> {
    const child = spawn(
      program,
      args.map((arg) => (arg.startsWith('/') ? this.#real(arg) : arg)),
      { env: { PATH: process.env['PATH'], ETCD_PID: String(this.#etcd?.pid), START } },
    );
    let stdout = '';
    let stderr = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
    child.stdin.on('error', () => undefined); // Most do not read.
    child.stdin.end(stdin);
    const [exitCode] = (await once(child, 'close')) as [number | null];
    return { exitCode, signal: null, stdout, stderr };
  }

  /** To the node's own loopback, which is its address here. */
  async request({ target, method, path: where, body, timeoutMs }: HttpRequest): Promise<HttpReply> {
    return await new Promise((resolve, reject) => {
      const headers = body === undefined ? {} : { 'content-type': body.contentType };
      const port = 'port' in target ? target.port : 0;
      const outgoing = request({ host: this.privateAddress, port, method, path: where, headers }, (incoming) => {
        let text = '';
        incoming.setEncoding('utf8').on('data', (part: string) => (text += part));
        incoming.on('end', () => {
          const headers: Record<string, string> = {};
          for (const [name, value] of Object.entries(incoming.headers)) headers[name] = String(value);
          resolve({ status: incoming.statusCode ?? 0, headers, body: text });
        });
      });
      outgoing.on('error', reject);
      // After a restart without quorum, etcd 3 accepts connections but does not answer.
      outgoing.setTimeout(timeoutMs ?? 0, () => outgoing.destroy(new Error(`${this.name} does not answer`)));
      outgoing.end(body?.text);
    });
  }

  async #systemctl(args: readonly string[]): Promise<ExecResult> {
    const [verb = ''] = args.filter((arg) => !arg.startsWith('-'));
    if (args.includes('etcd2') && ['stop', 'restart'].includes(verb)) {
      await this.#stop('SIGTERM');
    }
    if (args.includes('etcd2') && ['start', 'restart'].includes(verb)) {
      this.start();
    }
    return { exitCode: 0, signal: null, stdout: '', stderr: '' };
  }

  start(): void {
    if (this.#etcd?.exitCode === null && this.#etcd.signalCode === null) {
      return;
    }
    const url = (port: number): string => `http://${this.privateAddress}:${port}`;
    // As the unit of our Debian nodes starts it.
    this.#etcd = spawn(
      'etcd',
      [
        '--listen-client-urls',
        url(2379),
        '--advertise-client-urls',
        url(2379),
        '--listen-peer-urls',
        url(2380),
        '--initial-advertise-peer-urls',
        url(2380),
      ],
      {
        stdio: 'ignore',
        env: {
          PATH: process.env['PATH'],
          // As etcd 2.3 does without being told, which our nodes run.
          ETCD_ENABLE_V2: 'true',
          ETCD_STRICT_RECONFIG_CHECK: 'false',
          ETCD_DATA_DIR: this.#real('/var/lib/etcd2'),
          ...this.#environment(),
        },
      },
    );
  }

  /** What systemd reads from the drop-ins: of two files the later name counts, wherever it lies. */
  #environment(): Record<string, string> {
    const files = DROP_INS.filter((folder) => existsSync(this.#real(folder)))
      .flatMap((folder) => readdirSync(this.#real(folder)).map((name) => ({ name, file: `${folder}/${name}` })))
      .sort((a, b) => a.name.localeCompare(b.name));
    const lines = files.flatMap(({ file }) => readFileSync(this.#real(file), 'utf8').split('\n'));
    return Object.fromEntries(
      lines.flatMap((line) => {
        const [, name = '', value = ''] = /^Environment=(\w+)=(.*)$/.exec(line) ?? [];
        return name === '' ? [] : [[name, value.replaceAll('%m', this.#machineId)]];
      }),
    );
  }

  async #stop(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const etcd = this.#etcd;
    if (etcd?.exitCode === null && etcd.signalCode === null) {
      const closed = once(etcd, 'close');
      etcd.kill(signal);
      await closed;
    }
  }

  #real(file: string): string {
    return path.join(this.folder, file);
  }
}
