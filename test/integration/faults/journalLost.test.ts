import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { after, describe, it } from 'node:test';
import { context } from '../core/window';
import { NOTHING, SMALL, World } from './world';
import { SUITE_LIMIT } from '../../suiteLimit';

describe('a lost journal', SUITE_LIMIT, () => {
  const losses: readonly [string, (file: string) => void][] = [
    ['damaged', (file) => writeFileSync(file, '{"version":1,')],
    ['gone', (file) => rmSync(file)],
  ];
  for (const [word, lose] of losses) {
    it(`a cluster whose journal is ${word} can be destroyed by its tag: nothing stays behind, not even our key`, async () => {
      const world = new World();
      after(() => world.dispose());
      const { operator: first, id } = await world.openReady(SMALL);
      world.computer.close(first);
      lose(path.join(world.computer.folder, 'clusters', `${id}.json`));

      const second = await world.open();
      await second.clusters.destroy(id, context());

      assert.deepEqual(await world.holdings(), NOTHING);
      assert.deepEqual(second.snapshots(), []);
      world.computer.close(second);
    });
  }
});
