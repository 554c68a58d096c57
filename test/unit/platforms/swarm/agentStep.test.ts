import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { createClock } from '../../../../src/adapters/net/clock';
import type { ExecOptions, NodeEndpoint } from '../../../../src/core/ports/nodeConnection';
import type { Run } from '../../../../src/core/ports/step';
import { agentStep } from '../../../../src/platforms/swarm/setup/agentStep';
import { FakeSecrets } from '../../fakes/fakeWorld';

const NAMES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const DONE = { event: 'done', result: {} };
const FAILED = { event: 'error', code: 'failed', message: 'It broke.' };

/** Runs the step on five nodes without an agent. Each install and each start of a swarm lasts until the test ends it. */
async function startStep({ isLocal = true, scope }: { isLocal?: boolean; scope?: readonly string[] } = {}) {
  const running = new Map<string, (event: object) => void>();
  const hold = async (what: string): Promise<string> =>
    `${JSON.stringify(await new Promise((resolve) => running.set(what, resolve)))}\n`;
  const connect = (endpoint: NodeEndpoint) => ({
    endpoint,
    dispose: () => undefined,
    async exec([program]: readonly string[], { onStdout }: ExecOptions) {
      if (program === 'flock') onStdout?.(await hold(endpoint.name));
      // The node offers a newer agent, so that the step needs no bundle.
      return { exitCode: 0, stdout: 'A newer agent follows.\n', stderr: '' };
    },
    request: async ({ body }: { body: { text: string } }) => ({
      body: body.text.includes('"init"') ? await hold(`swarm on ${endpoint.name}`) : JSON.stringify(FAILED),
    }),
  });
  const run = {
    scope,
    signal: new AbortController().signal,
    report: () => undefined,
    secrets: new FakeSecrets(),
    journal: { data: { nodes: NAMES.map((name) => ({ name, login: { hostKeys: [] } })) } },
    provider: { clock: createClock(), nodes: { connect }, computer: isLocal ? {} : undefined },
  } as unknown as Run;
  const result = agentStep.apply(run);
  result.catch(() => undefined);
  await settle();
  return {
    result,
    running: () => [...running.keys()].sort(),
    async end(names: readonly string[], event: object = DONE): Promise<void> {
      for (const name of names) {
        (running.get(name) ?? assert.fail(`${name} is not running.`))(event);
        running.delete(name);
      }
      await settle();
    },
  };
}

describe('Installing the agent on a new cluster', () => {
  it('starts the swarm of local nodes while most of them are still being installed', async () => {
    const step = await startStep();
    assert.deepEqual(step.running(), ['n1', 'n2']);
    await step.end(['n1']);
    assert.deepEqual(step.running(), ['n2', 'n3', 'n4', 'n5', 'swarm on n1']);
    // The step that forms the swarm repeats the call.
    await step.end(['swarm on n1'], FAILED);
    await step.end(step.running());
    await step.result;
  });

  it('installs the other nodes and starts no swarm if the first node fails', async () => {
    const step = await startStep();
    await step.end(['n1'], FAILED);
    assert.deepEqual(step.running(), ['n2', 'n3', 'n4', 'n5']);
    await step.end(step.running());
    await assert.rejects(step.result, /could not be installed on n1/);
  });

  for (const [what, options] of [
    ['separate machines', { isLocal: false }],
    ['the nodes of a repair', { scope: NAMES }],
  ] as const) {
    it(`installs ${what} all at once, and starts no swarm`, async () => {
      const step = await startStep(options);
      await step.end(NAMES);
      assert.deepEqual(step.running(), []);
      await step.result;
    });
  }
});
