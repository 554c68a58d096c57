import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { describe, it } from 'node:test';

const PAGE = readFileSync('docs/development/architecture.md', 'utf8');
const cellsOf = (line: string): string[] =>
  line
    .split('|')
    .map((cell) => cell.trim().replaceAll('`', ''))
    .slice(1, -1);
const [heading = [], , ...rows] = (PAGE.split(/\n\s*\n/).find((part) => part.startsWith('|')) ?? '')
  .trim()
  .split('\n')
  .map(cellsOf);
const LAYERS = heading.slice(2, -1);
const NAMES = rows.map(([, name = '']) => name);

const pathOf = (place: string): string => (/^(src|test|practice)\//.test(place) ? place : `src/${place}`);
const exists = (place: string): boolean => existsSync(pathOf(place)) || existsSync(`${pathOf(place)}.ts`);

describe('The table of features in docs/development/architecture.md', () => {
  it('has a tick exactly where a layer has a folder or a file of that name', () => {
    assert.ok(LAYERS.includes('agent') && NAMES.includes('redis'));
    const ticked = rows.flatMap(([, name, ...cells]) =>
      LAYERS.flatMap((layer, index) => (cells[index] === '' ? [] : `${layer}/${name}`)),
    );

    assert.deepEqual(ticked, NAMES.flatMap((name) => LAYERS.map((layer) => `${layer}/${name}`)).filter(exists));
  });

  it('leaves out no folder of a layer, unless the page lists it as one that serves all features', () => {
    const unknown = LAYERS.flatMap((layer) =>
      readdirSync(pathOf(layer), { withFileTypes: true })
        .filter((entry) => entry.isDirectory() && !NAMES.includes(entry.name))
        .map(({ name }) => `${layer}/${name}`),
    );

    const shared = /^The other folders[^]*?^## /m.exec(PAGE)?.[0] ?? '';
    assert.deepEqual(
      unknown.filter((folder) => !shared.includes(`\`${folder}\``)),
      [],
    );
  });
});

it('Every path in docs/development/architecture.md exists', () => {
  const paths = [
    ...PAGE.matchAll(/`((?:src|test|ui|core|agent|protocol|platforms|providers|adapters|planner)\/[\w./]+)`/g),
  ];

  assert.deepEqual(
    paths.flatMap(([, place = '']) => (place.includes('NAME') || exists(place) ? [] : place)),
    [],
  );
});
