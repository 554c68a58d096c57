/**
 * Seeded histories of edits, deploys, pushes and rollbacks on several computers, without a deis.jsonc. After each step, the apps must be what the user has
 * agreed to. DEIS_HISTORIES=500 tries more of them, and DEIS_FIRST_SEED=2001 others.
 */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { createRandom } from '../../faults/random.mjs';
import { IS_LONG } from '../../form';
import { Computer, textOf, type Shown, type User } from './computer';
import { MemoryCluster } from './memoryCluster';
import { APPS, PARTS, Project, type Part } from './project';

const HISTORIES = Number(process.env['DEIS_HISTORIES'] ?? (IS_LONG ? 12 : 4));
const FIRST_SEED = Number(process.env['DEIS_FIRST_SEED'] ?? 1);
/** In these, a push or a program meets a service that was renamed. */
const RARE_SEEDS = [1003, 1015, 1021, 2011];
const STEPS = 16;

interface Step {
  readonly title: string;
  readonly shown: readonly Shown[];
  /** The parts that it deploys, unless it fails or is cancelled. */
  readonly deploys?: readonly Part[];
  /** The user has typed or chosen the change. */
  readonly chosen?: Part;
  readonly isPush?: boolean;
}

class History {
  readonly project = new Project();
  readonly computers: Computer[] = [];
  readonly #log: string[] = [];
  #computer: Computer;

  constructor(
    private readonly t: TestContext,
    private readonly cluster: MemoryCluster,
    private readonly random: () => number,
  ) {
    this.#computer = this.#clone();
  }

  get #hasProduction(): boolean {
    return this.#computer === this.computers[0];
  }

  async begin(): Promise<void> {
    const computer = this.#pull();
    await computer.deployAsApiCaller('shop');
    await computer.deployAsApiCaller('admin', 'admin');
    await computer.deployAsApiCaller('docs', '', { dockerfile: 'Dockerfile.docs' });
    assert.deepEqual(
      PARTS.map((part) => this.cluster.running(APPS[part])?.dockerfile),
      PARTS.map((part) => this.project.buildOf(part).dockerfile),
    );
  }

  async step(): Promise<void> {
    while (this.random() < 0.5) this.#log.push(this.#edit());
    if (this.random() < 0.3) this.#computer = this.random() < 0.5 ? this.#clone() : this.#pick(this.computers);
    this.project.revision++;
    this.project.broken = this.random() < 0.15 ? this.#pick(PARTS) : undefined;
    const before = this.#look();
    const step = await this.#act(this.#pull());
    const where = `computer ${this.computers.indexOf(this.#computer)}, broken: ${this.project.broken ?? 'none'}`;
    const said = step.shown.map(({ kind, text, answer }) => `    ${kind}: ${text.slice(0, 400)} → ${answer ?? ''}`);
    this.#log.push(`${step.title} (${where})`, ...said);
    try {
      this.#check(step, before);
    } catch (error) {
      assert.fail(`${(error as Error).message}\n${this.#log.join('\n')}`);
    }
  }

  #pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.random() * items.length)] as T;
  }

  #clone(): Computer {
    const computer = new Computer(this.t, this.cluster);
    this.computers.push(computer);
    return computer;
  }

  #pull(): Computer {
    this.#computer.checkOut(this.project.files(this.#hasProduction));
    return this.#computer;
  }

  #edit(): string {
    const { project } = this;
    const other = (now: string | undefined, ...names: string[]) => this.#pick(names.filter((name) => name !== now));
    const editValue = (): string => {
      const [part, name] = this.#pick([
        ['site', 'SIGNUPS'],
        ['site', 'COLOUR'],
        ['api', 'PRICES'],
      ] as const);
      const values = project.values[part];
      return `Set ${name} to ${(values[name] = other(values[name], 'first', 'second', 'third'))}`;
    };
    return this.#pick([
      editValue,
      editValue,
      () => `Rename the service to ${(project.service = other(project.service, 'api', 'backend'))}`,
      () => `Rename a stage to ${(project.stages[0] = other(project.stages[0], 'live', 'release'))}`,
      () => `Build stage ${(project.target = 1 - project.target)}`,
      () => {
        const part = this.#pick(PARTS);
        const names =
          part === 'docs' ? ['Dockerfile.docs', 'docs.Dockerfile'] : ['Dockerfile', 'Dockerfile.production'];
        return `Rename the Dockerfile of ${part} to ${(project.dockerfiles[part] = other(project.dockerfiles[part], ...names))}`;
      },
      () => `Move admin to ${(project.places.admin = other(project.places.admin, 'admin/', 'office/'))}`,
    ])();
  }

  /** Any button of a dialog will do, and so will Cancel. The next checkout would remove a written file. */
  #userFor(app: string): User {
    return ({ kind, text, choices: all }) => {
      const choices = all.filter((choice) => !choice.includes('File') && !choice.includes('deis.jsonc'));
      if (kind === 'dialog') return this.#pick([...choices, choices[0], undefined]);
      return text === 'As which app?' ? app : undefined;
    };
  }

  async #act(computer: Computer): Promise<Step> {
    const { project, cluster } = this;
    const main = this.#pick(['site', 'site', 'site', 'docs', 'admin'] as const);
    const part = main === 'site' ? this.#pick(['site', 'api'] as const) : main;
    const deploys = main === 'site' ? (['site', 'api'] as const) : [main];
    const place = project.places[main];
    const user = this.#userFor(APPS[main]);
    // A folder that has moved is taken for a new app, unless the user names the old one.
    const resource = main === 'docs' ? project.dockerfiles.docs : place;
    const inExplorer = async () => ({ title: `Deploy ${main}`, deploys, shown: await computer.deploy(resource, user) });
    const actions: (() => Promise<Step>)[] = [
      inExplorer,
      inExplorer,
      async () => ({
        title: `Deploy ${main} from its row`,
        deploys,
        shown: await computer.deployFromRow(APPS[main], user),
      }),
      async () => ({
        title: `A program deploys ${main}`,
        deploys,
        shown: await computer.deployAsApiCaller(APPS[main], place),
      }),
      async () => ({
        title: `A program deploys only ${part}`,
        shown: await computer.deployAsApiCaller(APPS[part], '', {}),
      }),
      async () => ({ title: `Push ${part}`, deploys: [part], isPush: true, shown: await computer.push(APPS[part]) }),
      async () => {
        const earlier = cluster
          .record(APPS[part])
          .releases.slice(1)
          .filter(({ tag }) => tag !== undefined);
        const { version = 0 } = this.#pick(earlier) ?? {};
        const shown = version === 0 ? [] : await computer.rollBack(APPS[part], version);
        return { title: `Roll ${part} back to v${version}`, chosen: part, shown };
      },
      async () => {
        await computer.setConfig('shop', { SIGNUPS: `mine-${project.revision}` });
        return { title: 'Set SIGNUPS by hand', chosen: 'site', shown: [] };
      },
    ];
    return await this.#pick(actions)();
  }

  #look() {
    const lookAt = (part: Part) => {
      const { releases, settings } = this.cluster.record(APPS[part]);
      return { ...(this.cluster.running(APPS[part]) ?? assert.fail()), version: releases[0]?.version, settings };
    };
    return { site: lookAt('site'), api: lookAt('api'), docs: lookAt('docs'), admin: lookAt('admin') };
  }

  #check(step: Step, before: Looks): void {
    const now = this.#look();
    const isBuildFailed = textOf(step.shown, 'error').includes('The build has failed');
    if (isBuildFailed) assert.deepEqual(now, before, 'A failed build has changed something.');
    const accepted = step.shown.filter(({ kind, answer, choices }) => kind === 'dialog' && answer === choices[0]);
    const agreed = textOf(accepted).split('\n');
    const isAgreed = (...words: string[]): boolean => agreed.some((line) => words.every((word) => line.includes(word)));

    for (const part of PARTS.filter((each) => each !== step.chosen)) {
      const was = before[part];
      const is = now[part];
      const isSameBuild = was.dockerfile === is.dockerfile && was.stage === is.stage;
      assert.ok(
        isSameBuild || isAgreed(APPS[part], was.dockerfile, was.stage, is.dockerfile, is.stage),
        `${APPS[part]} is built from ${is.dockerfile} ${is.stage}, to which the user has not agreed.`,
      );
      if (is.version !== was.version)
        assert.equal(is.code.split(' ')[1], `${this.project.revision}`, `${APPS[part]} was released with old code.`);
      for (const name of Object.keys({ ...was.env, ...is.env }))
        assert.ok(
          was.env[name] === is.env[name],
          `${name} of ${APPS[part]} has changed to ${is.env[name]}, which the user was not shown.`,
        );
    }
    const released = step.deploys?.filter((part) => now[part].version !== before[part].version) ?? [];
    assert.ok(
      released.length === 0 || released.length === step.deploys?.length,
      'Only some of the apps were deployed.',
    );
    if (released.includes('site') && step.isPush !== true)
      assert.equal(now.site.env['API_URL'], 'http://shop-api.internal:80', 'The site has lost its API.');
  }
}

type Looks = Record<Part, NonNullable<ReturnType<MemoryCluster['running']>> & { version: number | undefined }>;

const onPosix = { skip: process.platform === 'win32' && 'needs a POSIX system' };

describe('A history of deploys changes only what the user was shown', onPosix, () => {
  const seeds = Array.from({ length: HISTORIES }, (_, index) => FIRST_SEED + index);
  for (const seed of [...new Set([...seeds, ...RARE_SEEDS])])
    it(`with seed ${seed}`, async (t) => {
      const history = new History(t, await MemoryCluster.start(t), createRandom(seed));
      await history.begin();
      for (let step = 0; step < STEPS; step++) await history.step();
    });
});
