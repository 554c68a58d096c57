/** One process of Valkey 8.1 with its relay, as far as elections need them. Its data is the list of writes that it has. */
import { encode } from '../../../../src/agent/redis/client';

const bulk = (text: string): string => encode([text]).slice('*1\r\n'.length);
const OK = '+OK\r\n';

export interface Write {
  readonly number: number;
  readonly stamp: string;
}

export class FakeValkey {
  isStalled = false;
  /** A script has run for 5 seconds. Before that, the server is stalled. */
  isBusy = false;
  hasFullDisk = false;
  /** The address that it follows. Undefined: it is a primary. */
  follows: string | undefined = '127.0.0.1';
  /** The primary, once this replica has its data. */
  link: FakeValkey | undefined;
  /** The writes whose replies the relay holds. */
  held: Write[] = [];
  /** The requests that have arrived during a stall. */
  readonly late: (() => void)[] = [];
  readonly settings: Map<string, string>;
  #peerPassword: string;

  /** `file` is the server's configuration. */
  constructor(
    readonly runId: string,
    file: string,
    public writes: readonly Write[],
  ) {
    this.settings = new Map(file.split('\n').map((line) => [line.split(' ')[0] ?? '', line.split(' ')[1] ?? '']));
    this.#peerPassword = /^user peer on >(\S+)/m.exec(file)?.[1] ?? '';
  }

  /** Undefined under Sentinels, and before it has entered a term. */
  get term(): string | undefined {
    return /^(\d+)-/.exec(this.settings.get('primaryauth') ?? '')?.[1];
  }

  /** Under Sentinels, no reply waits. */
  get neededReplicas(): number {
    return this.term === undefined ? 0 : Number(this.settings.get('min-replicas-to-write'));
  }

  get isWitness(): boolean {
    return this.follows === undefined || this.settings.get('replica-priority') !== '0';
  }

  admits(replica: FakeValkey): boolean {
    return this.follows === undefined && replica.settings.get('primaryauth') === this.#peerPassword;
  }

  /** `all` are the servers that may be its replicas. */
  answer(request: string, all: readonly FakeValkey[]): string {
    const [[, user, password] = [], ...commands] = request
      .split(/(?:^|\r\n)\*\d+\r\n/)
      .slice(1)
      .map((command) => command.split('\r\n').filter((_, index) => index % 2 === 1));
    if (user === 'peer' && password !== this.#peerPassword) return '-WRONGPASS\r\n';
    return OK + commands.map((command) => this.#run(command, all)).join('');
  }

  #run([name, first = '', ...rest]: string[], all: readonly FakeValkey[]): string {
    if (this.isBusy) return '-BUSY Valkey is busy running a script.\r\n';
    const replicas = all.filter(({ link }) => link === this);
    switch (`${name} ${first}`) {
      case 'CONFIG GET':
        return encode([rest[0] ?? '', this.settings.get(rest[0] ?? '') ?? '']);
      case 'CONFIG SET':
        for (let index = 0; index < rest.length; index += 2)
          this.settings.set(rest[index] ?? '', rest[index + 1] ?? '');
        return OK;
      case 'ACL SETUSER':
        this.#peerPassword = rest.at(-1)?.slice(1) ?? '';
        return OK;
      case 'CLIENT KILL':
        if (rest[1] === 'normal') this.held = [];
        return OK;
    }
    if (name === 'GETRANGE') return bulk(this.writes.at(-1)?.stamp ?? '');
    if (name === 'INFO') return bulk(this.#describe(replicas));
    if (name === 'REPLICAOF') {
      this.follows = first === 'NO' ? undefined : first;
      for (const each of [this, ...replicas]) each.link = undefined;
    }
    return OK;
  }

  #describe(replicas: readonly FakeValkey[]): string {
    const fields = {
      run_id: this.runId,
      loading: 0,
      aof_last_write_status: this.hasFullDisk ? 'err' : 'ok',
      aof_last_bgrewrite_status: 'ok',
      used_memory: 0,
      maxmemory_policy: this.settings.get('maxmemory-policy'),
      mem_not_counted_for_evict: 0,
      mem_clients_normal: 0,
      master_repl_offset: this.writes.length,
      role: this.follows === undefined ? 'master' : 'slave',
      ...(this.follows !== undefined && {
        master_host: this.follows,
        master_port: this.follows === '127.0.0.1' ? 0 : 5020,
        master_link_status: this.link === undefined ? 'down' : 'up',
        slave_priority: this.settings.get('replica-priority'),
      }),
    };
    return [
      ...Object.entries(fields).map((field) => field.join(':')),
      ...replicas.map(({ settings }, index) => `slave${index}:ip=${settings.get('bind')},state=online,offset=1,lag=0`),
    ].join('\n');
  }
}
