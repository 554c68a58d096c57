import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ObservedCluster } from '../promise/observedCluster';
import { answering } from './computer';

const FILES = {
  Dockerfile: 'FROM node\nCOPY . .\nRUN npm ci\nEXPOSE 80\nCMD ["serve"]\n',
  'package.json': JSON.stringify({
    scripts: { migrate: 'node-pg-migrate up' },
    dependencies: { pg: '8', 'node-pg-migrate': '7' },
  }),
};

describe('A tool that records its migrations', () => {
  for (const caller of ['user', 'apiCaller'] as const)
    it(`runs before each deploy of a ${caller}, and in no rollback`, async (t) => {
      const cluster = await ObservedCluster.start(t);
      const computer = cluster.addComputer(FILES);
      for (const code of ['first', 'second']) {
        computer.write({ code });
        await (caller === 'user' ? computer.deploy('', answering('Deploy')) : computer.deployAsApiCaller('shop'));
        assert.match(cluster.takeRuns()['shop ran'] ?? '', /npm run migrate/);
      }

      await computer.rollBack('shop', cluster.memory.record('shop').releases.at(-1)?.version ?? 0);

      assert.deepEqual([cluster.memory.running('shop')?.code, cluster.takeRuns()], ['first', {}]);
    });
});
