import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import { answering, Computer, textOf, type Files, type User } from './computer';
import { open } from './declaredSite';

const dockerfileWith = (steps = ''): string =>
  `FROM node\nWORKDIR /app\nCOPY . .\n${steps}\nEXPOSE 80\nCMD ["serve"]\n`;
const FILE = { 'deis.jsonc': '{ "apps": { "site": {} } }' };
const APP = { Dockerfile: dockerfileWith(), '.gitignore': '.env*\n*.env\nprivate/\n' };
const errorOf = async (shown: ReturnType<Computer['deploy']>): Promise<string> => textOf(await shown, 'error');

describe('An .env file that git ignores', () => {
  const SECRETS = ['.env', '.env.local', 'api/.env.production', 'mail.env', 'private/.env'];
  const files = { ...APP, ...Object.fromEntries(SECRETS.map((name) => [name, 'KEY=secret'])), '.env.example': 'KEY=' };
  const envFilesIn = (sent: ReadonlyMap<string, string>): string[] =>
    [...sent.keys()].filter((name) => name.includes('.env'));

  it('reaches no build of a user or a program, but a committed one does', async (t) => {
    const { cluster, computer } = await open(t, { ...files, '.env.production': 'A=1' });
    computer.git('add', '--force', '.env.production');
    for (const deploy of [
      () => computer.deploy('', answering('Deploy')),
      () => computer.deployAsApiCaller('plain', '', {}),
    ]) {
      assert.equal(await errorOf(deploy()), '');
      assert.deepEqual(envFilesIn(cluster.sent), ['.env.example', '.env.production']);
    }
  });

  it('is no warning of the plan, but one that could be committed is', async (t) => {
    const { computer } = await open(t, { ...APP, '.gitignore': '.env', '.env': 'A=1', '.env.local': 'A=2' });
    assert.match(textOf(await computer.deploy(), 'dialog'), /If you commit \.env\.local, the build gets every secret/);
  });

  it('is sent if a COPY names it', async (t) => {
    const { cluster, computer } = await open(t, { ...files, ...FILE });
    for (const [steps, sent] of [
      ['COPY package.json ./.env* ./', ['.env', '.env.example', '.env.local']],
      ['ARG STAGE=production\nCOPY ["api/.env.${STAGE}", ".env"]', ['.env.example', 'api/.env.production']],
      [
        'FROM node\nCOPY --from=0 /app/api/.env.production /app/mail.env ./\nCOPY --from=0 /app /app',
        ['.env.example', 'api/.env.production', 'mail.env'],
      ],
      ['COPY * .* private ./', ['.env.example']],
    ] as const) {
      computer.write({ Dockerfile: dockerfileWith(steps) });
      assert.equal(await errorOf(computer.deployAsApiCaller('shop')), '');
      assert.deepEqual(envFilesIn(cluster.sent), sent, steps);
    }
  });

  it('leaves its public values to a build that has no ARG for them', async (t) => {
    const lines = 'NAME=Shop\nVITE_TITLE="${NAME} #1"\n';
    const Dockerfile = dockerfileWith('RUN npm run build');
    const { cluster, computer } = await open(t, { ...APP, ...FILE, Dockerfile, '.env': `KEY=secret\n${lines}` });
    await computer.deployAsApiCaller('shop');
    assert.equal(cluster.sent.get('.env'), lines);
  });
});

describe('An .env file that git neither ignores nor tracks', () => {
  const files = { Dockerfile: dockerfileWith(), '.env': 'KEY=secret', '.env.production': 'A=1' };
  async function sentBy({ cluster, computer }: Awaited<ReturnType<typeof open>>): Promise<string[]> {
    assert.equal(await errorOf(computer.deployAsApiCaller('shop', '', {})), '');
    return [...cluster.sent.keys()].filter((name) => name.includes('.env'));
  }

  it('reaches no build, also from a folder without a repository', async (t) => {
    const opened = await open(t, files);
    opened.computer.git('add', '.env.production');
    assert.deepEqual(await sentBy(opened), ['.env.production']);
    opened.computer.remove('.git');
    assert.deepEqual(await sentBy(opened), []);
  });

  it('is judged by .gitignore if git is missing, because it may be committed', async (t) => {
    const opened = await open(t, { ...files, '.gitignore': '.env' });
    opened.computer.core.gitProgram = 'no-such-git';
    assert.deepEqual(await sentBy(opened), ['.env.production']);
  });
});

describe('An app whose image has such a file', () => {
  const ENV = 'PAY_KEY=test\nCOLOUR=red\nSET=old\nPORT=3000\nDEBUG=true\nMAIL=smtp://localhost\n';
  /** The computer has forgotten the app, so the user also picks that. */
  const choosing =
    (button: string): User =>
    ({ choices }) =>
      choices.find((each) => each.startsWith(button) || /^(?:Deploy$|shop)/.test(each));

  /** As version 0.9.0 has left it: neither the release nor the computer says that the build got no such file. */
  async function running(t: TestContext, files: Files = {}) {
    const { cluster, computer } = await open(t, { ...APP, ...files });
    cluster.forgets = 'isWithoutEnvFiles';
    await computer.deployAsApiCaller('shop', '', {});
    cluster.forgets = undefined;
    computer.workspace.clear();
    await computer.setConfig('shop', { SET: 'new' });
    computer.write({ '.env': ENV });
    return { cluster, computer };
  }

  for (const [way, file] of Object.entries({ with: FILE, without: {} }))
    it(`gets the missing values stored with its next release, ${way} deis.jsonc`, async (t) => {
      const { cluster, computer } = await running(t, file);
      const shown = await computer.deploy('', choosing('Store'));
      assert.match(textOf(shown, 'dialog'), /would lose these variables: PAY_KEY, COLOUR\./);
      assert.match(textOf(shown), /meant for development: DEBUG, MAIL/);
      assert.deepEqual(await computer.readConfig('shop'), { SET: 'new', PAY_KEY: 'test', COLOUR: 'red' });
      assert.equal(cluster.sent.has('.env'), false);
    });

  it('lets the user choose between files that disagree', async (t) => {
    const { computer } = await running(t, FILE);
    computer.write({ '.env.production': 'PAY_KEY=live', '.env.test': 'FAKE=1' });
    await computer.deploy('', choosing('Store up to .env.production'));
    assert.deepEqual(await computer.readConfig('shop'), { SET: 'new', PAY_KEY: 'live', COLOUR: 'red' });
  });

  it('is asked about once, also on another computer and with agents that cannot record the answer', async (t) => {
    for (const forgets of [undefined, 'isWithoutEnvFiles']) {
      const { cluster, computer } = await running(t, FILE);
      cluster.forgets = forgets;
      await computer.deploy('', choosing('Deploy Without'));
      const next = forgets === undefined ? new Computer(t, cluster, { ...APP, ...FILE, '.env': ENV }) : computer;
      assert.equal(await errorOf(next.deployAsApiCaller('shop')), '');
      assert.deepEqual([cluster.builds, await computer.readConfig('shop')], [3, { SET: 'new' }]);
    }
  });

  it('is asked about again after a rollback to that image, which takes the stored values away', async (t) => {
    const { cluster, computer } = await running(t, FILE);
    const old = cluster.record('shop').releases[0]?.version ?? assert.fail();
    await computer.deploy('', choosing('Store'));
    await computer.rollBack('shop', old);
    assert.deepEqual(await computer.readConfig('shop'), { SET: 'new' });
    assert.match(await errorOf(computer.deployAsApiCaller('shop')), /would lose these variables: PAY_KEY, COLOUR\./);
  });

  it('keeps a list that names this computer beside a real host', async (t) => {
    const { computer } = await running(t, FILE);
    computer.write({ '.env': 'ALLOWED_HOSTS=localhost,shop.example\nORIGINS=http://localhost:3000, http://127.0.0.1' });
    await computer.deploy('', choosing('Store'));
    assert.deepEqual(await computer.readConfig('shop'), { SET: 'new', ALLOWED_HOSTS: 'localhost,shop.example' });
  });

  it('stops a program until the values are set', async (t) => {
    const { cluster, computer } = await running(t);
    assert.match(await errorOf(computer.deployAsApiCaller('shop', '', {})), /PAY_KEY, COLOUR.*"dropEnvFile": true/);
    assert.equal(cluster.builds, 1);
    await computer.setConfig('shop', { PAY_KEY: 'live', COLOUR: 'red' });
    assert.equal(await errorOf(computer.deployAsApiCaller('shop', '', {})), '');
  });

  it('stops a program at a line that cannot be read, unless it drops the file', async (t) => {
    const { computer } = await running(t);
    computer.write({ '.env': 'A=1\nB="open' });
    assert.match(await errorOf(computer.deployAsApiCaller('shop', '', {})), /\.env can't be read\. Line 2 /);
    assert.equal(await errorOf(computer.deployAsApiCaller('shop', '', { dropEnvFile: true })), '');
  });

  it('is pushed as ever, and then has no such file', async (t) => {
    const { computer } = await running(t);
    assert.equal(await errorOf(computer.push('shop')), '');
    assert.equal(await errorOf(computer.deployAsApiCaller('shop', '', {})), '');
  });
});

describe('A generated static site', () => {
  async function published(t: TestContext, files: Files) {
    const { cluster, computer } = await open(t, files);
    assert.equal(await errorOf(computer.deploy('', answering('Deploy'))), '');
    return { cluster, computer };
  }

  for (const [which, own] of Object.entries({ generated: {}, own: { '.dockerignore': 'drafts' } }))
    it(`publishes nothing that git ignores later, with its ${which} .dockerignore`, async (t) => {
      const { cluster, computer } = await published(t, { 'index.html': '', ...own });
      const later = { 'credentials.json': '', 'notes/a.txt': '', 'img/raw/a.png': '', 'img/b.png': '' };
      computer.write({ ...later, '.gitignore': 'credentials.json\nnotes/', 'img/.gitignore': 'raw' });
      assert.equal(await errorOf(computer.deployAsApiCaller('shop')), '');
      assert.deepEqual(
        Object.keys(later).filter((name) => cluster.sent.has(name)),
        ['img/b.png'],
      );
      computer.write({ '.dockerignore': '*.md\n!notes\n' });
      await computer.deployAsApiCaller('shop');
      assert.deepEqual([cluster.sent.has('notes/a.txt'), cluster.sent.has('credentials.json')], [true, false]);
    });

  it("publishes its build's output, but no key in it", async (t) => {
    const built = { 'dist/index.html': '', 'dist/lib/a.js': '', 'dist/CNAME': '' };
    const { cluster, computer } = await published(t, { ...built, '.gitignore': 'dist\n*.js' });
    computer.write({ 'dist/key.pem': '', '.gitignore': 'dist\n*.js\n*.pem' });
    await computer.deployAsApiCaller('shop');
    assert.deepEqual(
      [...cluster.sent.keys()].filter((name) => /^dist\/.*[.A-Z]/.test(name)).sort(),
      Object.keys(built).sort(),
    );
  });

  const PASSWORD = { 'admin/.htaccess': 'AuthType Basic\n  require valid-user\n', 'admin/users/index.html': '' };

  it('is refused at once if it has a password for another server', async (t) => {
    const { cluster, computer } = await open(t, { 'index.html': '', ...PASSWORD });
    assert.match(textOf(await computer.deploy(), 'dialog'), /admin\/\.htaccess protects/);
    assert.match(await errorOf(computer.deployAsApiCaller('shop')), /admin\/\.htaccess protects/);
    assert.deepEqual([cluster.builds, readdirSync(computer.folder).includes('Dockerfile')], [0, false]);
  });

  for (const [file, text] of Object.entries({
    'admin/.htaccess': 'Order deny,allow\nDeny from all',
    _headers: '/admin/*\n  Basic-Auth: ann:sesame',
    'netlify.toml': '[[headers]]\nfor = "/*"\n[headers.values]\nBasic-Auth = "ann:sesame"',
    'static.json': '{ "basic_auth": true }',
  }))
    it(`is refused if ${file} keeps visitors out`, async (t) => {
      const { cluster, computer } = await open(t, { 'index.html': '', 'admin/index.html': '', [file]: text });
      assert.match(await errorOf(computer.deployAsApiCaller('shop')), new RegExp(`${file} protects`));
      assert.equal(cluster.builds, 0);
    });

  it('is refused for a later password, also in a push, until those pages are left out', async (t) => {
    const usual = '<FilesMatch "\\.bak$">\nRequire all denied\n</FilesMatch>\n# Require valid-user';
    const { cluster, computer } = await published(t, { 'index.html': '', '.htaccess': usual });
    computer.write(PASSWORD);
    for (const deploy of [
      () => computer.deploy(),
      () => computer.deployAsApiCaller('shop'),
      () => computer.push('shop'),
    ])
      assert.match(await errorOf(deploy()), /admin\/\.htaccess protects pages .* \.dockerignore/);
    computer.write({ '.dockerignore': 'admin' });
    assert.equal(await errorOf(computer.deployAsApiCaller('shop')), '');
    assert.equal(cluster.builds, 2);
  });
});
