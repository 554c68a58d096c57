import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { withRelease } from '../../../src/agent/apps/releases/releases';
import type { AppRecord } from '../../../src/agent/cluster/appRecord';
import { staleCommit } from '../../../src/agent/gate/commits';
import type { Finding } from '../../../src/agent/apps/proposal';
import { refuseOvertaken } from '../../../src/agent/git/overtakenPush';

const A = 'a'.repeat(40);
const B = 'b'.repeat(40);
const NEW: AppRecord = { kind: 'app', name: 'shop', releases: [], configNames: [], scale: {}, restarts: {} };

const release = (app: AppRecord, summary: string, tag: string, commit?: string): AppRecord =>
  withRelease(app, 'id', summary, { config: {}, build: { tag, port: 80, stopSignal: '', commands: {} } }, commit);
const pushed = (app: AppRecord, commit: string) => release(app, `Deploy ${commit.slice(0, 7)}`, `0${commit}`, commit);
const byOldAgent = (app: AppRecord, summary: string, tag: string): AppRecord => ({
  ...app,
  releases: [{ id: '', version: app.releases.length + 1, summary, tag, createdAt: 0 }, ...app.releases],
});
function check(app: AppRecord, ancestors: string[], more = {}): string {
  const history = { head: { id: '' }, ancestors, isShallow: false, ...more };
  const deploy = { commit: { from: 'push', history }, tables: undefined } as const;
  const [found] = staleCommit({} as never, { what: 'deploy', old: app, app, deploy }, {} as never) as Finding[];
  return found === undefined ? 'fine' : `${found.facts === undefined ? 'warning' : 'refused'}: ${found.text}`;
}

describe('A push that lacks the last pushed commit', () => {
  it('is refused unless it is shallow, and is only warned of if the setting is off', () => {
    const strict = pushed(NEW, A);
    const app = { ...strict, settings: { refuseStalePushes: false } };
    assert.match(check(app, []), /^warning: .*does not contain commit aaaaaaa.*Roll Back App.*choose v1/);
    assert.match(check(strict, []), /^refused: .*does not contain commit aaaaaaa/);
    assert.match(check(strict, [], { isShallow: true }), /^warning/);
    assert.deepEqual([check(NEW, []), check(strict, [A])], ['fine', 'fine']);
  });

  it('is noticed after more releases of other kinds than are kept', () => {
    let app = release(pushed(NEW, A), 'Deploy 1234567', '12345678');
    for (let count = 0; count < 30; count++) app = release(app, 'Set A', '12345678');
    assert.match(check(app, []), /^refused.*pushed as v1/);
    assert.equal(check(app, [A]), 'fine');
  });

  it('is noticed again after it has been rolled back', () => {
    const app = release(pushed(pushed(NEW, B), A), 'Roll back to v1', `0${B}`);
    assert.match(check(app, [A]), /does not contain commit bbbbbbb/);
    assert.match(check(app, [B]), /does not contain commit aaaaaaa/);
  });

  it('is noticed if an old agent made the release, but a deploy of a folder is not taken for a push', () => {
    const app = byOldAgent(byOldAgent(pushed(NEW, A), 'Deploy bbbbbbb', '0b'), 'Deploy 1234567', '12345678');
    assert.match(check(app, [A]), /does not contain commit bbbbbbb, which was pushed as v2/);
    assert.equal(check(app, ['bbbbbbb']), 'fine');
  });
});

describe('A push from a shallow clone', () => {
  const build = { tag: '0', port: 80, stopSignal: '', commands: {}, commit: { id: A, time: 100 } };
  const app = withRelease(NEW, 'id', '', { config: {}, build }, A);
  const shallow = (head: object) => ({ head: { id: B, ...head }, ancestors: [], isShallow: true });

  it('is stale if its commit is older than the one that runs', () =>
    assert.match(check(app, [], shallow({ time: 99 })), /^refused.*does not contain commit aaaaaaa/));

  it('is refused even with -o force if that commit was released while it waited', () =>
    assert.throws(() => refuseOvertaken(app, shallow({ time: 99 }), 0), /newer commit aaaaaaa/));

  it('is told that the cluster is not sure, unless its parent runs', () => {
    assert.match(check(app, [], shallow({ time: 101 })), /^warning.*can't tell whether it contains commit aaaaaaa/);
    assert.equal(check(app, [], shallow({ time: 101, firstParent: A })), 'fine');
  });
});

describe('A push that lacks a commit which the editor has deployed', () => {
  const build = { tag: '0', port: 80, stopSignal: '', commands: {}, commit: { id: A, time: 100, clone: 'laptop' } };
  const app = withRelease(NEW, 'id', '', { config: {}, build });

  it('is refused if it is older', () => assert.match(check(app, [], { head: { id: B, time: 99 } }), /^refused/));

  it('is only warned of if it is newer, as an amended commit is', () =>
    assert.match(check(app, [], { head: { id: B, time: 101 } }), /^warning/));
});
