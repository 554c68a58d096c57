/** Changes apps as a user would, and remembers what the cluster has acknowledged. */
import assert from 'node:assert/strict';
import { messageOf } from '../../../src/core/model/errors';
import type { OperationContext } from '../../../src/core/model/cluster/requests';
import { deploy, folderOf } from '../../cluster/apps/apps';
import { runPlan } from '../../cluster/deploy/firstDeploy';
import { readNodePage, visitRouter } from '../../cluster/rig/visitRouter';
import { context as quiet, type OpenCluster } from '../../cluster/rig/window';
import { onMessage } from '../../onMessage';

/** One folder deploys this app and its API. */
const SITE = 'blue';
/** A private app, which visitors reach below /api of the site. */
const API = `${SITE}-api`;
export const APPS = ['red', 'green', SITE, API];

export const pathOf = (app: string): string => (app === API ? '/api/' : '/');
/** The app that has the folder and the domains. */
const ownerOf = (app: string): string => (app === API ? SITE : app);

/** The page has the app's name, the number of its build, and its values: `red 7 K3=3 K9=9`. It is in memory: the disk may be full. */
const filesOf = (app: string, build: number, folder = '.') => ({
  [`${folder}/page`]: `${app} ${build}`,
  [`${folder}/Dockerfile`]: `FROM busybox
COPY page /
EXPOSE 80
CMD mkdir /dev/shm/api; echo $(cat /page; echo; env | grep ^K) > /dev/shm${pathOf(app)}index.html; exec httpd -f -h /dev/shm
`,
});

const COMPOSE = `services:
  web: { build: ., ports: ['8000:80'], deploy: { replicas: 3 } }
  api: { build: api, expose: [80], deploy: { replicas: 3 } }`;

/** A change hangs if it reaches no new step for so long. Its whole time depends on the machine, which the five nodes keep fully busy. */
const STEP_MS = 3 * 60_000;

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

  hostsOf = (app: string): string[] => [`${ownerOf(app)}.localhost`, ...this.#of(ownerOf(app)).domains];

  async setUp(): Promise<void> {
    const { operator, id } = this.#cluster;
    for (const app of new Set(APPS.map(ownerOf))) await this.#deploy(app, quiet);
    await operator.apps.setSettings(id, SITE, { paths: [{ prefix: '/api', app: API }] }, quiet);
  }

  async #deploy(app: string, context: OperationContext): Promise<void> {
    const build = ++this.#number;
    if (app === SITE) {
      const { folder } = folderOf({ 'compose.yaml': COMPOSE, ...filesOf(SITE, build), ...filesOf(API, build, 'api') });
      const [api, pages] = await runPlan(
        this.#cluster,
        SITE,
        folder,
        (_, work) => work({ ...context, write: () => undefined }),
        {},
      );
      // After an election between the two releases, the result lacks the first number. `check` looks for the release anyway.
      this.#acknowledge(API, build, api && (api.release ?? this.#of(API).release + 1));
      this.#acknowledge(SITE, build, pages?.release);
    } else {
      const cron = app === APPS[0] ? [{ command: this.#jobCommand, schedule: '* * * * *' }] : [];
      const source = folderOf({ ...filesOf(app, build), 'app.json': JSON.stringify({ cron }) });
      this.#acknowledge(app, build, (await deploy(this.#cluster, app, source, context)).release);
    }
  }

  #acknowledge(app: string, build: number, release = 0): void {
    const known = this.#of(app);
    assert.ok(release > known.release, `${app} got v${release} after v${known.release}.`);
    Object.assign(known, { build, release });
    this.counts.releases += 1;
  }

  /** A change may fail during a fault. It then counts neither as made nor as not made. */
  async change(app: string, kind: 'deploy' | 'config' | 'domain', say: (text: string) => void): Promise<void> {
    const { operator, id } = this.#cluster;
    const number = ++this.#number;
    let step = '';
    const reached = new Set<string>();
    const hang = new AbortController();
    const timer = setTimeout(() => hang.abort(), STEP_MS);
    const startedAt = performance.now();
    const context: OperationContext = {
      signal: hang.signal,
      report: onMessage((text) => {
        step = text;
        if (!reached.has(text)) timer.refresh();
        reached.add(text);
      }),
    };
    try {
      if (kind === 'deploy') await this.#deploy(ownerOf(app), context);
      if (kind === 'config') {
        await operator.apps.setConfig(id, app, { [`K${number}`]: `${number}` }, context);
        this.#of(app).values.push(`K${number}=${number}`);
        this.counts.values += 1;
      }
      if (kind === 'domain') {
        await operator.apps.addDomain(id, ownerOf(app), `d${number}.test`, context);
        this.#of(ownerOf(app)).domains.push(`d${number}.test`);
        this.counts.domains += 1;
      }
    } catch (error) {
      if (error instanceof assert.AssertionError) throw error;
      assert.ok(!context.signal.aborted, `${kind} of ${app} hangs at "${step}".`);
      this.counts.refused += 1;
      say(`${kind} of ${app} failed: ${messageOf(error)}`);
    } finally {
      clearTimeout(timer);
      const ms = performance.now() - startedAt;
      if (ms > STEP_MS) say(`${kind} of ${app} took ${Math.round(ms / 1_000)} s.`);
    }
  }

  /** An app that serves an older build than its last acknowledged one counts as one lost deploy. */
  async countLost(router: string): Promise<{ lost: number; of: number }> {
    let lost = 0;
    for (const [app, { build, values, domains }] of this.#apps) {
      const [, served, ...set] = (await readNodePage(router, `${ownerOf(app)}.localhost`, pathOf(app)))
        .trim()
        .split(' ');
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
      const [own = '', ...domains] = this.hostsOf(app);
      for (const router of routers)
        for (const host of [own, own, own, ...domains]) {
          const [name, served, ...set] =
            (await visitRouter(router, host, undefined, pathOf(app)))?.trim().split(' ') ?? [];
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
