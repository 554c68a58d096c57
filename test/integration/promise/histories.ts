/**
 * Seeded histories of edits, programs' deploys, pushes and rollbacks on two computers. Unlike those of deploys/histories.test.ts, they answer
 * no dialog, so that a seed gives the same steps with every version.
 */
import { createRandom } from '../../faults/random.mjs';
import type { Computer, Shown } from '../deploys/computer';
import { APPS, PARTS, Project } from '../deploys/project';
import type { Fields } from './observedCluster';
import type { Case, Trial } from './trial';

const SEEDS = [1, 2, 3, 4, 1003, 1015, 1021, 2011];
const STEPS = 10;

type Action = readonly [title: string, work: () => Promise<readonly Shown[]>];

class History {
  readonly #project = new Project();
  /** Only the first has the Compose file for production. */
  readonly #computers: readonly [Computer, Computer];

  constructor(
    private readonly trial: Trial,
    private readonly random: () => number,
  ) {
    this.#computers = [trial.cluster.addComputer(), trial.cluster.addComputer()];
  }

  async begin(): Promise<void> {
    const [computer] = this.#computers;
    computer.checkOut(this.#project.files(true));
    await this.#play('deploy shop', () => computer.deployAsApiCaller('shop'));
    await this.#play('deploy admin', () => computer.deployAsApiCaller('admin', 'admin'));
    await this.#play('deploy docs', () => computer.deployAsApiCaller('docs', '', { dockerfile: 'Dockerfile.docs' }));
  }

  async step(number: number): Promise<void> {
    const project = this.#project;
    while (this.random() < 0.5) this.#edit();
    project.revision++;
    project.broken = this.random() < 0.15 ? this.#pick(PARTS) : undefined;
    const computer = this.#pick(this.#computers);
    computer.checkOut(project.files(computer === this.#computers[0]));
    const [title, work] = this.#chooseAction(computer);
    await this.#play(`${number}. ${title}`, work);
  }

  #play(title: string, work: Action[1]): Promise<boolean> {
    return this.trial.step(title, work, () => this.#lookAtImages());
  }

  #lookAtImages(): Fields {
    const fields = Object.values(APPS).flatMap((app) => {
      const image = this.trial.cluster.memory.running(app);
      return image === undefined
        ? []
        : [[`${app} image`, `${image.code} by ${image.dockerfile} ${image.stage}`.trim()]];
    });
    return Object.fromEntries(fields) as Fields;
  }

  #pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.random() * items.length)] as T;
  }

  #edit(): void {
    const project = this.#project;
    const { values, stages, dockerfiles, places } = project;
    const other = (now: string | undefined, ...names: string[]) => this.#pick(names.filter((name) => name !== now));
    this.#pick<() => unknown>([
      () => (values.site['SIGNUPS'] = other(values.site['SIGNUPS'], 'open', 'closed')),
      () => (values.site['COLOUR'] = other(values.site['COLOUR'], 'red', 'green')),
      () => (values.api['PRICES'] = other(values.api['PRICES'], 'euros', 'cents')),
      () => (project.service = other(project.service, 'api', 'backend')),
      () => (stages[0] = other(stages[0], 'live', 'release')),
      () => (project.target = 1 - project.target),
      () => {
        const part = this.#pick(['site', 'api', 'admin'] as const);
        dockerfiles[part] = other(dockerfiles[part], 'Dockerfile', 'Dockerfile.production');
      },
      () => (places.admin = other(places.admin, 'admin/', 'office/')),
    ])();
  }

  #chooseAction(computer: Computer): Action {
    const project = this.#project;
    const part = this.#pick(['site', 'site', 'api', 'docs', 'admin'] as const);
    const app = APPS[part];
    const main = part === 'admin' ? app : APPS.site;
    const place = part === 'admin' ? project.places.admin : '';
    const deploy: Action = [`deploy ${main}`, () => computer.deployAsApiCaller(main, place)];
    const push: Action = [`push ${app}`, () => computer.push(app)];
    const rollBack = async () => {
      const earlier = this.trial.cluster.memory.record(app).releases.slice(1);
      const release = earlier.find(({ tag }) => tag !== undefined);
      return release === undefined ? [] : await computer.rollBack(app, release.version);
    };
    const setValue = async () => {
      await computer.setConfig(APPS.site, { SIGNUPS: `mine-${project.revision}` });
      return [];
    };
    return this.#pick<Action>([
      deploy,
      deploy,
      push,
      push,
      [`deploy ${app} without the plan`, () => computer.deployAsApiCaller(app, place, {})],
      [`roll ${app} back`, rollBack],
      ['set a value by hand', setValue],
    ]);
  }
}

export const HISTORIES: readonly Case[] = SEEDS.map((seed) => ({
  name: `histories/seed-${seed}`,
  async play(trial) {
    const history = new History(trial, createRandom(seed));
    await history.begin();
    for (let number = 1; number <= STEPS; number++) await history.step(number);
  },
}));
