/** An app that visitors reach through a path of another is never called private. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { appsRow } from '../../../src/ui/apps/appRows';
import { appSettings } from '../../../src/ui/apps/appSettings';
import type { Row } from '../../../src/ui/rows/row';
import { Target } from '../../../src/ui/target';
import { answering, CLUSTER, Computer, CONTEXT } from './computer';
import { MemoryCluster } from './memoryCluster';

const wordsOf = (row: Row): string =>
  [JSON.stringify([row.facts.label, row.facts.description, row.facts.tooltip]), ...row.children().map(wordsOf)].join(
    '\n',
  );

async function open(t: TestContext, ofPages: object) {
  const computer = new Computer(t, await MemoryCluster.start(t));
  const { apps, snapshot } = computer.core;
  for (const app of ['shop', 'api']) await apps.create(CLUSTER, app, CONTEXT);
  await computer.call(appSettings, { app: 'api', isPrivate: true });
  await computer.call(appSettings, { app: 'shop', ...ofPages });
  const listed = await apps.list(CLUSTER, CONTEXT.signal);
  const details = await apps.readDetails(CLUSTER, 'api', CONTEXT.signal);
  const operator = {
    apps: { appsOf: () => ({ apps: listed }), detailsOf: () => details, currentDetailsOf: () => details },
    deploys: { building: () => [] },
  };
  const rows = appsRow({ ...snapshot(), database: undefined } as never, operator as never)?.children() ?? [];
  return {
    computer,
    words: wordsOf(rows.find(({ facts }) => facts.label === 'api') ?? assert.fail('There is no row.')),
  };
}

describe('An API without an address of its own', () => {
  const paths = [{ prefix: '/api', app: 'api' }];

  it('is called public in its rows and its settings if a path leads to it', async (t) => {
    const { computer, words } = await open(t, { paths });
    assert.match(words, /public at \/api of shop/);
    assert.doesNotMatch(words, /private/i);
    const target = new Target(CLUSTER, undefined, undefined, { name: 'api' });
    const [, question] = await computer.run(appSettings, target, answering('Visibility'));
    assert.deepEqual(question?.choices, ['Public', 'Public through paths only']);
  });

  for (const [name, ofPages] of Object.entries({
    'no path': {},
    'only that of a private app': { paths, isPrivate: true },
  }))
    it(`is called private if ${name} leads to it`, async (t) => {
      assert.match((await open(t, ofPages)).words, /no processes · private/);
    });
});
