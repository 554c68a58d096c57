import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { eventually } from '../../cluster/rig/eventually';
import { SUITE_LIMIT } from '../../suiteLimit';
import { SMALL } from '../faults/world';
import { Computer, context } from './window';

const WITHOUT_CIPHERS = `import crypto from 'node:crypto';
crypto.getCiphers = () => [];
await import(${JSON.stringify(pathToFileURL('dist/practice/main.mjs'))});`;

it("An exception in a simulated node's sshd reaches the window's log", SUITE_LIMIT, async (t) => {
  const computer = new Computer();
  t.after(() => computer.dispose());
  const practiceMain = path.join(computer.folder, 'main.mjs');
  writeFileSync(practiceMain, WITHOUT_CIPHERS);
  const operator = await computer.open({}, { practiceMain });

  await assert.rejects(operator.clusters.create(SMALL, context()), /SSH login/);

  await eventually(async () =>
    assert.match(computer.logged.join('\n'), /unexpected error: Error: Unsupported algorithm/),
  );
});
