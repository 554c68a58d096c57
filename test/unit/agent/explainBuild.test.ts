import assert from 'node:assert/strict';
import { it } from 'node:test';
import { explainBuild, findFailedLine } from '../../../src/protocol/deploy/explainBuild';
import { explainMemory } from '../../../src/agent/deploy/explainMemory';
import { AgentFailure } from '../../../src/platforms/swarm/client';
import { explainFailure } from '../../../src/platforms/swarm/deploy/sendSource';

it('A failed build names its line of the Dockerfile, unless it ran out of memory', () => {
  const lines = [
    'Dockerfile:3',
    '   3 | >>> RUN make',
    'ERROR: failed to solve: process "/bin/sh -c make" did not complete successfully: exit code: 2',
  ];

  assert.match(explainBuild(lines, []).message, /^The build failed with exit code 2\. The output shows no known error/);
  assert.match(
    explainBuild(lines, [], findFailedLine(lines)).message,
    /^The build failed at line 3 of the Dockerfile /,
  );
  assert.equal(findFailedLine(lines.slice(1)), 3);

  const killed = ['Dockerfile:3', 'ERROR: exit code: 137'];
  const ofAgent = explainMemory(killed, 'FROM node\n\nRUN make', { kind: 'droplet', heapMb: 768 });
  const shown = explainFailure(new AgentFailure('buildFailed', ofAgent, killed), {} as never, {} as never);
  assert.match((shown as Error).message, /^The build ran out of memory/);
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
