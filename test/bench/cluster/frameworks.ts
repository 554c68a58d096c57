/** Runs in the rig, and prints the rows of the bench as JSON. */
import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import path from 'node:path';
import { run } from '../../base/program';
import { visit } from '../../cluster/apps/apps';
import { addPage, deployPlan, edit, generated } from '../../cluster/deploy/firstDeploy';
import { useLaptopDocker } from '../../cluster/rig/laptopDocker';
import { nodesOf } from '../../cluster/rig/nodes';
import { stage } from '../../cluster/rig/stage';
import { context, sharedCluster } from '../../cluster/rig/window';

const REQUESTS = 300;

/** One line for each container: the RSS of all its programs in MB. */
const PRINT_MEMORY = `for id in $(docker ps --quiet --filter "name=^$0_web"); do
  docker top "$id" -o pid | sed '1d; s|[0-9]*|/proc/&/status|' | xargs cat |
    awk '/^VmRSS/ { all += $2 } END { print int(all / 1024) }'
done`;

/** With the edits that its plan asks for. */
async function generateDjango(): Promise<string> {
  const folder = mkdtempSync(path.join(stage.folder, 'app-'));
  const generator = 'python -m django startproject shop /made && tar -C /made -c . | base64';
  const archive = await run('docker', 'run', '--rm', '--workdir=/made', 'python:3.13-slim', 'sh', '-c', generator);
  await run('sh', '-c', 'echo "$1" | base64 -d | tar -C "$0" -x', folder, archive);
  addPage(folder, 'django');
  const settings = `${folder}/shop/settings.py`;
  edit(settings, 'DEBUG = True', 'DEBUG = False');
  edit(settings, 'ALLOWED_HOSTS = []', 'import os\nALLOWED_HOSTS = os.environ["ALLOWED_HOSTS"].split(",")');
  edit(settings, /^DATABASES = [^]*?^\}/m, 'import dj_database_url\nDATABASES = {"default": dj_database_url.config()}');
  return folder;
}

async function generate(name: string): Promise<string> {
  if (name === 'django') return await generateDjango();
  const folder = await generated({ after: () => undefined }, name);
  if (name === 'nest')
    edit(`${folder}/package.json`, '"build":', '"migrate": "typeorm migration:run -d dist/data-source.js", "build":');
  return folder;
}

useLaptopDocker();
const cluster = await sharedCluster('made', { instances: 3 });
const nodes = await nodesOf(cluster.id);
const rows = [];
for (const app of ['django', 'svelte', 'nest', 't3', 'next']) {
  const address = await deployPlan(cluster, app, await generate(app));
  for (let count = 0; count < REQUESTS; count++) assert.match(await visit(`${address}/rows`), /^200 [^]*\b0 rows/);
  const printed = await Promise.all(nodes.map(({ name }) => cluster.onNode(name, 'sh', '-c', PRINT_MEMORY, app)));
  const sizes = printed.flatMap((text) => text.split('\n')).map(Number);
  rows.push({ name: `largest process of ${app}`, value: Math.max(...sizes), unit: 'MB' });
  await cluster.operator.apps.destroy(cluster.id, app, context);
}
// The cluster and the servers of the packages end with the rig.
process.stdout.write(JSON.stringify(rows), () => process.exit());
