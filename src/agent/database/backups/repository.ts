/** A restic repository in the user's bucket. Each snapshot holds the dump of one database, as /APP.dump. */
import * as v from 'valibot';
import { KEPT_BACKUPS, newPassphraseProblem, type Backup, type Bucket } from '../../../core/model/backups';
import { AgentError, hasCode } from '../../errors';
import { readJson } from '../../system/http';
import { outputOf, type RunOptions } from '../../system/program';
import { MINUTE, within } from '../../system/timing';
import { SUPERUSER_ENV } from '../sql';
import { PG_DUMP, runInBackground } from '../programs';

/** Tells our snapshots from others that the user keeps in the same repository. */
const TAG = 'deis-database';
const EXIT = { noRepository: 10, locked: 11, wrongPassword: 12 } as const;
const RETRY = /returned error, retrying after \S+ (.*)/;

/** Clusters may share a repository. `cluster` is shown to the user, and `tag` is unique even among clusters of one name. */
export interface Author {
  readonly cluster: string;
  readonly tag: string;
}

const Snapshot = v.object({
  id: v.string(),
  time: v.string(),
  hostname: v.string(),
  paths: v.array(v.string()),
  summary: v.optional(v.object({ total_bytes_processed: v.number() })),
});

export class Repository {
  constructor(
    private readonly bucket: Bucket,
    private readonly signal: AbortSignal,
  ) {}

  /**
   * Call it first: restic itself retries a wrong key or address for 15 minutes.
   * @throws AgentError notFound if the bucket has no repository, loginRejected if the passphrase is wrong
   */
  async open(): Promise<void> {
    await this.#runBriefly(['cat', 'config', '--no-lock']);
  }

  async openOrCreate(): Promise<void> {
    await this.open().catch(async (error: unknown) => {
      if (!hasCode(error, 'notFound')) throw error;
      const problem = newPassphraseProblem(this.bucket.passphrase);
      if (problem !== undefined) throw new AgentError('invalidInput', problem);
      await this.#runBriefly(['init']);
    });
  }

  /** Removes only the locks of processes that have ended. */
  async unlock(): Promise<void> {
    await this.#run(['unlock']);
  }

  /** With a pipe, restic would keep half a dump as a good snapshot. The dump is not compressed, so that restic finds what it already has. */
  async backUp(app: string, database: string, { cluster, tag }: Author): Promise<void> {
    const labels = [`--host=${cluster}`, `--tag=${TAG},${tag}`, `--stdin-filename=${app}.dump`];
    await this.#run(['backup', ...labels, '--stdin-from-command', '--', ...PG_DUMP, '--compress=0'], {
      env: { ...SUPERUSER_ENV, PGDATABASE: database },
    });
  }

  async expire({ tag }: Author): Promise<void> {
    const policy = [`--keep-last=${KEPT_BACKUPS.newest}`, `--keep-daily=${KEPT_BACKUPS.days}`];
    await this.#run(['forget', `--tag=${TAG},${tag}`, '--group-by=paths', ...policy]);
  }

  /** Deletes the data that no snapshot uses. */
  async prune(): Promise<void> {
    await this.#run(['prune']);
  }

  /** Newest first. */
  async list(...ids: string[]): Promise<Backup[]> {
    const found = await readJson(this.#read(['snapshots', '--json', `--tag=${TAG}`, ...ids]));
    return v
      .parse(v.array(Snapshot), found ?? [])
      .flatMap(({ id, time, hostname, paths, summary }) => {
        const app = /^\/([\w-]+)\.dump$/.exec(paths[0] ?? '')?.[1];
        const bytes = summary?.total_bytes_processed ?? 0;
        return app === undefined ? [] : { id, app, cluster: hostname, takenAt: Date.parse(time), bytes };
      })
      .sort((a, b) => b.takenAt - a.takenAt);
  }

  readDump({ id, app }: Backup): AsyncGenerator<Buffer> {
    return this.#read(['dump', id, `/${app}.dump`]);
  }

  /** Without a lock, so that a key that may only read is enough. */
  #read(words: readonly string[]): AsyncGenerator<Buffer> {
    return outputOf(this.signal, (options) => this.#run([...words, '--no-lock'], options));
  }

  #runBriefly(words: readonly string[]): Promise<void> {
    const late = this.#unusable('It did not answer within two minutes');
    return within({ ms: 2 * MINUTE, late, signal: this.signal }, (limited) => {
      const refused = new AbortController();
      limited.addEventListener('abort', () => refused.abort(limited.reason));
      let failures = 0;
      const onLine = (line: string): void => {
        const reason = RETRY.exec(line)?.[1];
        if (reason !== undefined && ++failures === 2) refused.abort(this.#unusable(reason));
      };
      return this.#run(words, { signal: refused.signal, onLine });
    });
  }

  #run(words: readonly string[], options: RunOptions = {}): Promise<void> {
    const { url, accessKeyId, secretAccessKey, region = '', passphrase } = this.bucket;
    const env = {
      ...options.env,
      ...{ RESTIC_REPOSITORY: `s3:${url}`, RESTIC_PASSWORD: passphrase },
      ...{ AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey, AWS_DEFAULT_REGION: region },
      // These save memory, which is also where Debian keeps /tmp.
      ...{ GOMAXPROCS: '1', GOGC: '20', TMPDIR: '/var/tmp' },
    };
    const command = ['restic', '--quiet', '--no-cache', '--retry-lock=1m', '--option=s3.connections=2', ...words];
    return runInBackground(command, { signal: this.signal, ...options, env }, (lines, code) =>
      this.#explain(lines, code),
    );
  }

  #explain(lines: readonly string[], code: number): AgentError {
    const { url } = this.bucket;
    if (code === EXIT.noRepository)
      return new AgentError('notFound', `There are no backups at ${url}. Check the address.`);
    if (code === EXIT.wrongPassword)
      return new AgentError(
        'loginRejected',
        `The backups at ${url} use a different passphrase. Use the one that you saved when they were set up.`,
      );
    if (code === EXIT.locked)
      return new AgentError(
        'busy',
        `A running or interrupted backup has locked ${url}. Check that the key may delete objects, and try again in 30 minutes.`,
      );
    const [ofDump] = lines.flatMap((line) => /pg_dump: error: (.*)/.exec(line)?.[1] ?? []);
    if (ofDump !== undefined) return new AgentError('failed', `pg_dump failed: ${ofDump}`);
    return this.#unusable(lines.find((line) => line.startsWith('Fatal: '))?.slice(7) ?? lines.at(-1) ?? '');
  }

  #unusable(reason: string): AgentError {
    return new AgentError(
      'failed',
      `The cluster can't use ${this.bucket.url}: ${reason.slice(0, 400).replace(/\.$/, '')}. Check the address, the key and its permissions.`,
    );
  }
}
