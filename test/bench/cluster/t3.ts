/** Runs in the rig, and prints the rows of the bench as JSON. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { deployPlan, edit, generated, measureChange } from '../../cluster/deploy/firstDeploy';
import { databaseCluster } from '../../cluster/rig/database';

const cluster = await databaseCluster('benchapp');
const folder = await generated({ after: () => undefined }, 't3');
// The tests' own page asks the database during the build, which would make the step build twice.
rmSync(`${folder}/src/app/rows`, { recursive: true });
await deployPlan(cluster, 'shop', folder);
edit(`${folder}/src/app/page.tsx`, 'First Steps', 'Next Steps');
const { megabytes, seconds, buildSeconds, output } = await measureChange(cluster, 'shop', folder);
assert.equal(output.match(/Compiled successfully/g)?.length, 1);

const note = `${seconds.toFixed(0)} s; next build: ${buildSeconds.toFixed(0)} s`;
const rows = [
  { name: 'one changed line in t3: stored anew', value: megabytes, unit: 'MB', limit: 20 },
  { name: 'one changed line in t3: time', value: seconds / buildSeconds, unit: '× its build', recorded: 1.46, note },
];
// The cluster and the server of the packages end with the rig.
process.stdout.write(JSON.stringify(rows), () => process.exit());
