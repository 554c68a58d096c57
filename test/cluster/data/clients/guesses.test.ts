/** A program's first deploy of a site in which the plan can only guess. `integration/planner/planGuesses` has the other cases. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { apiCallerQuestions } from '../../../../src/core/deploy/flow/apiCallerQuestions';
import { MINUTE } from '../../../../src/core/model/measures';
import { folderOf, visit } from '../../apps/apps';
import { runPlan } from '../../deploy/firstDeploy';
import { context } from '../../rig/window';
import { openEmptiedCluster, runInApp, subtestsOf } from '../cluster';

const STARTED = 'The script has started';
const imageWith = (setUp: string): string =>
  `FROM busybox\nWORKDIR /app\nCOPY . .\nRUN ${setUp}\nEXPOSE 8080\nCMD exec httpd -f -p 8080 -h /app/www\n`;

/** The plan reads the files of Next.js and Express. BusyBox serves in their place, and `node` only says that it was started. */
const FILES = {
  'compose.yaml': `services:
  web: { build: client, ports: [8080], deploy: { replicas: 1 }, environment: { API_URL: 'http://api:8080' } }
  api: { build: server, expose: [8080], deploy: { replicas: 1 } }
`,
  'client/Dockerfile': imageWith('chmod +x www/cgi-bin/users'),
  'client/package.json': '{ "scripts": { "build": "next build" }, "dependencies": { "next": "15" } }',
  'client/app/page.js': 'posthog.init(process.env.NEXT_PUBLIC_POSTHOG_HOST);\n',
  'client/lib/users.js': "import 'server-only';\nexport const listUsers = () => api.get('/api/users');\n",
  'client/www/index.html': 'pages',
  'client/www/cgi-bin/users': '#!/bin/sh\necho\nwget -qO- "$API_URL/api/users"\n',
  'server/Dockerfile': imageWith('chmod +x node && cp node /bin/'),
  'server/node': `#!/bin/sh\necho ${STARTED}\n`,
  'server/package.json': '{ "scripts": { "start": "node index.js" }, "dependencies": { "express": "4", "pg": "8" } }',
  'server/index.js': "app.get('/api/users', listUsers);\napp.listen(8080);\n",
  'server/config/default.json': '{ "db": { "host": "db.example.test" } }',
  'server/db/init.js':
    "const pool = new Pool(config.get('db'));\npool.query('DROP TABLE IF EXISTS orders; CREATE TABLE orders (id int)');\n",
  'server/www/index.html': 'api',
  'server/www/api/users': 'all users',
};

it('A guess exposes nothing and runs nothing', { timeout: 15 * MINUTE }, async (story) => {
  const cluster = await openEmptiedCluster(story);
  const step = subtestsOf(story, cluster);
  const warnings: string[] = [];
  let output = '';
  const write = (text: string) => void (output += text);
  const questions = apiCallerQuestions(cluster.operator.databases, { step: (_, work) => work(context) }, warnings);
  const { folder } = folderOf(FILES);
  const results = await runPlan(cluster, 'staff', folder, (_, work) => work({ ...context, write }), questions);
  const { address } = results.at(-1) ?? assert.fail();

  await step('only the server of the pages reaches an API that no browser calls', async () => {
    assert.equal(await visit(`${address}/cgi-bin/users`), '200 all users');
    assert.match(await visit(`${address}/api/users`), /^404 /);
    assert.match(await visit(`${address}/api/users`, 'staff-api.localhost'), /^404 /);
    assert.match(warnings.join('\n'), /The API stays private/);
  });

  await step('a script that takes its host from a file is not started', async () => {
    assert.match(warnings.join('\n'), /does not run "node db\/init.js", because it may connect to another database/);
    assert.ok(!output.includes(STARTED), output);
    assert.equal(await runInApp(cluster, 'staff-api', 'node db/init.js'), STARTED);
  });
});
