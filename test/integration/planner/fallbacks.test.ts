import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it } from 'node:test';
import { folderReader } from '../../../src/adapters/folder/folderReader';
import { readFolder } from '../../../src/planner/facts/folder';
import { draftsOf } from '../../../src/planner/templates/drafts';
import { findFallback } from '../../../src/core/deploy/drafts/fallbacks';
import { folderOf } from './plans';

const recorded = (name: string): string => readFileSync(`test/fixtures/failures/steps/${name}.txt`, 'utf8');

async function secondDockerfile(project: string, output: string): Promise<string> {
  const [draft = assert.fail()] = draftsOf(await readFolder(folderReader, path.resolve('test/fixtures/real', project)));
  return findFallback(draft, output.split('\n'))?.dockerfile ?? '';
}

describe('The Dockerfile for a second build', () => {
  const lackTools = {
    'gyp-npm': ['npm-gyp-make', 'npm-gyp-python', 'pnpm-gyp'],
    'channels-pip': ['pip-git', 'pip-no-gcc', 'pip-pg-config', 'pip-pkg-config'],
    'django-uv': ['uv-header'],
    'flask-poetry': ['poetry-header'],
    'script-pipenv': ['pipenv-header'],
  };
  for (const [project, failures] of Object.entries(lackTools))
    for (const failure of failures)
      it(`has compilers only in its build stage after ${failure}`, async () => {
        const dockerfile = await secondDockerfile(project, recorded(failure));
        assert.match(dockerfile, /g\+\+ make/);
        assert.doesNotMatch(dockerfile.slice(dockerfile.lastIndexOf('FROM ')), /g\+\+/);
      });

  const haveOtherCauses = {
    'gyp-npm': ['npm-command', 'npm-lock', 'npm-version', 'tsc-type'],
    'django-uv': ['pip-conflict', 'pip-no-version', 'uv-lock'],
    'go-modules': ['go-sum', 'go-version'],
  };
  for (const [project, failures] of Object.entries(haveOtherCauses))
    for (const failure of failures)
      it(`does not exist after ${failure}`, async () =>
        assert.equal(await secondDockerfile(project, recorded(failure)), ''));

  it('does not exist for a package that the registry lacks', async () =>
    assert.equal(await secondDockerfile('vite-pnpm', 'ERR_PNPM_FETCH_404 GET /a.tgz: Not Found - 404'), ''));

  it("compiles Go's C code", async () => {
    const output = 'imports example.com/webp: build constraints exclude all Go files in /go/pkg/mod/webp';
    assert.match(await secondDockerfile('go-modules', output), /CGO_ENABLED=1/);
  });

  it('renders no page of Next.js in advance if one has failed', async () => {
    const dockerfile = await secondDockerfile('next-npm', 'Error occurred prerendering page "/rows".');
    assert.match(dockerfile, /npm run build -- --experimental-build-mode compile/);
  });

  it("collects Django's static files at the start if the build could not", async () => {
    const output = 'ERROR: process "/bin/sh -c python manage.py collectstatic --noinput" did not complete successfully';
    const dockerfile = await secondDockerfile('django-uv', output);
    assert.match(dockerfile, /^CMD .*collectstatic/m);
    assert.doesNotMatch(dockerfile, /^RUN .*collectstatic/m);
  });
});

describe('The first Dockerfile of a Next.js app with a database', () => {
  for (const [next, isCompiled] of Object.entries({ '14.1.4': false, '14.2.5': true, '^15.0.0': true, '16': true }))
    it(`renders ${isCompiled ? 'no page' : 'its pages'} in advance with version ${next}`, async (t) => {
      const folder = await folderOf(t, {
        'package.json': JSON.stringify({ scripts: { build: 'next build' }, dependencies: { next, pg: '8' } }),
        'app/page.js': 'connect(process.env.DATABASE_URL)',
      });
      const [draft] = draftsOf(await readFolder(folderReader, folder));
      assert.equal(draft?.dockerfile.includes('--experimental-build-mode compile'), isCompiled);
    });
});
