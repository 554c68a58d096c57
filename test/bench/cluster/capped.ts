/** Runs in the rig, and prints the rows of the bench as JSON. Argument: the number of runs. */
import { takeFirstDeploys } from './firstDeploy';
import { capNodes, useImageWithoutDatabase } from './likeDroplets';
import { createWithPlainCommands } from './plain';
import { createWithProduct } from './product';
import { ratio } from './ratio';

await useImageWithoutDatabase();
const runs = await takeFirstDeploys(Number(process.argv[2]), {
  ours: async () => await capNodes(await createWithProduct()),
  rival: async () => await capNodes(await createWithPlainCommands()),
});
const pairs = runs.map(({ ours, plain }) => ({ ours: ours.first.seconds, plain: plain.first.seconds }));
process.stdout.write(JSON.stringify(ratio('first deploy on capped nodes', pairs, { recorded: 1.34 })));
