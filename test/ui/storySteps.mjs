import { it } from 'node:test';

/** Tests that depend on each other: after a failure, the remaining ones are skipped. */
export function storySteps() {
  const cleanUps = [];
  const steps = {
    hasFailed: false,
    /** Like `after` of a test, for something that later steps need too. `end` runs these functions. */
    after: (cleanUp) => void cleanUps.push(cleanUp),
    async end() {
      for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
    },
    storyStep: (name, run) =>
      it(name, async (test) => {
        if (steps.hasFailed) {
          test.skip('an earlier step has failed');
          return;
        }
        steps.hasFailed = true;
        await run();
        steps.hasFailed = false;
      }),
  };
  return steps;
}
