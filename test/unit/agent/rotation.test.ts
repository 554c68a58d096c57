import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AppRecord } from '../../../src/agent/cluster/appRecord';
import type { Container } from '../../../src/protocol';
import { Handover } from '../../../src/agent/router/handover';
import { planRoutes, type Routing } from '../../../src/agent/router/routes';

const SHOP: AppRecord = {
  kind: 'app',
  name: 'shop',
  configNames: [],
  scale: { web: 3 },
  restarts: {},
  releases: [{ id: 'r', version: 2, summary: 'Deploy', createdAt: 1, tag: 't' }],
};

/** The processes get the ids 0, 1 and so on. */
function plan(...processes: Partial<Container>[]): Routing {
  const usual = { app: 'shop', type: 'web', number: 1, version: 2, state: 'up', port: 32_768 } as const;
  const containers = processes.map((process, index) => ({ ...usual, id: `${index}`, ...process }));
  return planRoutes({ cluster: undefined, apps: [SHOP], domains: [] }, [{ address: '10.0.0.1', containers }]);
}

/** The rotation, and the spares. */
const idsOf = ({ routes: [route] }: Routing) =>
  [route?.servers, route?.spares].map((list) => list?.map(({ id }) => id).join());

describe("An app's rotation", () => {
  it('leaves out failing processes, unless all fail', () => {
    assert.deepEqual(idsOf(plan({ health: 'failing' }, { health: 'missed' }, {})), ['1,2', '']);
    assert.deepEqual(idsOf(plan({ health: 'failing' }, { health: 'failing' }, { state: 'starting' })), ['0,1', '']);
  });

  it('keeps the stopping processes of another release for their files', () => {
    const old = { version: 1, state: 'stopping' } as const;
    assert.deepEqual(idsOf(plan(old, { ...old, health: 'failing' }, { state: 'stopping' }, {})), ['3', '0']);
  });

  it('introduces a release to the other routers for half a second, and asks to be called until then', (t) => {
    let time = 0;
    t.mock.method(performance, 'now', () => time);
    const handover = new Handover();
    handover.apply(plan({ version: 1 }));
    const seen = [1_000, 1_499, 1_500].map((at) => {
      time = at;
      return [idsOf(handover.apply(plan({ version: 1 }, {})))[0], handover.isIntroducing].join();
    });
    assert.deepEqual(seen, ['0,true', '0,true', '1,false']);
  });

  it('gives up the files of an old release that never stops', (t) => {
    let time = 0;
    t.mock.method(performance, 'now', () => time);
    const handover = new Handover();
    const routing = plan({ version: 1 }, {});
    assert.deepEqual(idsOf(handover.apply(routing)), ['1', '0']);
    time += 20_000;
    assert.deepEqual(idsOf(handover.apply(routing)), ['1', '']);
  });
});
