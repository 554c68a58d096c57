/** Plays the steps of one case on a new cluster, and notes what each has changed and run. */
import type { TestContext } from 'node:test';
import type { Shown } from '../deploys/computer';
import { ObservedCluster, type Fields } from './observedCluster';
import { seedRandomBytes } from './randomBytes';

export interface Case {
  /** Also the path of its record. */
  readonly name: string;
  /** The pushes of its record are not played. */
  readonly skipsPushes?: boolean;
  play(trial: Trial): Promise<void>;
}

const GONE = '(removed)';

export class Trial {
  /** The outcome of each step under its title, and what it has changed under `TITLE: FIELD`. */
  readonly result: Fields = {};
  /** The messages of the refused steps. They may change, and only explain a failure. */
  readonly refusals: string[] = [];

  private constructor(
    readonly cluster: ObservedCluster,
    private readonly hideSecrets: (text: string) => string,
  ) {}

  static async play(t: TestContext, chosen: Case): Promise<Trial> {
    const hideSecrets = seedRandomBytes(t, chosen.name);
    const trial = new Trial(await ObservedCluster.start(t), hideSecrets);
    await chosen.play(trial);
    return trial;
  }

  /** Resolves with whether the step was accepted. `lookFurther` gives more fields to watch. */
  async step(title: string, work: () => Promise<readonly Shown[]>, lookFurther = (): Fields => ({})): Promise<boolean> {
    const look = (): Fields => ({ ...this.cluster.look(), ...lookFurther() });
    const before = look();
    const errors = (await work()).filter(({ kind }) => kind === 'error');
    const after = look();

    this.refusals.push(...errors.map(({ text }) => `${title}: ${text}`));
    this.result[title] = errors.length === 0 ? 'accepted' : 'refused';
    const changed = Object.keys({ ...before, ...after }).filter((field) => before[field] !== after[field]);
    const changes = changed.sort().map((field) => [field, after[field] ?? GONE] as const);
    for (const [field, value] of [...changes, ...Object.entries(this.cluster.takeRuns()).sort()])
      this.result[`${title}: ${field}`] = this.hideSecrets(value);
    return errors.length === 0;
  }
}
