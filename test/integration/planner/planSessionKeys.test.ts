import assert from 'node:assert/strict';
import { it } from 'node:test';
import { dependencies, planOf, type Files } from './plans';

const CASES: Record<string, [Files, string[]]> = {
  "Flask's key of any name": [
    { 'app.py': "word = os.getenv('SHOP_KEY')\napp.config['SECRET_KEY'] = word" },
    ['SHOP_KEY'],
  ],
  "Express' key of any name": [{ 'app.js': 'session({ cookie: {},\n secret: process.env.SHOP_KEY })' }, ['SHOP_KEY']],
  "the server's key for sessions": [{ 'app.js': 'process.env.SERVER_SESSION_SECRET' }, ['SERVER_SESSION_SECRET']],
  'no key of another service': [{ 'app.js': 'session({});\npay({ secret: process.env.PAY_KEY })' }, []],
};

for (const [name, [files, generated]] of Object.entries(CASES))
  it(`The plan generates ${name}`, async (t) => {
    const { chosen } = await planOf(t, { ...dependencies('pg'), ...files });
    assert.deepEqual([...(chosen.match(/\w+(?=": \{ "generate")/g) ?? [])], generated);
  });
