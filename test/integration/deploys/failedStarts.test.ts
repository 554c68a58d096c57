/** New processes that fail, once or always. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { LABEL } from '../../../src/agent/docker/containers';
import { answering, Computer, CONTEXT, textOf, type Files } from './computer';
import { MemoryCluster } from './memoryCluster';

const Dockerfile = 'FROM base\nWORKDIR /app\nCOPY . .\nEXPOSE 80\nCMD ["serve"]\n';
const CRASH = { State: 'failed', Err: 'task: non-zero exit (1)', ContainerStatus: { ContainerID: '', ExitCode: 1 } };
const NO_CONTAINER = {
  State: 'failed',
  Err: 'starting container failed: failed to create task for container: OCI runtime create failed: runc create failed: EOF',
  ContainerStatus: { ContainerID: '', ExitCode: 128 },
};

async function shop(t: TestContext, files: Files = {}) {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, { Dockerfile, ...files });
  return {
    cluster,
    computer,
    deploy: () => computer.deployAsApiCaller('shop'),
    fail(type: string, times: number, status = CRASH): void {
      cluster.nodes.swarm.onTask = (task) => {
        if (task.Spec.ContainerSpec.Labels[LABEL.type] === type && times-- > 0) task.Status = status;
      };
    },
  };
}

describe('A process that crashes', () => {
  it('is started once more in a first release, but not in a later one', async (t) => {
    const { deploy, fail } = await shop(t);
    fail('web', 2);
    assert.equal(textOf(await deploy(), 'error'), '');
    fail('web', 1);
    assert.match(textOf(await deploy(), 'error'), /exited with code 1\. v1 remains/);
  });

  it('ends a first release at its second crash, even if it has run in between', async (t) => {
    const { cluster, deploy, fail } = await shop(t);
    const { swarm } = cluster.nodes;
    fail('web', 1);
    let listings = 0;
    cluster.nodes.intercept(/^GET \/tasks/, (send) => {
      if (++listings === 5) Object.assign(swarm.tasks.at(-1) ?? {}, { Status: CRASH });
      return send();
    });
    assert.match(textOf(await deploy(), 'error'), /exited with code 1\. Nothing was released/);
  });
});

describe('A container that Docker fails to create', () => {
  it("is tried again in any release, and then Docker's error is quoted", async (t) => {
    const { deploy, fail } = await shop(t);
    await deploy();
    fail('web', 1, NO_CONTAINER);
    assert.equal(textOf(await deploy(), 'error'), '');
    fail('web', Infinity, NO_CONTAINER);
    assert.match(textOf(await deploy(), 'error'), /could not start.*runc create failed: EOF/);
  });

  it('is not said to have failed without a known error', async (t) => {
    const { computer, deploy, fail } = await shop(t);
    fail('web', Infinity, NO_CONTAINER);
    assert.match(textOf(await deploy(), 'error'), /EOF"\. Nothing was released\.$/);
    assert.match(textOf(await computer.push('shop'), 'error'), /EOF"\. Nothing was released\.$/);
  });

  it('is tried again for a release command, unlike a command that has failed', async (t) => {
    const { cluster, deploy } = await shop(t, { Procfile: 'release: migrate' });
    const [node] = cluster.nodes.nodes;
    const countStarts = async (output: string): Promise<number> => {
      node.program = { output, code: 1 };
      await deploy();
      return node.commands.splice(0).filter((command) => command.startsWith('docker start')).length;
    };
    assert.equal(await countStarts('Error response from daemon: failed to create task for container: EOF'), 2);
    assert.equal(await countStarts('The migration has failed.'), 1);
  });
});

describe('A worker that keeps crashing', () => {
  const CELERY = { 'requirements.txt': 'celery', 'shop/celery.py': "from celery import Celery\napp = Celery('shop')" };

  it('is left out of the first release if the plan has guessed it', async (t) => {
    const { cluster, computer, deploy, fail } = await shop(t, CELERY);
    fail('worker', Infinity);
    assert.match(
      textOf(await deploy(), 'output'),
      /released without its worker.*"celery -A shop.* worker" was a guess/,
    );
    assert.deepEqual(cluster.record('shop').scale, { web: 3, worker: 0 });
    assert.equal(cluster.running('shop', 'worker'), undefined);
    await assert.rejects(computer.core.apps.scale('one', 'shop', { worker: 1 }, CONTEXT), /was a guess/);
  });

  it('is left out too if that plan is saved as deis.jsonc', async (t) => {
    const { cluster, computer, fail } = await shop(t, CELERY);
    fail('worker', Infinity);
    assert.equal(textOf(await computer.deploy('', answering('Deploy')), 'error'), '');
    assert.deepEqual(cluster.record('shop').scale, { web: 3, worker: 0 });
  });

  it('ends the deploy if the project declares it', async (t) => {
    const { deploy, fail } = await shop(t, { ...CELERY, Procfile: 'worker: celery -A shop.celery worker' });
    fail('worker', Infinity);
    assert.match(textOf(await deploy(), 'error'), /worker process exited with code 1\. Nothing was released/);
  });
});
