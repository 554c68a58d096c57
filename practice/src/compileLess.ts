import { availableParallelism } from 'node:os';
import { setFlagsFromString } from 'node:v8';

/** Bytecode that a function runs before V8 optimises it: about eight times the default. */
const BUDGET = 500_000;

/**
 * The simulation has thousands of lukewarm functions, and optimising them takes almost half of a setup's processor time. That is
 * free on a spare core, but a small computer has none.
 */
export function compileLess(): void {
  // Later versions do not have this flag, and Electron may have its flags frozen.
  const hasFlag = process.versions.node.startsWith('20.') && process.versions['electron'] === undefined;
  if (hasFlag && availableParallelism() <= 2) setFlagsFromString(`--interrupt-budget=${BUDGET}`);
}
