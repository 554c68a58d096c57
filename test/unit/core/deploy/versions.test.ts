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
    [poetry('>3.11,<3.12'), '3.11'],
    [project('  requires-python = ">=3.11,<3.13"'), '3.12'],
    [project('[tool.other]\npython = "3.9"'), '3.13'],
    [NAMED_PIN, '3.11'],
    [{ '.python-version': 'Python 3.11.9' }, '3.11'],
    [{ 'runtime.txt': 'Python-3.11.9' }, '3.11'],
    [project('dependencies = ["numpy (==1.24.3)"]'), '3.11'],
    [{ 'requirements.txt': 'numpy==1.24.3 --hash=sha256:abc' }, '3.11'],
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
