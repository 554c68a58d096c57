/** A change of an app that bypasses the gate could erase data unasked. `applyChange` can't: it takes the gate's pass. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { it } from 'node:test';

const WRITES = /\b(?:withLock|updateApp)\(/g;

/** For each file below src/agent: how often it locks or writes an app's record, and why no rule concerns that, unless it calls the gate. */
const CALLERS: Record<string, readonly [calls: number, why: string]> = {
  'apps/changes/change.ts': [4, 'gate'],
  'apps/deploys/jointDeploy.ts': [3, 'gate'],
  'database/apps/appDatabases.ts': [2, 'gate'],
  'modes/setModes.ts': [1, 'gate'],
  'redis/appRedis.ts': [2, 'gate'],
  'restore/cluster/endPause.ts': [2, 'gate'],
  'restore/database/restoreStreams.ts': [1, 'gate'],
  'apps/appCalls.ts': [2, 'Destroy App has its own confirmation, and a domain stops no process.'],
  'apps/callers.ts': [2, 'A list of callers stops no process.'],
  'apps/changes/currentModes.ts': [1, 'It is a part of a change that has passed the gate.'],
  'apps/changes/stopReleaseCommand.ts': [1, 'It stops no process of the app.'],
  'apps/paths.ts': [2, 'A path stops no process.'],
  'apps/releases/keptPlans.ts': [1, 'A plan stops no process.'],
  'apps/sites.ts': [2, 'A site stops no process.'],
  'checks/warnings.ts': [2, 'A warning stops no process.'],
  'daemon/reconcile.ts': [2, "The cluster's own healing never waits for the gate."],
  'folders/changeFolder.ts': [1, 'It deletes the files of a removed shared folder, which has its own confirmation.'],
  'gate/sql.ts': [2, 'A rule stores what the sender has dismissed.'],
  'restore/cluster/beginApp.ts': [1, 'The app has no release yet.'],
  'restore/cluster/restoreRedis.ts': [2, 'It fills only an empty Redis of an app that has no release yet.'],
};

it('Each place that locks or writes an app calls the gate, or is known not to need it', () => {
  const found: Record<string, number> = {};
  for (const file of readdirSync('src/agent', { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.ts'),
  )) {
    const name = file.replaceAll('\\', '/');
    const text = readFileSync(`src/agent/${file}`, 'utf8');
    const calls = text.match(WRITES)?.length ?? 0;
    if (calls > 0) found[name] = calls;
    if (CALLERS[name]?.[1] === 'gate') assert.match(text, /await gate\(/, name);
  }
  assert.deepEqual(found, Object.fromEntries(Object.entries(CALLERS).map(([name, [calls]]) => [name, calls])));
});
