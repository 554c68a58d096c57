import type { Run, Step } from './step';

export type UnitVerb = 'start' | 'stop' | 'restart';

/** Units that the user can control one by one. */
export interface Units {
  /** Rejects if no unit can be changed now. */
  check(run: Run): Promise<void>;
  /** `nodes`: where the unit is restarted. */
  steps(verb: UnitVerb, subject: { readonly unit: string; readonly nodes: readonly string[] }): Step[];
  readFile(run: Run, unit: string): Promise<string>;
}
