import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { answering, textOf, type Files, type User } from './computer';
import { Dockerfile, open } from './declaredSite';

const fileWith = (env: object): Files => ({ 'deis.jsonc': JSON.stringify({ apps: { site: { env } } }) });
const GENERATED = /^[\da-f]{32,}$/;
const pressingEnter: User = ({ kind, choices }) => (kind === 'input' ? '' : kind === 'dialog' ? choices[0] : undefined);

async function deploy(t: TestContext, files: Files, user: User) {
  const { cluster, computer } = await open(t, { Dockerfile, '.dockerignore': '.env*\n', ...files });
  const shown = await computer.deploy('', user);
  assert.equal(textOf(shown, 'error'), '');
  return { computer, shown, env: cluster.running('shop')?.env };
}

describe('A password with a default in the code', () => {
  const ADMIN = { 'app.js': "login(process.env.ADMIN_PASSWORD || 'admin123')" };
  const MAIL = { 'app.js': "connect(process.env.SMTP_PASSWORD || 'letmein')" };

  it('is generated if it guards a login, and shown only once', async (t) => {
    const { computer, shown, env } = await deploy(t, ADMIN, pressingEnter);
    const password = env?.['ADMIN_PASSWORD'] ?? '';
    assert.match(password, GENERATED);
    const showing = shown.filter(({ text }) => text.includes(password));
    assert.deepEqual(
      showing.map(({ kind }) => kind),
      ['dialog'],
    );
    computer.write({ code: 'new' });
    assert.ok(!textOf(await computer.deploy('', pressingEnter)).includes(password));
  });

  for (const [way, file] of Object.entries({
    'a plan': {},
    'a deis.jsonc': fileWith({ ADMIN_PASSWORD: { generate: true } }),
  })) {
    const sending = (t: TestContext, password: string) =>
      deploy(t, { ...ADMIN, ...file, '.env': `ADMIN_PASSWORD=${password}\nCOLOUR=red` }, answering('with .env'));

    it(`is generated and shown if the one in .env can be guessed, with ${way}`, async (t) => {
      const { shown, env: { ADMIN_PASSWORD = '', COLOUR } = {} } = await sending(t, 'admin');
      assert.match(ADMIN_PASSWORD, GENERATED);
      assert.deepEqual([COLOUR, textOf(shown, 'dialog').includes(ADMIN_PASSWORD)], ['red', true]);
    });

    it(`is the user's own if the one in .env is long and random, with ${way}`, async (t) => {
      const password = 'p0wXz7RtYb5Nc2Hd9Fg4Ms6Ae1Uk3Jq8vL';
      const { shown, env } = await sending(t, password);
      assert.deepEqual([env?.['ADMIN_PASSWORD'], textOf(shown).includes(password)], [password, false]);
    });
  }

  for (const [way, files] of Object.entries({
    'a plan': MAIL,
    'a deis.jsonc': { ...ADMIN, ...fileWith({ ADMIN_PASSWORD: { ask: true } }) },
  }))
    it(`does not go live by an empty answer, with ${way}`, async (t) => {
      assert.equal((await deploy(t, files, pressingEnter)).env, undefined);
    });

  it('can be entered after an empty answer', async (t) => {
    const typed = await deploy(t, MAIL, answering('Deploy', '', 'Enter', 'typed'));
    assert.equal(typed.env?.['SMTP_PASSWORD'], 'typed');
  });

  it('is left out only by a button of its own', async (t) => {
    const { env = assert.fail(), shown } = await deploy(t, MAIL, answering('Deploy', '', 'Deploy Without It'));
    assert.equal(env['SMTP_PASSWORD'], undefined);
    assert.match(textOf(shown, 'dialog'), /without SMTP_PASSWORD\?.*default/s);
  });

  it("does not go live by an empty answer if .env has a copy of the example's", async (t) => {
    const example = 'ADMIN_PASSWORD=admin123\nCOLOUR=red';
    const files = { ...ADMIN, ...fileWith({}), '.env.example': example, '.env': example };
    assert.equal((await deploy(t, files, answering('with .env', ''))).env, undefined);
  });
});

const OWN = {
  ENCRYPTION_KEY: 'mine',
  FERNET_KEY: 'dGhpcyBpcyBteSBvd24ga2V5IG9mIDMyIGJ5dGVzISE=',
  SECRET_KEY: 'k3Jq8vLp0wXz7RtYb5Nc2Hd9Fg4Ms6Ae1U',
};
const lines = (values: object): string =>
  Object.entries(values)
    .map((each) => each.join('='))
    .join('\n');
const NAMES = [...Object.keys(OWN), 'JWT_SECRET'];

for (const [way, [file, source]] of Object.entries<[Files, string]>({
  'a plan': [{}, '.env'],
  'a deis.jsonc': [fileWith(Object.fromEntries(NAMES.map((name) => [name, { generate: true }]))), '.env'],
  'the env_file of Compose': [
    { 'compose.yaml': 'services: { web: { build: ., ports: [80], env_file: web.env } }', '.gitignore': '*.env' },
    'web.env',
  ],
}))
  describe(`A key that would be generated, with ${way}`, () => {
    it("is the user's own if she sends it, unless it signs logins and is easy to guess", async (t) => {
      const files = { ...file, [source]: lines({ ...OWN, JWT_SECRET: 'dev' }) };
      const { shown, env = {} } = await deploy(t, files, answering(`with ${source}`));
      assert.deepEqual({ ...env, ...OWN }, env);
      assert.match(env['JWT_SECRET'] ?? '', GENERATED);
      assert.match(textOf(shown, 'dialog'), /It then does not generate ENCRYPTION_KEY, FERNET_KEY, SECRET_KEY\./);
    });

    it("is generated without a question if her file has the example's", async (t) => {
      const files = { ...file, [source]: 'ENCRYPTION_KEY=mine\nCOLOUR=red', '.env.example': 'ENCRYPTION_KEY=mine' };
      const { env } = await deploy(t, files, answering(`with ${source}`));
      assert.match(env?.['ENCRYPTION_KEY'] ?? '', GENERATED);
    });

    it('is generated if she does not send her file', async (t) => {
      const { env } = await deploy(t, { ...file, [source]: lines(OWN) }, pressingEnter);
      assert.match(env?.['ENCRYPTION_KEY'] ?? '', GENERATED);
    });
  });

it('generates a key of any name if the one in .env is a word, a phrase or a number', async (t) => {
  const guessable = {
    AUTH_KEY: 'keyboard cat',
    SYMMETRIC_KEY: 'dev',
    JWT_SECRET: 'dev-only-key-do-not-use-in-production',
    TOKEN_SYMMETRIC_KEY: '12345678901234567890123456789012',
  };
  const names = Object.keys(guessable);
  const file = fileWith(Object.fromEntries(names.map((name) => [name, { generate: true }])));
  const files = { ...file, '.env': lines({ ...guessable, COLOUR: 'red' }) };
  const { env = {} } = await deploy(t, files, answering('with .env'));
  assert.deepEqual(
    names.filter((name) => !/^[\da-f]{64}$/.test(env[name] ?? '')),
    [],
  );
});
