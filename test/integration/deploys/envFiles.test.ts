import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { writeAppFile } from '../../../src/ui/deploy/writeAppFile';
import { answering, textOf, type Files, type User } from './computer';
import { Dockerfile, open } from './declaredSite';

const fileWith = (env: object = {}): Files => ({ 'deis.jsonc': JSON.stringify({ apps: { site: { env } } }) });
const ASK = { ask: true };

async function deploy(t: TestContext, files: Files, user: User) {
  const { computer } = await open(t, { Dockerfile, '.dockerignore': '.env*\n', ...files });
  const shown = await computer.deploy('', user);
  assert.equal(textOf(shown, 'error'), '');
  return { shown, values: await computer.readConfig('shop') };
}

for (const [way, file] of Object.entries({ 'a plan': {}, 'a deis.jsonc': fileWith() }))
  describe(`The values of .env, with ${way}`, () => {
    it("ask for a password that is a copy of the example's", async (t) => {
      const example = 'SMTP_PASSWORD=admin123\nCOLOUR=red\n';
      const files = { ...file, '.env.example': example, '.env': example };
      const { values } = await deploy(t, files, answering('Deploy with .env', 'typed'));
      assert.deepEqual(values, { SMTP_PASSWORD: 'typed', COLOUR: 'red' });
    });

    it('ask for a copy under any name that logs hide, even if the example has a mistake', async (t) => {
      const own = 'JWT_SECRET_ADMIN=a1\nPASSWORD_ADMIN=a2\nADMIN_PIN=1234\nCOLOUR=red\n';
      const files = { ...file, '.env.example': `${own}fill in the rest`, '.env': own };
      const { values } = await deploy(t, files, ({ kind, choices }) =>
        kind === 'input' ? 'typed' : choices.find((each) => each.endsWith('with .env')),
      );
      const { JWT_SECRET_ADMIN: generated = '', ...others } = values;
      assert.match(generated, /^(?:typed|[\da-f]{64})$/);
      assert.deepEqual(others, { PASSWORD_ADMIN: 'typed', ADMIN_PIN: 'typed', COLOUR: 'red' });
    });

    it('arrive as they were meant, or are refused with their line', async (t) => {
      const own = { '.env': 'NAME=`Ada\'s`\nCHAT={"room": "orders #5"}', '.env.local': 'FROM="${NAME} shop"' };
      const { values } = await deploy(t, { ...file, ...own }, answering('with .env.local'));
      assert.deepEqual(values, { NAME: "Ada's", CHAT: '{"room": "orders #5"}', FROM: "Ada's shop" });
      for (const line of ['Mail:Host=smtp.example.com', 'TITLE=Room #5', 'FROM=${NAME}', 'A="open']) {
        const { cluster, computer } = await open(t, { Dockerfile, ...file, '.env': `COLOUR=red\n${line}` });
        const shown = await computer.deploy('', answering('with .env'));
        assert.match(textOf(shown, 'error'), /\.env can't be sent as it is\. Line 2 /, line);
        assert.deepEqual(cluster.records, []);
      }
    });

    it('leave out a switch for development and an address on this computer', async (t) => {
      const files = {
        ...file,
        '.env': 'NODE_ENV=test\nSHOP_DEBUG=1\nAPP_ENV=local\nMAIL=smtp://mail.test\nPAY_ENV=dev\nA=1\nB=${A}2',
      };
      const { shown, values } = await deploy(t, files, answering('Deploy with .env'));
      assert.deepEqual(
        { NODE_ENV: 'production', ...values },
        { NODE_ENV: 'production', PAY_ENV: 'dev', A: '1', B: '12' },
      );
      if (way !== 'a plan')
        assert.match(textOf(shown), /for development.*: NODE_ENV, SHOP_DEBUG, APP_ENV from \.env\./);
    });

    it('leave out a switch for development under another common name', async (t) => {
      const files = { ...file, '.env': 'DEBUG_MODE=true\nSHOP_DEBUG_ENABLED=1\nDEBUG_PORT=1' };
      assert.deepEqual((await deploy(t, files, answering('Deploy with .env'))).values, { DEBUG_PORT: '1' });
    });

    it('ask for a copied password under a short name, for which no program is refused', async (t) => {
      const example = 'DB_PW=admin123\nADMINPASS=admin123\nSMTP_PASSWORD_2=admin123\nBYPASS=a\n';
      const files = { ...file, '.env.example': example, '.env': example };
      const { values } = await deploy(t, files, answering('Deploy with .env', 'typed', 'typed', 'typed'));
      assert.deepEqual(values, { DB_PW: 'typed', ADMINPASS: 'typed', SMTP_PASSWORD_2: 'typed', BYPASS: 'a' });
      const { computer } = await open(t, { Dockerfile, '.dockerignore': '.env*\n', ...files });
      assert.equal(textOf(await computer.deployAsApiCaller('shop'), 'error'), '');
    });

    it('leave out a debug switch that has a list or a level', async (t) => {
      const kept = { MAIL_DEBUG: 'a@shop.example', SQL_DEBUG: 'off', NO_DEBUG: '1' };
      const lines = Object.entries({ DEBUG: '*', NODE_DEBUG: 'http,net', A_DEBUG: 'shop:*', B_DEBUG: '2', ...kept });
      const files = { ...file, '.env': lines.map((line) => line.join('=')).join('\n') };
      assert.deepEqual((await deploy(t, files, answering('Deploy with .env'))).values, kept);
    });

    const BOTH = { ...file, '.env': 'PAY_KEY=test\nCOLOUR=red', '.env.production': 'PAY_KEY=live' };

    it('come from .env.production only if the user chooses that file', async (t) => {
      const first = await deploy(t, BOTH, ({ choices }) => choices.find((each) => each.includes(' with .env')));
      assert.deepEqual(first.values, { PAY_KEY: 'test', COLOUR: 'red' });
      const { values } = await deploy(t, BOTH, answering('Deploy with .env.production'));
      assert.deepEqual(values, { PAY_KEY: 'live', COLOUR: 'red' });
    });

    it('are not sent from .env.production by the first choice, although that would spare a question', async (t) => {
      const files = { ...BOTH, '.env': 'COLOUR=red', '.env.example': 'PAY_KEY=sk_1' };
      const first: User = ({ choices }) => choices.find((each) => each === 'Deploy Without It') ?? choices[0] ?? '';
      const { values } = await deploy(t, files, first);
      assert.equal(values['PAY_KEY'], undefined);
    });

    it("leave a static site's public values to its build, and give a server those that its build has", async (t) => {
      const files = { ...file, '.env': 'VITE_SHOP=test\nA=1', '.env.production': 'VITE_SHOP=live' };
      const build = 'FROM node\nARG DEIS_PUBLIC_VALUES\nRUN npm run build\n';
      const site = await deploy(t, { ...files, Dockerfile: `${build}FROM nginx\nEXPOSE 80` }, answering('with .env'));
      assert.deepEqual(site.values, { A: '1' });
      const server = await deploy(t, { ...files, Dockerfile: `${build}EXPOSE 80\nCMD ["a"]` }, answering('with .env'));
      assert.deepEqual(server.values, { VITE_SHOP: 'live', A: '1' });
    });
  });

describe("The values of a Compose file's env_file", () => {
  const compose = {
    'compose.yaml': 'services: { web: { build: ., ports: [80], env_file: web.env } }',
    '.gitignore': '*.env',
  };

  it('arrive as they were meant, or are refused with their line', async (t) => {
    const own = 'LOGIN=$2b$10$AbC\nCHAT={"room": "orders #5"}';
    const { values } = await deploy(t, { ...compose, 'web.env': own }, answering('with web.env'));
    assert.deepEqual(values, { LOGIN: '$2b$10$AbC', CHAT: '{"room": "orders #5"}' });
    const { computer } = await open(t, { Dockerfile, ...compose, 'web.env': 'ALONE\nTITLE=Room #5' });
    assert.match(
      textOf(await computer.deploy('', answering('with web.env')), 'error'),
      /web\.env can't be sent as it is\. Line 2 /,
    );
  });
});

describe('The values that a deis.jsonc asks for', () => {
  it('are typed for each app', async (t) => {
    const app = { env: { MONGO_URI: ASK } };
    const file = JSON.stringify({ apps: { site: app, blog: { ...app, folder: 'blog' } } });
    const { computer } = await open(t, { Dockerfile, 'blog/Dockerfile': Dockerfile, 'deis.jsonc': file });
    await computer.deploy('', ({ kind, text }) => (kind === 'input' ? text.split(' ')[2] : 'Deploy'));
    for (const name of ['shop', 'shop-blog']) assert.deepEqual(await computer.readConfig(name), { MONGO_URI: name });
  });

  it('are typed if .env has only a copy of the example, or a switch for development', async (t) => {
    const files = {
      ...fileWith({ ADMIN_PASSWORD: ASK, DEBUG: ASK, PAY_KEY: ASK }),
      '.env.sample': 'ADMIN_PASSWORD=admin123',
      '.env': 'ADMIN_PASSWORD=admin123\nDEBUG=True\nPAY_KEY=test\nCOLOUR=red',
      '.env.production': 'PAY_KEY=live',
    };
    const { shown, values } = await deploy(t, files, answering('with .env.production', 'typed', 'False'));
    assert.deepEqual(values, { ADMIN_PASSWORD: 'typed', DEBUG: 'False', PAY_KEY: 'live', COLOUR: 'red' });
    assert.match(textOf(shown, 'dialog'), /production" also sends PAY_KEY from \.env\.production; COLOUR from \.env\./);
    assert.match(textOf(shown, 'input'), /ADMIN_PASSWORD for shop The value in \.env is only an example/);
    assert.doesNotMatch(textOf(shown), /admin123/);
  });

  it('do not include those that the extension has chosen for a running app', async (t) => {
    const { computer, read } = await open(t, {
      Dockerfile,
      'composer.json': '{ "require": { "laravel/framework": "11" } }',
      artisan: '',
      '.env': 'NODE_ENV=development\nDEBUG=True\nLOG_CHANNEL=local\nPAY_MODE=hidden',
    });
    computer.writesAppFile = false;
    await computer.deploy('', answering('with .env'));
    await computer.call(writeAppFile, { app: 'shop', folder: computer.folder });
    for (const line of ['"NODE_ENV": "production"', '"DEBUG": ""', '"LOG_CHANNEL": "stderr"', '"PAY_MODE": { "ask"'])
      assert.ok(read().includes(line), `${line} in ${read()}`);
  });
});

it('A secret for the data of an outside database is taken from .env, and the dialog says so', async (t) => {
  const files = {
    ...fileWith({ DATABASE_URL: ASK, JWT_SECRET: { generate: true } }),
    '.env': 'DATABASE_URL=postgres://db.example.com/shop\nJWT_SECRET=k3Jq8vLp0wXz7RtY',
  };
  const { shown, values } = await deploy(t, files, answering('with .env'));
  assert.match(textOf(shown, 'dialog'), /Generate JWT_SECRET[^]*from \.env\. It then does not generate JWT_SECRET\./);
  assert.equal(values['JWT_SECRET'], 'k3Jq8vLp0wXz7RtY');
});
