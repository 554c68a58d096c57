/** What the plan and a written Dockerfile take from the code, where a package's name alone would mislead. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { dependencies, draftPlanOf, FLASK, planOf } from './plans';

describe("Celery's worker", () => {
  const FACTORY = { 'shop/jobs/celery_app.py': 'def make(app):\n    queue = Celery(app.name)\n    return queue\n' };

  it('gets the module that calls a factory', async (t) => {
    const { chosen } = await planOf(t, { ...FACTORY, 'worker.py': 'queue = make(create_app())\n' });
    assert.match(chosen, /"celery -A worker worker/);
  });

  it('is only offered if no module has the object', async (t) =>
    assert.match((await planOf(t, FACTORY)).offered, /celery -A .*This is off/));

  it('starts above the outermost package', async (t) => {
    const { chosen } = await planOf(t, { 'shop/__init__.py': '', 'shop/jobs/celery.py': 'app = Celery()' });
    assert.match(chosen, /"celery -A shop\.jobs\.celery worker/);
  });
});

describe('The shared folder for uploads', () => {
  const CASES = [
    ["multer({ dest: './files/' })", '/app/files'],
    ["multer.diskStorage({ destination(req, file, cb) {\n cb(null, 'public/uploads') } })", '/app/public/uploads'],
    ["const dir = path.join(__dirname, '..', 'media');\nmulter({ dest: dir })", '/app/media'],
    ['multer.memoryStorage();\nfs.writeFile(`pictures/${id}.png`, req.file.buffer)', '/app/pictures'],
    ["sharp(req.file.buffer).toFile(path.join(process.cwd(), 'small', req.file.originalname))", '/app/small'],
    ["multer({ dest: 'uploads/a' }); multer({ dest: 'uploads/b' })", '/app/uploads'],
  ];
  for (const [text = '', folder] of CASES)
    it(`is ${folder} for ${text}`, async (t) => {
      const { chosen } = await planOf(t, { ...dependencies('multer'), 'src/upload.js': text });
      assert.equal(/"uploads": "(\S+)",/.exec(chosen)?.[1], folder);
    });

  for (const text of ['multer({ storage: multer.memoryStorage() })', "multer({ dest: 'public' })"])
    it(`is only offered after ${text}`, async (t) => {
      const { offered } = await planOf(t, { ...dependencies('multer'), 'app.js': text });
      assert.match(offered, /"uploads".*this path is only an example/);
    });
});

describe("The styles of Django's admin", () => {
  const APPS = 'INSTALLED_APPS = ["django.contrib.admin", "django.contrib.staticfiles"]\n';
  const django = (settings: string) => ({ 'manage.py': '', 'shop/settings.py': APPS + settings });

  it('get the two lines that serve them', async (t) =>
    assert.match((await planOf(t, django(''))).leftOut, /WhiteNoiseMiddleware.*WHITENOISE_USE_FINDERS/));

  it('are not mentioned if WhiteNoise serves them', async (t) => {
    const { leftOut } = await planOf(t, django('MIDDLEWARE = ["whitenoise.middleware.WhiteNoiseMiddleware"]'));
    assert.doesNotMatch(leftOut, /styles/);
  });
});

describe('A written Dockerfile', () => {
  it('has the libraries that WeasyPrint loads', async (t) => {
    const { dockerfile } = await draftPlanOf(t, { ...FLASK, 'requirements.txt': 'flask\nWeasyPrint' });
    assert.match(dockerfile, /libpangoft2/);
  });

  it('runs templ before the build if go.mod has it', async (t) => {
    const files = { 'go.mod': 'module shop\nrequire github.com/a-h/templ v0.3.960', 'main.go': 'package main' };
    assert.match((await draftPlanOf(t, files)).dockerfile, /templ generate[^]*go build/);
  });
});

it('A Go app that loads .env gets an empty one', async (t) => {
  const files = { 'go.mod': 'require github.com/joho/godotenv v1.5.1', 'main.go': 'package main\nfunc main() {}' };
  assert.match((await draftPlanOf(t, files)).dockerfile, /COPY \. \.\n#.*\nRUN touch \.env\n/);
});
