/** The first two deploys of an Express app with a database to a new cluster, on a replica of Node's image and with real packages. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { folderOf } from '../../cluster/apps/apps';
import { openRegistries } from '../../cluster/rig/registries';
import { publishReplica } from '../../cluster/rig/replicas';
import type { Contender } from './contender';
import { startMeasuring, type Cost } from './cost';
import { notesOf } from './figures';
import { createWithPlainCommands } from './plain';
import { createWithProduct } from './product';
import type { Pair } from './ratio';
import { visit } from './visitors';

const LIMIT_SECONDS = 600;

const PROJECT = {
  'package.json': JSON.stringify({
    scripts: { start: 'node server.js' },
    dependencies: { express: '^5.1.0', pg: '^8.16.0' },
  }),
  'schema.sql': 'CREATE TABLE notes (text text);\n',
};

const serverOf = (greeting: string): string => `const express = require('express');
const { Pool } = require('pg');
const pool = new Pool({ connectionString: process.env.DATABASE_URL });
const app = express();
app.get('/', async (request, response) => {
  const { rowCount } = await pool.query('SELECT text FROM notes');
  response.send('${greeting}, ' + rowCount);
});
const server = app.listen(process.env.PORT);
process.on('SIGTERM', () => server.close(() => process.exit()));
`;

interface FirstDeploys {
  readonly first: Cost;
  readonly change: Cost;
}

/** The first answer of the new code ends the measurement. The command may take longer. */
async function measure(cluster: Contender, folder: string, greeting: string): Promise<Cost> {
  writeFileSync(path.join(folder, 'server.js'), serverOf(greeting));
  const stop = startMeasuring();
  const deploying = cluster.deployWithDatabase(folder);
  const deadline = performance.now() + LIMIT_SECONDS * 1000;
  while (performance.now() < deadline) {
    // Only a failed deploy cuts the pause short.
    const pause = sleep(200);
    await Promise.race([pause, deploying.then(() => pause)]);
    if (!(await Promise.all(cluster.nodes.map(visit))).includes(`${greeting}, 0`)) continue;
    const cost = stop();
    await deploying;
    return cost;
  }
  throw new Error(`No router has answered "${greeting}" within ${LIMIT_SECONDS} s.`);
}

async function measureOnNew(
  name: string,
  createCluster: () => Promise<Contender>,
  folder: string,
): Promise<FirstDeploys> {
  const noted = notesOf(name);
  const cluster = await createCluster();
  try {
    return {
      first: noted('first deploy', await measure(cluster, folder, 'Hello')),
      change: noted('one changed line', await measure(cluster, folder, 'Welcome')),
    };
  } finally {
    await cluster.destroy();
  }
}

interface Contest {
  readonly ours?: () => Promise<Contender>;
  readonly rival?: () => Promise<Contender>;
  readonly writesItsOwn?: boolean;
}

/** The rival builds the Dockerfile that the product has written, unless it writes its own. */
export async function takeFirstDeploys(
  count: number,
  { ours = createWithProduct, rival = createWithPlainCommands, writesItsOwn = false }: Contest = {},
): Promise<Pair<FirstDeploys>[]> {
  const restoreStandIn = await publishReplica('node:24-trixie-slim');
  const closeRegistries = await openRegistries();
  try {
    const runs = [];
    for (let run = 1; run <= count; run++) {
      const { folder } = folderOf(PROJECT);
      runs.push({
        ours: await measureOnNew(`run ${run}, product`, ours, folder),
        plain: await measureOnNew(`run ${run}, rival`, rival, writesItsOwn ? folderOf(PROJECT).folder : folder),
      });
    }
    return runs;
  } finally {
    await closeRegistries();
    await restoreStandIn();
  }
}
