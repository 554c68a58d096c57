/** Changes apps as a user would, and remembers what the cluster has acknowledged. */
import assert from 'node:assert/strict';
import { messageOf } from '../../../src/core/model/errors';
import type { OperationContext } from '../../../src/core/model/requests';
import { deploy, folderOf } from '../../cluster/apps/apps';
import { readNodePage, visitRouter } from '../../cluster/rig/visitRouter';
import { context as quiet, type OpenCluster } from '../../cluster/rig/window';
import { onMessage } from '../../onMessage';

export const APPS = ['red', 'green', 'blue'];

/** The page has the app's name, the number of its build, and its values: `red 7 K3=3 K9=9`. It is in memory: the disk may be full. */
const sourceOf = (app: string, build: number, command: string) =>
  folderOf({
    ...(app === APPS[0] && { 'app.json': JSON.stringify({ cron: [{ command, schedule: '* * * * *' }] }) }),
    page: `${app} ${build}`,
    Dockerfile: `FROM busybox\nCOPY page /\nCMD echo $(cat /page; echo; env | grep ^K) > /dev/shm/index.html; exec httpd -f -h /dev/shm\n`,
  });

/** A change that takes longer hangs. */
const CHANGE_MS = 3 * 60_000;

interface Acknowledged {
  build: number;
  release: number;
  readonly values: string[];
  readonly domains: string[];
}

export class Ledger {
  readonly counts = { releases: 0, values: 0, domains: 0, refused: 0 };
  readonly #apps = new Map<string, Acknowledged>(
    APPS.map((app) => [app, { build: 0, release: 0, values: [], domains: [] }]),
  );
  readonly #cluster: OpenCluster;
  readonly #jobCommand: string;
  #number = 0;

  /** The first app runs `jobCommand` every minute. */
  constructor(cluster: OpenCluster, jobCommand: string) {
    this.#jobCommand = jobCommand;
    this.#cluster = cluster;
  }

  #of = (app: string): Acknowledged => this.#apps.get(app) ?? assert.fail();

  hostsOf = (app: string): string[] => [`${app}.localhost`, ...this.#of(app).domains];

  async deploy(app: string, context = quiet): Promise<void> {
    const known = this.#of(app);
    const build = ++this.#number;
    const { release = 0 } = await deploy(this.#cluster, app, sourceOf(app, build, this.#jobCommand), context);
    assert.ok(release > known.release, `${app} got v${release} after v${known.release}.`);
    Object.assign(known, { build, release });
    this.counts.releases += 1;
  }

  /** A change may fail during a fault. It then counts neither as made nor as not made. */
  async change(app: string, kind: 'deploy' | 'config' | 'domain', say: (text: string) => void): Promise<void> {
    const { operator, id } = this.#cluster;
    const number = ++this.#number;
    let step = '';
    const context: OperationContext = {
      signal: AbortSignal.timeout(CHANGE_MS),
      report: onMessage((text) => (step = text)),
    };
    try {
      if (kind === 'deploy') await this.deploy(app, context);
      if (kind === 'config') {
        await operator.apps.setConfig(id, app, { [`K${number}`]: `${number}` }, context);
        this.#of(app).values.push(`K${number}=${number}`);
        this.counts.values += 1;
      }
      if (kind === 'domain') {
        await operator.apps.addDomain(id, app, `d${number}.test`, context);
        this.#of(app).domains.push(`d${number}.test`);
        this.counts.domains += 1;
      }
    } catch (error) {
      if (error instanceof assert.AssertionError) throw error;
      assert.ok(!context.signal.aborted, `${kind} of ${app} hangs at "${step}".`);
      this.counts.refused += 1;
      say(`${kind} of ${app} failed: ${messageOf(error)}`);
    }
  }

  /** An app that serves an older build than its last acknowledged one counts as one lost deploy. */
  async countLost(router: string): Promise<{ lost: number; of: number }> {
    let lost = 0;
    for (const [app, { build, values, domains }] of this.#apps) {
      const [, served, ...set] = (await readNodePage(router, `${app}.localhost`)).trim().split(' ');
      if (!(Number(served) >= build)) lost += 1;
      lost += values.filter((value) => !set.includes(value)).length;
      for (const domain of domains) if ((await visitRouter(router, domain))?.startsWith(`${app} `) !== true) lost += 1;
    }
    return { lost, of: this.counts.releases + this.counts.values + this.counts.domains };
  }

  /** Every router serves all that was acknowledged, from each of an app's processes. */
  async check(routers: readonly string[]): Promise<void> {
    const { operator, id } = this.#cluster;
    for (const [app, { build, release, values }] of this.#apps) {
      const { releases } = await operator.apps.readDetails(id, app, quiet.signal);
      assert.ok((releases[0]?.version ?? 0) >= release, `${app} has lost v${release}.`);
      const hosts = this.hostsOf(app);
      for (const router of routers)
        for (const host of [...hosts, `${app}.localhost`, `${app}.localhost`]) {
          const [name, served, ...set] = (await visitRouter(router, host))?.trim().split(' ') ?? [];
          const where = `${host} at ${router}`;
          assert.equal(name, app, `${where} does not answer as ${app}.`);
          assert.ok(Number(served) >= build, `${where} serves build ${served}, not ${build}.`);
          assert.deepEqual(
            values.filter((value) => !set.includes(value)),
            [],
            `${where} has lost values.`,
          );
        }
    }
  }
}
