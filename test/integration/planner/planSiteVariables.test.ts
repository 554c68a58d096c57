import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { withNewAddress } from '../../../src/core/deploy/addresses/newAddresses';
import { draftPlanOf, type Files } from './plans';

const PAGES = '${{site.url}}';
const VALUE = 'import.meta.env.VITE_API_URL';

const site = (client: string, server = ''): Files => ({
  'client/package.json': '{ "scripts": { "build": "vite build" }, "devDependencies": { "vite": "6" } }',
  'client/index.html': '<p>',
  'client/src/api.js': client,
  'server/package.json': '{ "scripts": { "start": "node index.js" }, "dependencies": { "express": "5" } }',
  'server/index.js': `app.use('/api/notes', notes);\n${server}\napp.listen(process.env.PORT || 4000);`,
});
const USUAL = `fetch((${VALUE} || 'http://localhost:4000/api') + '/notes')`;

describe("The pages' value for their API", () => {
  const cases = [
    ['has the path of the default', USUAL, '/api'],
    ['mends a sample that lacks the prefix', USUAL.replace('4000/api', '4000') + ";\napi.get('/notes')", '/api'],
    ['is never empty', `fetch((${VALUE} || 'http://localhost:4000') + '/api/notes')`, '/.'],
    [
      'has the prefix that the calls lack',
      `const api = axios.create({ baseURL: ${VALUE} });\napi.get('/notes')`,
      '/api',
    ],
    ['lacks the prefix that the calls have', `const API = ${VALUE};\nfetch(API + '/api/notes')`, '/.'],
    [
      'lacks the prefix that follows its default',
      `const api = axios.create({ baseURL: \`\${${VALUE} || ""}/api\` });\napi.get('/notes')`,
      '/.',
    ],
    ["replaces the author's server", `fetch((${VALUE} || 'https://old.onrender.com/api') + '/notes')`, '/api'],
    ['is a whole address for a socket', `const API = ${VALUE};\nio(API);\nfetch(API + '/api/notes')`, PAGES],
    [
      'keeps the scheme of a WebSocket',
      `open(${VALUE} || 'ws://localhost:4000/api/ws');\nfetch('/api/notes')`,
      '${{site.socketUrl}}/api/ws',
    ],
  ] as const;
  for (const [title, client, expected] of cases)
    it(title, async (t) => assert.equal((await draftPlanOf(t, site(client))).values['VITE_API_URL'], expected));

  it('is the path that the code has as its default, whatever the example says', async (t) => {
    const example = { 'client/.env.example': 'VITE_API_URL=http://localhost:4000' };
    const { values } = await draftPlanOf(t, { ...site(`fetch((${VALUE} || '/api') + '/notes')`), ...example });
    assert.equal(values['VITE_API_URL'], '/api');
  });

  it('is asked for if the code adds a port', async (t) => {
    assert.deepEqual((await draftPlanOf(t, site(`fetch(\`\${${VALUE}}:4000/api/notes\`)`))).missing, ['VITE_API_URL']);
  });

  it("is neither another service's nor the base of the pages", async (t) => {
    const client =
      "fetch('/api/notes', import.meta.env.VITE_WEATHER_API_URL);\nroute({ basename: import.meta.env.VITE_BASE_URL })";
    assert.deepEqual((await draftPlanOf(t, site(client))).values, {});
  });

  it('is internal for the server of the pages, and reaches the build of its rewrites', async (t) => {
    const { values, app } = await draftPlanOf(t, {
      ...site(''),
      'client/package.json':
        '{ "scripts": { "build": "next build", "start": "next start" }, "dependencies": { "next": "15" } }',
      'client/next.config.js': "const target = process.env.BACKEND_URL || 'http://localhost:4000';",
    });
    assert.equal(values['BACKEND_URL'], '${{api.internalUrl}}');
    assert.deepEqual(app.buildEnv, ['BACKEND_URL']);
  });

  it('follows HTTPS as a WebSocket too', () => {
    const change = { defaultHosts: [], newDomain: undefined, secureHosts: ['shop.org'] };
    assert.equal(withNewAddress('VITE_WS_URL', 'ws://shop.org/ws', change), 'wss://shop.org/ws');
  });
});

describe("The API's allowed origin", () => {
  it('is the address of the pages', async (t) => {
    const server =
      "cors(process.env.CLIENT_URL, process.env.CORS_ORIGIN || 'http://localhost:3000/', process.env.CLIENT_ID)";
    const { values } = await draftPlanOf(t, site(USUAL, server));
    assert.deepEqual(values, { VITE_API_URL: '/api', CLIENT_URL: PAGES, CORS_ORIGIN: PAGES });
  });

  it('is a list in JSON if Pydantic wants one', async (t) => {
    const settings = { 'server/config.py': 'class Settings(BaseSettings):\n    cors_origins: list[str] = []\n' };
    assert.equal((await draftPlanOf(t, { ...site(USUAL), ...settings })).values['CORS_ORIGINS'], `["${PAGES}"]`);
  });
});
