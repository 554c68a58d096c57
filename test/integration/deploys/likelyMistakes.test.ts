import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseAppFile } from '../../../src/core/deploy/file/parse';
import { describeMisnamed, describeLikelyMistakes } from '../../../src/core/deploy/file/likelyMistakes';
import { answering, textOf } from './computer';
import { APPLY, deployed, Dockerfile, fileOf, open, withEnv } from './declaredSite';

const PRIVATE = '{ "apps": { "site": { "public": false } } }';

describe('A file that is almost called deis.jsonc', () => {
  it('is told from other files', () => {
    const near = 'deis.json Deis.jsonc .deis.jsonc deis.jsonc.txt dies.jsonc deis.jsnoc deis.yaml deis.prod.jsonc';
    for (const name of [...near.split(' '), 'deis (1).jsonc', 'deis.jsonc ', 'staging.deis.json'])
      assert.equal(describeMisnamed([name]).length, 1, name);
    for (const name of ['deis-staging.json', '_deis.json', 'deis_prod.json5', 'staging-deis.json', '_deis.yml'])
      assert.equal(describeMisnamed([name]).length, 1, name);
    assert.deepEqual(describeMisnamed(['deis-deploy.yml', 'deploy-deis.yaml', 'deis-schema.json']), []);
    const others = 'deis.jsonc deno.jsonc deps.json redis.json redis.jsonc deis deis.js deis.md deis.schema.json';
    assert.deepEqual(describeMisnamed(others.split(' ').slice(1)), []);
    assert.deepEqual(describeMisnamed([...others.split(' '), 'deis.jsonc.orig', '.deis.jsonc.swp', 'deis.jsonc~']), []);
  });

  it('is asked about once in the window, before anything is created', async (t) => {
    const { cluster, computer } = await open(t, { Dockerfile, 'deis.json': PRIVATE });
    computer.writesAppFile = false;
    assert.match(textOf(await computer.deploy(), 'dialog'), /"deis\.json" is not read.*exactly deis\.jsonc/);
    assert.deepEqual(cluster.records, []);
    await computer.deploy('', answering('Deploy Anyway', 'Deploy'));
    assert.ok(cluster.running('shop'));
    assert.equal(textOf(await computer.deploy(), 'dialog'), '');
  });

  it('gets a warning in the deploy of a program, and in a push', async (t) => {
    const { computer } = await open(t, { Dockerfile, 'deis.json': PRIVATE });
    const ways = [
      await computer.deployAsApiCaller('shop'),
      await computer.deployAsApiCaller('shop', '', {}),
      await computer.push('shop'),
    ];
    for (const shown of ways) {
      assert.equal(textOf(shown, 'error'), '');
      assert.match(textOf(shown, 'output'), /"deis\.json" is not read/);
    }
  });

  it('is named beside the real one', async (t) => {
    const { computer } = await deployed(t);
    computer.write({ 'deis.staging.jsonc': PRIVATE });
    for (const shown of [
      await computer.deploy(),
      await computer.deployAsApiCaller('shop'),
      await computer.push('shop'),
    ])
      assert.match(textOf(shown), /"deis\.staging\.jsonc" is not read.*Set App Configuration/);
  });
});

describe('A text that is almost a reference', () => {
  const mistakesOf = (site: object): string =>
    describeLikelyMistakes(parseAppFile(JSON.stringify({ apps: { site } }))).join();

  it('is told from other texts', () => {
    for (const A of ['${site.url}', '{{ site.url }}', '${{site.url}/a', '$(site.url)', '$site.url', '${SITE.URL}'])
      assert.match(mistakesOf({ env: { A } }), /line 1, A .* write \$\{\{site\.url\}\}/, A);
    assert.match(mistakesOf({ env: { A: '${{site.url}} ${database.cache.url}' } }), /\$\{\{database\.cache\.url\}\}/);
    for (const A of ['${{site.url}}', '$${{site.url}}', '{{user.name}}', '${site.title}', 'site.url', 'a\r\n\tb'])
      assert.equal(mistakesOf({ env: { A } }), '', A);
  });

  it('is named in any command, and so is a backslash of Windows', () => {
    const places = (command: string) => [
      { release: command },
      { processes: { worker: { command } } },
      { init: { command: ['a', command] } },
    ];
    for (const site of places('node run.js ${{site.url}}')) assert.match(mistakesOf(site), /work only in "env"/);
    for (const site of places('node scripts\build.js')) assert.match(mistakesOf(site), /forward slashes/);
    for (const release of ['node scripts\run.js', 'node scripts\test.js', 'node scripts\new.js'])
      assert.match(mistakesOf({ release }), /forward slashes/, release);
    assert.match(mistakesOf({ release: 'npm\u00A0run migrate' }), /no-break space/);
    assert.equal(mistakesOf({ release: 'set -e\n\tnpm run migrate\necho ${PORT}' }), '');
  });

  it('is asked about in the window, and gets a warning elsewhere', async (t) => {
    const { cluster, computer } = await deployed(t);
    computer.write(fileOf(withEnv({ BACK: '${pages.url}/back' })));
    assert.match(textOf(await computer.deploy('', APPLY()), 'dialog'), /write \$\{\{pages\.url\}\}/);
    assert.equal(cluster.running('shop-api')?.env['BACK'], undefined);
    for (const shown of [await computer.push('shop-api'), await computer.deployAsApiCaller('shop')])
      assert.match(textOf(shown, 'output'), /write \$\{\{pages\.url\}\}/);
    assert.equal(cluster.running('shop-api')?.env['BACK'], '${pages.url}/back');
  });
});
