/** What a generated Dockerfile does about the versions and the tools of the official images. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { draftPlanOf, FLASK, type Files } from './plans';

const go = (lines: string): Files => ({ 'go.mod': `module shop\n${lines}\n`, 'main.go': 'package main\n' });
const node = (version: string, manifest: object = {}): Files => ({
  '.nvmrc': version,
  'package.json': JSON.stringify({ scripts: { start: 'node server.js' }, ...manifest }),
});

describe('A generated Dockerfile', () => {
  const versions = { 'go 1.25.3': '1.25', 'go 1.23\r\ntoolchain go1.24.2': '1.24', 'go 1.16': '1.21' };
  for (const [lines, version] of Object.entries(versions))
    it(`takes Go ${version} from go.mod`, async (t) => {
      const { dockerfile } = await draftPlanOf(t, go(lines));
      assert.equal(/FROM golang:([\d.]+)/.exec(dockerfile)?.[1], version);
    });

  for (const lock of ['uv.lock', 'poetry.lock'])
    it(`compiles the packages of ${lock} to bytecode`, async (t) => {
      const files = { ...FLASK, 'pyproject.toml': '[project]\ndependencies = ["flask"]', [lock]: 'version = 1' };
      assert.match((await draftPlanOf(t, files)).dockerfile, /^RUN (?:uv sync|poetry install) .*--compile/m);
    });

  it('does without apt on an archived Debian, and the plan warns of that release', async (t) => {
    const { dockerfile, chosen } = await draftPlanOf(t, node('14', { dependencies: { 'pg-native': '3' } }));
    assert.doesNotMatch(dockerfile, /apt-get|-slim/);
    assert.match(chosen, /Node 14 is on an archived release/);
  });

  it('gets that warning only for the patch releases of Python from before Debian 12', async (t) => {
    const planFor = async (version: string): Promise<string> => {
      const project = `[project]\nrequires-python = "==${version}"\ndependencies = ["flask"]`;
      return (await draftPlanOf(t, { ...FLASK, 'pyproject.toml': project })).chosen;
    };
    assert.match(await planFor('3.11.3'), /archived/);
    assert.doesNotMatch(await planFor('3.11.4'), /archived/);
  });

  it("compiles Go's SQLite driver on Debian", async (t) => {
    const { dockerfile } = await draftPlanOf(t, go('go 1.25\nrequire github.com/mattn/go-sqlite3 v1.14.17'));
    assert.match(dockerfile, /^FROM golang:1\.25 AS build[^]*CGO_ENABLED=1/);
  });

  it('runs Node 22 on Debian 13', async (t) =>
    assert.match((await draftPlanOf(t, node('22'))).dockerfile, /^FROM node:22-trixie-slim$/m));

  it('copies the code before a prepare script on Node 14, whose npm has no "pkg"', async (t) => {
    const { dockerfile } = await draftPlanOf(t, node('14', { scripts: { start: 'node server.js', prepare: 'tsc' } }));
    assert.doesNotMatch(dockerfile, /npm pkg/);
    assert.match(dockerfile, /COPY \. \.\nRUN npm install/);
  });

  it('installs a corepack that runs on Node 16', async (t) =>
    assert.match((await draftPlanOf(t, node('16', { packageManager: 'yarn@3.8.7' }))).dockerfile, /corepack@0\.17 /));
});
