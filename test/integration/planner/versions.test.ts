import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { draftPlanOf, FLASK, type Files } from './plans';

const versionIn = (dockerfile: string): string | undefined => /^FROM (?:python|node):([\d.]+)/m.exec(dockerfile)?.[1];

describe('The version of Python', () => {
  const project = (line: string): Files => ({ 'pyproject.toml': `[project]\n${line}\n` });
  const poetry = (range: string): Files => ({ 'pyproject.toml': `[tool.poetry.dependencies]\npython = "${range}"\n` });
  const OLD_PIN = { 'runtime.txt': 'python-3.11.4', ...project('requires-python = ">=3.12"') };
  const NAMED_PIN = { '.python-version': 'shop-env', 'runtime.txt': 'python-3.11.4' };
  const cases: [Files, string][] = [
    [OLD_PIN, '3.13'],
    [poetry('>=3.9,<=3.11'), '3.10'],
    [poetry('>=3.11,<=3.11.9'), '3.11.9'],
    [poetry('3.12'), '3.12.0'],
    [poetry('>3.11,<3.12'), '3.11'],
    [project('  requires-python = ">=3.11,<3.13"'), '3.12'],
    [project('[tool.other]\npython = "3.9"'), '3.13'],
    [NAMED_PIN, '3.11'],
    [{ '.python-version': 'Python 3.11.9' }, '3.11'],
    [{ 'runtime.txt': 'Python-3.11.9' }, '3.11'],
    [project('dependencies = ["numpy (==1.24.3)"]'), '3.11'],
    [{ 'requirements.txt': 'numpy==1.24.3 --hash=sha256:abc' }, '3.11'],
    [{ 'requirements.txt': 'flask\rnumpy==1.24.3\r' }, '3.11'],
    [{ 'venv3.11/pyvenv.cfg': 'version = 3.11.9' }, '3.11'],
  ];
  for (const [files, version] of cases)
    it(`is ${version} for ${JSON.stringify(files)}`, async (t) => {
      assert.equal(versionIn((await draftPlanOf(t, { ...FLASK, ...files })).dockerfile), version);
    });

  it('names a pin that the project does not allow', async (t) => {
    assert.match((await draftPlanOf(t, { ...FLASK, ...OLD_PIN })).chosen, /runtime\.txt asks for Python 3\.11/);
  });

  it('names a pin that is not understood', async (t) => {
    assert.match((await draftPlanOf(t, { ...FLASK, ...NAMED_PIN })).chosen, /\.python-version names no version/);
  });
});

const server = (manifest: object, files: Files = {}): Files => ({
  'package.json': JSON.stringify({ scripts: { start: 'node server.js' }, ...manifest }),
  'server.js': '',
  ...files,
});

describe('The version for an old package', () => {
  const webpack = { devDependencies: { webpack: '^4.46.0' } };
  const npmLock = (version: string): Files => ({
    'package-lock.json': JSON.stringify({ packages: { 'node_modules/webpack': { version } } }, null, '\t'),
  });
  const cases: Record<string, [Files, string]> = {
    'a range that installs webpack 4.47': [server(webpack), '24'],
    'webpack 4.47, locked by npm': [server(webpack, npmLock('4.47.0')), '24'],
    'webpack 4.46, locked by npm': [server(webpack, npmLock('4.46.0')), '16'],
    'webpack 4.46, locked by Yarn': [server(webpack, { 'yarn.lock': 'webpack@^4.46.0:\r\n  version "4.46.0"' }), '16'],
    'webpack 4.46, locked by pnpm 8': [
      server(webpack, { 'pnpm-lock.yaml': '---\nlockfileVersion: "6.0"\n  /webpack@4.46.0:' }),
      '16',
    ],
    'webpack 4.46, locked by pnpm 10': [
      server(webpack, { 'pnpm-lock.yaml': "lockfileVersion: '9.0'\n  webpack@4.46.0:" }),
      '18',
    ],
    'better-sqlite3 7 with pnpm 11': [
      server({ dependencies: { 'better-sqlite3': '^7.6.2' }, packageManager: 'pnpm@11.0.0' }),
      '22',
    ],
    'a pin below what pnpm 11 needs': [server({ packageManager: 'pnpm@11.0.0' }, { '.nvmrc': '20' }), '22'],
    'webpack 4.46 with Yarn 4': [
      server({ devDependencies: { webpack: '4.46.0' }, packageManager: 'yarn@4.5.0' }),
      '18',
    ],
    'a pin on which pnpm 12 runs': [server({ packageManager: 'pnpm@12.0.0' }, { '.nvmrc': '20' }), '20'],
    'Vue CLI 4': [server({ devDependencies: { '@vue/cli-service': '^4.5.0' } }), '24'],
    'Vue CLI 4, locked with webpack 4.46': [
      server({ devDependencies: { '@vue/cli-service': '^4.5.0' } }, npmLock('4.46.0')),
      '16',
    ],
    'canvas 2 with pnpm 11': [server({ dependencies: { canvas: '^2.11.2' }, packageManager: 'pnpm@11.0.0' }), '24'],
    'Django 4.0': [{ ...FLASK, 'requirements.txt': 'Django==4.0.10' }, '3.12'],
    'Django 4.2 with gunicorn 20': [{ ...FLASK, 'requirements.txt': 'Django==4.2.7\ngunicorn==20.1.0' }, '3.13'],
    'Flask 2.3': [{ ...FLASK, 'requirements.txt': 'Flask==2.3.3\nnumpy==2.4.0\ncontourpy==1.4.0' }, '3.13'],
  };
  for (const [name, [files, version]] of Object.entries(cases))
    it(`is ${version} for ${name}`, async (t) => {
      assert.equal(versionIn((await draftPlanOf(t, files)).dockerfile), version);
    });
});

describe('A version without security fixes', () => {
  for (const version of ['16', '23'])
    it(`is named in the plan: Node ${version}`, async (t) => {
      assert.match(
        (await draftPlanOf(t, server({}, { '.nvmrc': version }))).chosen,
        /Node \d+ no longer gets security/,
      );
    });

  it('is named in the plan: Python', async (t) => {
    assert.match((await draftPlanOf(t, { ...FLASK, '.python-version': '3.9' })).chosen, /3\.9 no longer gets security/);
  });

  it('is not the default', async (t) => {
    assert.doesNotMatch((await draftPlanOf(t, server({}))).chosen, /security/);
  });
});
