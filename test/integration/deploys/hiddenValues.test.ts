/** What a deploy and a push show of an app's output. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { adviseOnRelease } from '../../../src/agent/git/pushAdvice';
import { readState } from '../../../src/agent/cluster/state';
import { adviseOnAnswer, type FailedDeploy } from '../../../src/core/deploy/release/adviseDeploy';
import { formatLogLine } from '../../../src/core/parse/appLog';
import { hideInCause } from '../../../src/core/hiding/hideInCause';
import { Computer, textOf, type Files } from './computer';
import { MemoryCluster } from './memoryCluster';
import { printInLogs } from './printInLogs';

const VALUES = {
  MAIL_URL: 'smtp://shop:sunshine@mail.test:5432',
  MOTTO: 'a well kept secret',
  LOG_LEVEL: 'error',
  CACHE: 'output',
  HOST: 'localhost',
};
const SECRETS = /sunshine|well kept/;
const CRASH = [
  `Using ${VALUES.MOTTO}`,
  `Error: no luck with ${VALUES.MAIL_URL}`,
  '    at start (/app/shop/mail.js:3:1)',
];
const CAUSE = /The output reports "Error: no luck with \[hidden\]" at shop\/mail\.js:3\./;

async function shop(t: TestContext, files: Files = {}) {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, { Dockerfile: 'FROM base\nEXPOSE 80\nCMD ["serve"]\n', ...files });
  await computer.deployAsApiCaller('shop');
  await computer.setConfig('shop', VALUES);
  return { cluster, computer };
}

const WAYS = {
  push: (computer: Computer) => computer.push('shop'),
  deploy: (computer: Computer) => computer.deployAsApiCaller('shop'),
};

for (const [way, release] of Object.entries(WAYS))
  describe(`A ${way} hides the app's values, and still names the cause,`, () => {
    async function failInReleaseCommand(t: TestContext, lines: readonly string[]) {
      const { cluster, computer } = await shop(t, { Procfile: 'release: migrate' });
      const [node] = cluster.nodes.nodes;
      node.program = { output: lines.join('\n'), code: 1 };
      return { said: textOf(await release(computer)), kept: node.keptLines.join('\n') };
    }

    it('if the release command fails, whose kept log stays as it was printed', async (t) => {
      const { said, kept } = await failInReleaseCommand(t, CRASH);
      assert.match(said, CAUSE);
      assert.doesNotMatch(said, SECRETS);
      assert.match(kept, SECRETS);
    });

    it('if it also gives advice, which does not ask for the release command that has just failed', async (t) => {
      const { said } = await failInReleaseCommand(t, [
        '  Applying shop.0001_initial... OK',
        '  Applying shop.0002_phone...Traceback (most recent call last):',
        '  File "/app/manage.py", line 22, in <module>',
        `django.db.utils.ProgrammingError: relation "shop_ordr" does not exist in ${VALUES.MOTTO}`,
      ]);
      assert.match(said, /The output reports .*shop_ordr.* The last migration that it began is shop\.0002_phone\./);
      assert.match(said, /Check the table's name/);
      assert.doesNotMatch(said, /release: python|well kept/);
    });

    it('if the new processes crash', async (t) => {
      const { cluster, computer } = await shop(t);
      printInLogs(cluster, CRASH);
      cluster.nodes.swarm.onTask = (task) => {
        task.Status = { State: 'failed', ContainerStatus: { ContainerID: 'abc', ExitCode: 1 } };
      };
      const said = textOf(await release(computer));
      assert.match(said, CAUSE);
      assert.doesNotMatch(said, SECRETS);
    });

    it('if values are a part of the message that shows it', async (t) => {
      const { said } = await failInReleaseCommand(t, ['connect ECONNREFUSED localhost:5432']);
      assert.match(said, /shop needs a database, but has none in the cluster\. Run Add Database/);
    });
  });

describe('The message about a first page with error 500 hides the values', () => {
  it('after a push', async (t) => {
    const { cluster } = await shop(t);
    printInLogs(cluster, CRASH);
    const [said = ''] = await cluster.onAgent(async (agent) =>
      adviseOnRelease(agent, await readState(), cluster.record('shop'), { status: 500, version: 2 }),
    );
    assert.match(said, CAUSE);
  });

  it('in the window', async () => {
    const line = { time: '2027-01-01T00:00:00.000000000Z', process: 'web.1', version: 2 };
    const apps = {
      readDetails: async () => ({ configNames: [], domains: [] }),
      readLogs: async () => CRASH.map((text) => formatLogLine({ ...line, text })).join('\n'),
      readConfig: async () => VALUES,
    };
    const run = { platform: { databases: {}, apps } };
    const deploy = { run, readCluster: () => ({}), app: 'shop', source: { kind: 'image' } } as unknown as FailedDeploy;
    assert.match(
      JSON.stringify(await adviseOnAnswer(deploy, { release: 2 }, { status: 500 })),
      /no luck with \[hidden\]/,
    );
  });
});

describe('A quote of the log', () => {
  const quoted = (text: string): string => hideInCause(`The output reports "${text}".`, (part) => part);

  for (const [secret, text] of [
    ['abc123def456', 'Error: refused Bearer abc123def456 here'],
    ['dXNlcjpwdw', "Error: bad header { authorization: 'Basic dXNlcjpwdw==' }"],
    ['open sesame', "Error: no login for { email: 'a@b.test', password: 'open sesame' }"],
    ['sesame', String.raw`Error: body "{\"newPassword\":\"open, sesame\"}"`],
    ['sesame', 'Error: body email=a&password=sesame&next=1'],
    ['sesame', "Error: {'api_key': 'sesame'}"],
    ['sesame', 'Error: cannot reach amqp://guest:sesame@queue.test/'],
    ['9f86d081884c', 'Error: cannot send /reset/9f86d081884c7d659a2feaa0c55ad015'],
    ['550e8400', 'Error: unknown session 550e8400-e29b-41d4-a716-446655440000'],
    ['hbGciOi', 'Error: expired eyJhbGciOiJIUzI1NiJ9.e30.abc'],
  ] as const)
    it(`hides the secret in ${text}`, () => {
      assert.ok(!quoted(text).includes(secret), quoted(text));
      assert.match(quoted(text), /^The output reports "Error: .*\[hidden\].*"\.$/);
    });

  for (const text of [
    'PrismaClientInitializationError: password authentication failed for user "shop"',
    'error: duplicate key value violates unique constraint "order_items_product_id_key"',
    "TypeError: Cannot read properties of undefined (reading 'password')",
    'Error [ERR_HTTP_HEADERS_SENT]: 20240101120000_create_users has failed',
    "SyntaxError: Unexpected token '<' in JSON",
    'JsonWebTokenError: Bearer token is missing',
  ])
    it(`keeps ${text}`, () => assert.equal(quoted(text), `The output reports "${text}".`));
});
