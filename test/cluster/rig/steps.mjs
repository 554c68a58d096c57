import assert from 'node:assert/strict';

/** Gives a function for each chosen step, which runs it as a subtest. */
function chooseSteps(story, steps) {
  const names = Object.keys(steps);
  const chosen = process.env.DEIS_TEST_STEP?.match(/[^,]+/g) ?? names;
  for (const name of chosen)
    assert.ok(names.includes(name), `DEIS_TEST_STEP must name some of ${names.join(', ')}, not "${name}".`);
  return names
    .filter((name) => chosen.includes(name))
    .map((name) => () => story.test(`${steps[name].title} (${name})`, (t) => steps[name].run(t)));
}

/** Runs the steps of a story as subtests, in their order and also after a failure. DEIS_TEST_STEP=NAME,NAME runs only those. */
export async function runSteps(story, steps) {
  for (const run of chooseSteps(story, steps)) await run();
}

/** The same, with as many at once as the story's `concurrency` allows. */
export async function runStepsTogether(story, steps) {
  await Promise.all(chooseSteps(story, steps).map((run) => run()));
}
