import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { draftPlanOf, FLASK, planOf, type Files } from './plans';

const PROJECT = '[project]\nname = "flask-shop"\ndependencies = []\n';
const PACKAGES = 'flask\npsycopg2-binary\n';

describe('The list of Python packages', () => {
  const cases: Record<string, [files: Files, list: string, command: string]> = {
    'a folder of lists, beside the settings of a linter': [
      {
        'pyproject.toml': '[tool.ruff]\n',
        'requirements/base.txt': 'flask\n',
        'requirements/local.txt': '-r base.txt\npytest\n',
        'requirements/production.txt': '-r base.txt\npsycopg2-binary\n',
      },
      'requirements/production.txt',
      '-r requirements/production.txt',
    ],
    'a list for production that includes the usual one': [
      { 'requirements.txt': 'flask\n', 'requirements-prod.txt': '-r requirements.txt\npsycopg2-binary\n' },
      'requirements-prod.txt',
      '-r requirements-prod.txt',
    ],
    'setup.py': [
      { 'pyproject.toml': '[build-system]\n', 'setup.py': 'setup(install_requires=["Flask", "psycopg2-binary"])' },
      'setup.py',
      'install .',
    ],
    'setup.cfg': [
      { 'setup.py': 'setup()', 'setup.cfg': '[options]\ninstall_requires =\n  flask\n  psycopg2-binary\n' },
      'setup.cfg',
      'install .',
    ],
    'a uv.lock without packages': [
      { 'pyproject.toml': PROJECT, 'uv.lock': 'name = "flask-shop"\nversion = "1"\n', 'requirements.txt': PACKAGES },
      'requirements.txt',
      '-r requirements.txt',
    ],
    'a requirements.txt without the framework': [
      { 'requirements.txt': 'mkdocs\n', Pipfile: '[packages]\nflask = "*"\npsycopg2-binary = "*"\n' },
      'Pipfile',
      'pipenv',
    ],
    'a name with a capital': [{ 'Requirements.txt': PACKAGES }, 'Requirements.txt', '-r Requirements.txt'],
  };
  for (const [name, [files, list, command]] of Object.entries(cases))
    it(`is the same in the plan and the Dockerfile: ${name}`, async (t) => {
      const { dockerfile, chosen, refusals } = await draftPlanOf(t, { ...FLASK, ...files });
      assert.ok(dockerfile.includes(command), dockerfile);
      assert.ok(chosen.includes(`from the packages in ${list}`), chosen);
      assert.equal(/"database": true, .* in (\S+)/.exec(chosen)?.[1], list);
      assert.equal(refusals, '');
    });

  const TWO_LISTS = { ...FLASK, 'requirements.txt': 'flask\n', Pipfile: '[packages]\npsycopg2 = "*"\n' };

  it('alone decides about the database, also when the Dockerfile has been written', async (t) => {
    const { chosen, dockerfile } = await draftPlanOf(t, TWO_LISTS);
    assert.doesNotMatch(chosen, /"database"/);
    assert.match(chosen, /Pipfile are not installed/);
    assert.doesNotMatch((await planOf(t, { ...TWO_LISTS, Dockerfile: dockerfile })).chosen, /"database"/);
  });

  for (const command of ['pipenv install', 'pip install -r requirements.txt && pipenv sync', 'make install'])
    it(`is not the only one for a Dockerfile that runs ${command}`, async (t) => {
      assert.match((await planOf(t, { ...TWO_LISTS, Dockerfile: `FROM python\nRUN ${command}` })).chosen, /"database"/);
    });

  it("won't work without the framework", async (t) => {
    const { refusals } = await draftPlanOf(t, { ...FLASK, 'requirements.txt': 'requests\n' });
    assert.match(refusals, /imports flask.*Add it to requirements\.txt/);
  });

  for (const line of ['Flask-Login', 'dash', '-e ./shared'])
    it(`may get the framework through ${line}`, async (t) => {
      assert.equal((await draftPlanOf(t, { ...FLASK, 'requirements.txt': line })).refusals, '');
    });
});

describe('A module that go.mod marks as indirect', () => {
  const goMod =
    'module shop\n\nrequire (\n\tgithub.com/lib/pq v1.10.9 // indirect\n\tgithub.com/jackc/pgx/v5 v5.7.1 // indirect\n)\nrequire github.com/redis/go-redis/v9 v9.7.0 // indirect\n';
  const cases = {
    'lib/pq': ['database'],
    'jackc/pgx/v5/pgxpool': ['database'],
    'redis/go-redis/v9': ['redis'],
    'lib/pqueue': [],
  };
  for (const [name, stores] of Object.entries(cases))
    it(`counts only if the code imports it: ${name}`, async (t) => {
      const { draft } = await planOf(t, { 'go.mod': goMod, 'store/open.go': `import _ "github.com/${name}"\n` });
      assert.deepEqual(draft.text.match(/(?<=")(?:database|redis)(?=":)/g) ?? [], stores);
    });
});

describe('The name of a Python package', () => {
  const lists = {
    Pipfile: '[packages]\npsycopg2_binary = "*"',
    'pyproject.toml': '[tool.poetry.dependencies]\nPsycopg2_Binary = "*"',
    'setup.py': 'setup(install_requires=["psycopg2_binary"])',
    'requirements.txt': 'psycopg2.binary',
  };
  for (const [file, text] of Object.entries(lists))
    it(`may have any separator in ${file}`, async (t) => {
      assert.match((await planOf(t, { [file]: text })).chosen, /"database"/);
    });
});
