/** A restic repository in the user's bucket. A snapshot holds the dump of one database, as /APP.dump, or the apps. */
import * as v from 'valibot';
import { KEPT_BACKUPS } from '../../core/defaults/backups';
import { adviseOnService, newPassphraseProblem, type Backup, type Bucket } from '../../core/model/data/backups';
import type { ClusterBackup } from '../../core/model/data/restoreCluster';
import { PG_DUMP, runInBackground } from '../database/programs';
import { asOwnSession } from '../database/apps/firstConnection';
import { AgentError, hasCode } from '../errors';
import { readAll, readJson } from '../system/http';
import { outputOf, runProgram, type RunOptions } from '../system/program';
import { MINUTE, within } from '../system/timing';
import { addPackage } from '../upkeep/apt';
import type { Author } from './author';
import { dumpGivingWay, explainDump } from './giveWay';

/** Tells our snapshots from others that the user keeps in the same repository. */
const TAG = 'deis-database';
/** Release 0.3.0 neither lists nor expires the snapshots with this tag. */
const APPS_TAG = 'deis-apps';
const LIFETIME = 'lifetime-';
const EXIT = { noRepository: 10, locked: 11, wrongPassword: 12 } as const;
const RETRY = /returned error, retrying after \S+ (.*)/;
/** For work that the next backup repeats anyway. */
const BRIEF_WAIT = '--retry-lock=5s';

const Snapshot = v.object({
  id: v.string(),
  time: v.string(),
  hostname: v.string(),
  paths: v.array(v.string()),
  tags: v.optional(v.array(v.string()), []),
  summary: v.optional(v.object({ total_bytes_processed: v.number() })),
});

export type TaggedBackup = Backup & { readonly lifetime: string | undefined };

export class Repository {
  constructor(
    private readonly bucket: Bucket,
    private readonly signal: AbortSignal,
    /** A folder for restic's cache. */
    private readonly cache?: string,
  ) {}

  /**
   * Call it first: restic itself retries a wrong key or address for 15 minutes.
   * @throws AgentError notFound if the bucket has no repository, loginRejected if the passphrase is wrong
   */
  async open(): Promise<void> {
    // A node without a database gets restic when it first needs it.
    await addPackage('restic', (await runProgram(['sh', '-c', 'command -v restic'])) === 0);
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

  async listLocks(): Promise<string[]> {
    return String(await readAll(this.#read(['list', 'locks']))).match(/\w+/g) ?? [];
  }

  /**
   * With a pipe, restic would keep half a dump as a good snapshot. The dump is not compressed, so that restic finds what it already has.
   * Without --force, it would read all snapshots to find a parent, which is of no use for a stream.
   * @throws AgentError busy if the same call may succeed a little later
   */
  async backUp(app: string, database: string, { cluster, tag }: Author, lifetime?: string): Promise<void> {
    const tags = [TAG, tag, ...(lifetime === undefined ? [] : [LIFETIME + lifetime])];
    const labels = [`--host=${cluster}`, `--tag=${tags.join()}`, `--stdin-filename=${app}.dump`];
    const words = ['backup', '--retry-lock=1m', '--force', ...labels, '--stdin-from-command', '--', ...PG_DUMP];
    await asOwnSession(app, () =>
      dumpGivingWay(database, this.signal, (options) => this.#run([...words, '--compress=0'], options)),
    );
  }

  /** The files are new hard links each time, so only their size and time show that they are unchanged. Layers are compressed already. */
  async backUpApps(paths: readonly string[], { cluster, tag }: Author): Promise<void> {
    const options = ['--retry-lock=1m', '--ignore-inode', '--compression=off', '--read-concurrency=1', '--no-scan'];
    await this.#run(['backup', ...options, `--host=${cluster}`, `--tag=${APPS_TAG},${tag}`, ...paths]);
  }

  async expire({ tag }: Author): Promise<void> {
    const { newest, hours, days, months } = KEPT_BACKUPS;
    const policy = [
      `--keep-last=${newest}`,
      `--keep-hourly=${hours}`,
      `--keep-daily=${days}`,
      `--keep-monthly=${months}`,
    ];
    const own = [TAG, APPS_TAG].map((kind) => `--tag=${kind},${tag}`);
    await this.#run(['forget', BRIEF_WAIT, ...own, '--group-by=paths,tags', ...policy]);
  }

  /** Deletes the data that no snapshot uses. */
  async prune(): Promise<void> {
    await this.#run(['prune', BRIEF_WAIT]);
  }

  /** Newest first. */
  list(...ids: string[]): Promise<Backup[]> {
    return this.#list([`--tag=${TAG}`, ...ids]);
  }

  listOfCluster(cluster: string): Promise<TaggedBackup[]> {
    return this.#list([`--tag=${TAG}`, `--host=${cluster}`]);
  }

  listOwn({ tag }: Author): Promise<TaggedBackup[]> {
    return this.#list([`--tag=${TAG},${tag}`]);
  }

  /** Without `author`, those of all clusters. */
  async listApps(author?: Author): Promise<ClusterBackup[]> {
    const tags = author === undefined ? APPS_TAG : `${APPS_TAG},${author.tag}`;
    return (await this.#snapshots([`--tag=${tags}`])).map(({ id, cluster, takenAt }) => ({ id, cluster, takenAt }));
  }

  async findNewest(app: string, { tag }: Author): Promise<Backup | undefined> {
    return (await this.#list([`--tag=${TAG},${tag}`, `--path=/${app}.dump`]))[0];
  }

  async #list(filters: readonly string[]): Promise<TaggedBackup[]> {
    return (await this.#snapshots(filters)).flatMap(({ id, cluster, takenAt, paths, tags, summary }) => {
      const app = /^\/([\w.-]+)\.dump$/.exec(paths[0] ?? '')?.[1];
      const lifetime = tags.find((tag) => tag.startsWith(LIFETIME))?.slice(LIFETIME.length);
      return app === undefined
        ? []
        : { id, app, cluster, takenAt, bytes: summary?.total_bytes_processed ?? 0, lifetime };
    });
  }

  async #snapshots(filters: readonly string[]) {
    const found = await readJson(this.#read(['snapshots', '--json', ...filters]));
    return v
      .parse(v.array(Snapshot), found ?? [])
      .map(({ time, hostname, ...rest }) => ({ ...rest, cluster: hostname, takenAt: Date.parse(time) }))
      .sort((a, b) => b.takenAt - a.takenAt);
  }

  readDump({ id, app }: Backup): AsyncGenerator<Buffer> {
    return this.readFile(id, `/${app}.dump`);
  }

  readFile(id: string, path: string): AsyncGenerator<Buffer> {
    return this.#read(['dump', id, path]);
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
      RESTIC_REPOSITORY: `s3:${url}`,
      RESTIC_PASSWORD: passphrase,
      AWS_ACCESS_KEY_ID: accessKeyId,
      AWS_SECRET_ACCESS_KEY: secretAccessKey,
      AWS_DEFAULT_REGION: region,
      // These save memory, which is also where Debian keeps /tmp.
      GOMAXPROCS: '1',
      GOGC: '20',
      TMPDIR: '/var/tmp',
    };
    const cache = this.cache === undefined ? '--no-cache' : `--cache-dir=${this.cache}`;
    const command = ['restic', '--quiet', cache, '--option=s3.connections=2', ...words];
    return runInBackground(command, { signal: this.signal, ...options, env }, (lines, code) =>
      this.#explain(lines, code),
    );
  }

  #explain(lines: readonly string[], code: number): AgentError {
    const { url } = this.bucket;
    if (code === EXIT.noRepository)
      return new AgentError('notFound', `There are no backups at ${url}. Check the address.${adviseOnService(url)}`);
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
    const fatal = lines.find((line) => line.startsWith('Fatal: '))?.slice(7);
    return explainDump(lines) ?? this.#unusable(fatal ?? lines.at(-1) ?? '');
  }

  #unusable(reason: string): AgentError {
    return new AgentError(
      'failed',
      `The cluster can't use ${this.bucket.url}: ${reason.slice(0, 400).replace(/\.$/, '')}. Check the address, the key and its permissions.${adviseOnService(this.bucket.url)}`,
    );
  }
}
