import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Run } from '../../../../src/core/ports/step';
import { createPlan } from '../../../../src/core/setup/createPlan';
import { httpsStep } from '../../../../src/platforms/swarm/https/httpsStep';
import { swarmPlatform } from '../../../../src/platforms/swarm/platform';
import { PRACTICE_SPEC } from '../../../samples';

const httpsDirectory = 'https://ca.test/directory';
const spec = { ...PRACTICE_SPEC, provider: 'digitalocean', platform: 'swarm' } as const;

describe('HTTPS in the setup of Docker Swarm', () => {
  it('is turned on only if the terms were accepted', () => {
    const hasStep = (more: object) => createPlan({ ...spec, ...more }, swarmPlatform).some(({ id }) => id === 'https');
    assert.deepEqual([hasStep({}), hasStep({ httpsDirectory })], [false, true]);
  });

  it("stays off if the vendor's firewall filters port 443, where a redirect would lock visitors out", async () => {
    const warnings: string[] = [];
    const run = {
      journal: { data: { spec: { ...spec, provider: 'servers' }, nodes: [{ publicAddress: '192.0.2.1' }] } },
      provider: {
        clock: { deadline: () => ({ dispose: () => undefined }) },
        dialer: { connect: () => Promise.reject(new Error('no answer')) },
      },
      log: { warn: (text: string) => warnings.push(text) },
    };
    await httpsStep(httpsDirectory).apply(run as unknown as Run);
    assert.match(warnings.join(), /HTTPS stays off/);
  });

  it('refuses a directory that is no HTTPS address before anything is created', () => {
    const [problem] = swarmPlatform.planning.checkValues({ ...spec, httpsDirectory: 'ca.test' });
    assert.match(problem?.message ?? '', /deis\.https\.directoryUrl/);
  });
});
