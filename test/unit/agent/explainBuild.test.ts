import assert from 'node:assert/strict';
import { it } from 'node:test';
import { explainBuild, findFailedLine } from '../../../src/protocol/deploy/explainBuild';
import { explainMemory } from '../../../src/agent/deploy/explainMemory';

it('A failed build names its line of the Dockerfile, unless it ran out of memory', () => {
  const lines = ['Dockerfile:3', '   3 | >>> RUN make', 'ERROR: exit code: 2'];

  assert.equal(explainBuild(lines), 'The build failed: exit code: 2');
  assert.equal(
    explainBuild(lines, findFailedLine(lines)),
    'The build failed at line 3 of the Dockerfile: exit code: 2',
  );
  assert.equal(findFailedLine(lines.slice(1)), 3);
  assert.match(explainBuild(['ERROR: exit code: 137'], 3), /^The build ran out of memory/);
});

it("quotes the error of the step that failed, and not its stack or Docker's words", () => {
  const quoted = (...printed: string[]): string =>
    explainBuild([
      '#7 1.0 npm error an earlier step has only warned',
      ...printed.map((text) => `#9 2.50 ${text}`),
      '#9 ERROR: process "/bin/sh -c build" did not complete successfully: exit code: 1',
      'ERROR: failed to solve: exit code: 1',
    ]).replace('The build failed: ', '');
  const thrown = [
    '> vite build',
    'throw new Error("x");',
    'Error: DATABASE_URL is not set',
    '    at load (a.js:1)',
    'Node.js v20',
  ];
  assert.equal(quoted(...thrown), 'Error: DATABASE_URL is not set');
  assert.equal(
    quoted('Traceback (most recent call last):', '  File "a.py"', "KeyError: 'SECRET_KEY'"),
    "KeyError: 'SECRET_KEY'",
  );
  assert.equal(
    quoted('❌ Invalid environment variables: [', '{', "path: [ 'A' ],", "message: 'Required'"),
    "❌ Invalid environment variables: [ { path: [ 'A' ], message: 'Required'",
  );
  assert.equal(quoted('compiling', 'sh: 1: vite: not found'), 'sh: 1: vite: not found');
  assert.equal(quoted(), 'failed to solve: exit code: 1');
});

it("A build that fills Node's heap names the line to add, unless the Dockerfile has it", () => {
  const lines = [
    '#9 8.1 FATAL ERROR: Reached heap limit Allocation failed - JavaScript heap out of memory',
    'Dockerfile:3',
  ];
  const explain = (line: string) =>
    explainMemory(lines, `FROM node\n${line}\nRUN build`, { kind: 'droplet', heapMb: 768 });

  assert.match(explain(''), /before line 3: ENV NODE_OPTIONS=--max-old-space-size=768$/);
  for (const options of ['--openssl-legacy-provider', '--max_old_space_size=256'])
    assert.match(explain(`ENV NODE_OPTIONS=${options}`), /ENV NODE_OPTIONS="\$NODE_OPTIONS --max-old-space-size=768"$/);
  assert.match(explain('\nRUN build\nFROM node\nENV NODE_OPTIONS=--max-old-space-size=4096'), /before line 3/);
  for (const size of ['768', '4096', '$DEIS_BUILD_HEAP_MB'])
    assert.match(explain(`ENV NODE_OPTIONS=--max-old-space-size=${size}`), /Use larger nodes/);
});
