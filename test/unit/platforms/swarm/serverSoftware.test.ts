import assert from 'node:assert/strict';
import { it } from 'node:test';
import { LABEL } from '../../../../src/agent/docker/containers';
import { stagedName } from '../../../../src/agent/deploy/builder';
import { REPOSITORY } from '../../../../src/agent/deploy/registry';
import { RUNTIME_PATH } from '../../../../src/agent/limits/limitFiles';
import { SERVER_SOFTWARE } from '../../../../src/platforms/swarm/setup/serverSoftware';

it("A server's undo knows the agent's names in Docker", () => {
  assert.deepEqual(SERVER_SOFTWARE.docker, {
    labels: [LABEL.app, LABEL.owner],
    repository: REPOSITORY,
    stagingRepository: stagedName('id').split(':')[0],
    runtime: RUNTIME_PATH,
  });
});
