import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { planOf } from '../planner/plans';
import { answering, textOf, type Files } from './computer';
import { Dockerfile, open } from './declaredSite';

const python = (code: string, example = 'DEBUG=True'): Files => ({ 'settings.py': code, '.env.example': example });
const compose = (line: string): Files => ({
  'compose.yaml': `services: { web: { build: ., ports: [80], environment: [${line}] } }`,
});

/** The files, and the values with which that code runs without its debug mode. */
const CASES: Record<string, [Files, Record<string, string>]> = {
  'is required as a text': [python('DEBUG = os.environ["DEBUG"]'), { DEBUG: '' }],
  'is a number in the example': [python('DEBUG = os.environ["DEBUG"]', 'DEBUG=1'), { DEBUG: '' }],
  'is read without a cast': [python('DEBUG = env("DEBUG")', 'DEBUG=False'), { DEBUG: '' }],
  'is on by default': [python('DEBUG = bool(os.getenv("DEBUG", True))'), { DEBUG: '' }],
  "is Flask's": [python('app.run(debug=os.getenv("FLASK_DEBUG"))', 'FLASK_DEBUG=1'), { FLASK_DEBUG: '' }],
  'has a name of its own': [python('DEBUG = os.environ["SHOP_DEBUG"]', 'SHOP_DEBUG=True'), { SHOP_DEBUG: '' }],
  'is turned on by Compose under such a name': [compose('SHOP_DEBUG=true'), {}],
  'is parsed by a reader': [python('DEBUG = env.bool("DEBUG")'), { DEBUG: 'False' }],
  'is cast': [python('DEBUG = config("DEBUG", cast=bool)'), { DEBUG: 'False' }],
  'is read as a number': [python('DEBUG = bool(int(os.environ["DEBUG"]))', 'DEBUG=1'), { DEBUG: '0' }],
  'is read by strtobool': [python('DEBUG = strtobool(os.getenv("DEBUG", "True"))'), { DEBUG: 'False' }],
  'is on for all but some words': [python('DEBUG = os.getenv("DEBUG", "1") not in ("no", "0")'), { DEBUG: 'no' }],
  'is a field of Pydantic': [python('class S(BaseSettings):\n    debug: bool = True\n'), { DEBUG: 'False' }],
  'is on when it is empty in Python': [python('DEBUG = (os.getenv("DEBUG") or "1") == "1"'), { DEBUG: '0' }],
  'is on when it is empty in Node': [{ 'app.js': "on = (process.env.DEBUG || 'true') === 'true'" }, { DEBUG: 'false' }],
  'is on when it is empty in Go': [{ 'main.go': 'on := getEnv("DEBUG", "true") == "true"' }, { DEBUG: 'false' }],
};

describe('The plan turns off a debug switch', () => {
  for (const [title, [files, values]] of Object.entries(CASES))
    it(`that ${title}`, async (t) => assert.deepEqual((await planOf(t, files)).values, values));

  it("in the build of Django's static files too, whose storage often depends on it", async (t) => {
    const { computer } = await open(t, {
      'manage.py': 'os.environ.setdefault("DJANGO_SETTINGS_MODULE", "shop.settings")',
      'requirements.txt': 'django\nwhitenoise\n',
      'shop/wsgi.py': '',
      'shop/settings.py': 'DEBUG = os.environ["DEBUG"]\nSTATIC_ROOT = "static"\nMIDDLEWARE = ["whitenoise"]',
    });
    await computer.deploy('', answering('Deploy'));
    assert.match(computer.cluster.sent.get('Dockerfile') ?? '', /^RUN DEBUG= python manage.py collectstatic/m);
  });

  it('with an empty text that reaches the processes, and that later deploys leave alone', async (t) => {
    const { cluster, computer } = await open(t, { Dockerfile, ...python('DEBUG = os.environ["DEBUG"]') });
    await computer.deploy('', answering('Deploy'));
    computer.write({ code: 'new' });
    assert.equal(textOf(await computer.deploy(), 'dialog', 'error'), '');
    assert.equal(textOf(await computer.push('shop'), 'error'), '');
    assert.deepEqual([cluster.running('shop')?.code, cluster.running('shop')?.env['DEBUG']], ['new', '']);
  });
});
