import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, it } from 'node:test';
import type { Agent } from '../../../src/agent/apps/agent';
import { withCurrentCheck } from '../../../src/agent/apps/changes/healthOfRelease';
import { withRelease, withRestart } from '../../../src/agent/apps/releases/releases';
import { serviceSpec } from '../../../src/agent/apps/containers/serviceSpec';
import { serviceTargets } from '../../../src/agent/apps/containers/services';
import type { AppRecord } from '../../../src/agent/cluster/appRecord';
import { pathCheck, webHealthcheck } from '../../../src/agent/health/checkSpec';
import { explainUnreachable, parseListeners } from '../../../src/agent/health/listeners';
import { BUILD } from './fakes/fakeCluster';

describe("A web process that the routers can't reach", () => {
  const ANY6 = '0'.repeat(32);
  const explain = (sockets: readonly string[], ...more: string[]): string => {
    const table = sockets.map((socket, index) => `   ${index}: ${socket} 00000000:0000 0A 00000000:00000000\n`);
    return explainUnreachable([...parseListeners(table.join('')), ...more], 8_080, 60);
  };

  it('is told where it listens, and not to wait longer', () => {
    assert.match(explain([`${ANY6}:1F90`, '0100007F:1F90'], 'refused'), /IPv6 only.*listen on 0\.0\.0\.0:8080\.$/);
    assert.match(
      explain(['0100007F:1F90', `${'0'.repeat(24)}01000000:1F90`]),
      /only on 127\.0\.0\.1:8080, \[::1\]:8080,/,
    );
    assert.match(explain(['0000000000000000FFFF00000100007F:1F90']), /only on 127\.0\.0\.1:8080,.*:8080\.$/);
    assert.match(explain(['00000000:1F90'], 'refused'), /on all interfaces\.$/);
  });

  it('is told to set PORT only if that can help', () => {
    assert.match(explain([`${ANY6}:0BB8`]), /It listens on \[::\]:3000\..*set PORT/);
    assert.doesNotMatch(explain(['0100007F:0BB8']), /set PORT/);
  });

  it('is told to set the key of its deis.jsonc, if it has that file', () => {
    assert.match(explainUnreachable(['0.0.0.0:3000'], 8_080, 60, true), /or set "port" to its port in deis\.jsonc\./);
  });

  it('is not blamed for IPv6 if it has only begun to listen late', () => {
    assert.match(explain([`${ANY6}:1F90`]), /within 60 s\. If it needs longer, set START_SECONDS\.$/);
  });
});

describe('The check that connects as the routers do', () => {
  const data = { config: {}, build: { ...BUILD, commands: { web: null } } };
  const NEW: AppRecord = { kind: 'app', name: 'shop', releases: [], configNames: [], scale: {}, restarts: {} };
  const running = withRelease(NEW, 'a', '', data);

  function connects(app: AppRecord, sign = 'busybox nc', agentVersion = 11): boolean {
    const agent = {
      view: { known: { members: [{}], state: { domains: [] } } },
      peers: { lastReport: () => ({ agentVersion }) },
    };
    const [target = assert.fail()] = serviceTargets(withCurrentCheck(agent as unknown as Agent, running, app));
    return JSON.stringify(serviceSpec(target, data.config, data.build)).includes(sign);
  }

  it('comes with a release or a restart', () => {
    const next = withRelease(running, 'b', '', data);
    assert.deepEqual([connects(next), connects(withRestart(running, ['web']))], [true, true]);
  });

  it('leaves running processes the check of version 0.3.0, so that Swarm does not replace them', () => {
    assert.equal(connects({ ...running, scale: { web: 5 } }), false);
    const checks = [undefined, pathCheck(80, '/up', 'a')].map((check) => webHealthcheck(80, check, 60, 'none'));
    assert.equal(createHash('sha256').update(JSON.stringify(checks)).digest('hex').slice(0, 16), 'd019d03bc8bf5183');
  });

  it('lingers in a new release once no leader would write the check of agent 10, which stays to the letter', () => {
    const next = withRelease(running, 'b', '', data);
    assert.deepEqual([connects(next, 'usleep'), connects(next, 'usleep', 10)], [true, false]);
    const checks = [undefined, pathCheck(80, '/up', 'a')].map((check) => webHealthcheck(80, check, 60, 'waits'));
    assert.equal(createHash('sha256').update(JSON.stringify(checks)).digest('hex').slice(0, 16), 'ddeaee09678c8a14');
  });

  it('waits for the process in a new release, and is otherwise that of agent 3 to the letter', () => {
    const next = withRelease(running, 'b', '', data);
    assert.ok(connects(next, 'timeout'));
    const checks = [undefined, pathCheck(80, '/up', 'a')].map((check) => webHealthcheck(80, check, 60, 'connects'));
    assert.equal(createHash('sha256').update(JSON.stringify(checks)).digest('hex').slice(0, 16), '43d85e9ecd9fdfd9');
  });
});
