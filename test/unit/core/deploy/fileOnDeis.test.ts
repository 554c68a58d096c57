import assert from 'node:assert/strict';
import { it } from 'node:test';
import { chooseDeployment } from '../../../../src/core/deploy/flow/chooseDeployment';
import type { Flow } from '../../../../src/core/deploy/flow/shared/flow';
import type { ClusterSnapshot } from '../../../../src/core/model/cluster/snapshot';
import { DEIS } from '../../../software';

it("A deploy to Deis V1 says that the folder's deis.jsonc does not apply there", async () => {
  const cluster = { name: 'deis', software: DEIS } as ClusterSnapshot;
  const noticesFor = async (kind: 'docker' | 'git', files: string[]): Promise<string> => {
    const folders = { list: () => Promise.resolve(files) };
    const flow = { questions: { hasUser: true }, parts: { deps: { deployTools: { folders } } } } as unknown as Flow;
    const source = { kind, folder: 'shop', withChanges: false };
    return (await chooseDeployment(flow, { isWholeFolder: false, cluster, app: 'shop', source })).notices.join();
  };

  for (const kind of ['docker', 'git'] as const) {
    assert.match(await noticesFor(kind, ['deis.jsonc']), /^deis\.jsonc does not apply on Deis V1/);
    assert.equal(await noticesFor(kind, ['Dockerfile']), '');
  }
});
