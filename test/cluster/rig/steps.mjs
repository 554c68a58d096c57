import assert from 'node:assert/strict';

/** Runs the steps of a story as subtests, in their order and also after a failure. DEIS_TEST_STEP=NAME,NAME runs only those. */
export async function runSteps(story, steps) {
  const names = Object.keys(steps);
  const chosen = process.env.DEIS_TEST_STEP?.match(/[^,]+/g) ?? names;
  for (const name of chosen)
    assert.ok(names.includes(name), `DEIS_TEST_STEP must name some of ${names.join(', ')}, not "${name}".`);
  for (const [name, { title, run }] of Object.entries(steps))
    if (chosen.includes(name)) await story.test(`${title} (${name})`, (t) => run(t));
}
