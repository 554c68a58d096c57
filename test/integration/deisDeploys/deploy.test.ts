import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { DeployContext } from '../../../src/core/ports/apps';
import type { Deployed } from '../../../src/core/deploy/deployOperations';
import { ClusterError } from '../../../src/core/model/errors';
import type { ClusterSpec } from '../../../src/core/model/cluster/cluster';
import { onMessage } from '../../onMessage';
import { PRACTICE_SPEC } from '../../samples';
import { SUITE_LIMIT } from '../../suiteLimit';
import { context } from '../core/window';
import { DEBIAN, openReadyCluster, type ReadyCluster } from '../readyCluster';

interface TestContext extends DeployContext {
  readonly reports: readonly string[];
  output: string;
}

/** Collects the output of docker and git. */
function deployContext(controller = new AbortController()): TestContext {
  const made = {
    ...context(controller),
    output: '',
    write(text: string): void {
      made.output += text;
    },
  };
  return made;
}

describe('a deploy to CoreOS nodes of the practice cloud', SUITE_LIMIT, () => deploysTo(PRACTICE_SPEC));
describe('a deploy to Debian 13 nodes of the practice cloud', SUITE_LIMIT, () => deploysTo(DEBIAN));

function deploysTo(spec: ClusterSpec): void {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-app-'));
  let ready: ReadyCluster;
  before(async () => {
    ready = await openReadyCluster(spec);
    await controllerStarts();
  });
  after(async () => {
    await ready.computer.dispose();
    rmSync(folder, { recursive: true });
  });

  /** The simulated minutes that a deploy waits for it pass in seconds, in which a busy computer may not have started it. */
  async function controllerStarts(): Promise<void> {
    for (;;) {
      try {
        await appNames();
        return;
      } catch (error) {
        if (!ClusterError.is(error, 'controllerUnavailable')) throw error;
      }
    }
  }

  /** Repository, tag and id of each image, by node. */
  async function images(): Promise<Map<string, string[]>> {
    const found = new Map<string, string[]>();
    for (const { name } of ready.operator.snapshots()[0]?.nodes ?? []) {
      const node = await ready.operator.nodes.connect(ready.id, name);
      const { stdout } = await node.exec(['docker', 'images', '-a']);
      node.dispose();
      // The base image is complete and makes the next build faster.
      const rows = stdout.split('\n').filter((row) => !/^(?:REPOSITORY|busybox|$)/.test(row));
      found.set(name, rows.map((row) => row.split(/ {2,}/, 3).join(' ')).sort());
    }
    return found;
  }

  const appNames = async (): Promise<readonly string[]> =>
    (await ready.operator.apps.list(ready.id, context().signal)).map(({ id }) => id);

  it('The sample app is built on a node, released and answers, and the next deploy leaves one image of it there', async () => {
    const { operator, id } = ready;
    const source = { kind: 'docker', folder: 'media/sample' } as const;
    const first = deployContext();
    const deployed = await operator.deploys.deploy(id, 'sample', source, first);
    assert.deepEqual([deployed.isAnswering, deployed.release], [true, 2]);
    assert.match(first.output, /EXPOSE 8080[^]*Successfully (?:built|tagged)/);
    const second = deployContext();
    assert.equal((await operator.deploys.deploy(id, 'sample', source, second)).release, 3);
    const buildNode = / to (deis-\d)/.exec(second.reports.join('\n'))?.[1] ?? '';
    const built = (await images()).get(buildNode)?.filter((image) => image.includes('/sample git-'));
    assert.equal(built?.length, 1, built?.join('\n'));
  });

  it('An image is released by its name, and one that no registry has is refused before an app is created', async () => {
    const { operator, id } = ready;
    const deploy = (app: string, image: string): Promise<Deployed> =>
      operator.deploys.deploy(id, app, { kind: 'image', image }, deployContext());
    assert.equal((await deploy('web', 'deis/example-go')).isAnswering, true);
    await assert.rejects(deploy('typo', 'busybux:1'), /Can't find busybux:1/);
    assert.ok(!(await appNames()).includes('typo'));
  });

  async function onNode(name: string, ...command: string[]): Promise<string> {
    const node = await ready.operator.nodes.connect(ready.id, name);
    const { stdout, stderr } = await node.exec(command, { timeoutMs: Infinity }).finally(() => node.dispose());
    return stdout + stderr;
  }

  it('The port that is given takes the place of those in the Dockerfile', async () => {
    writeFileSync(path.join(folder, 'Dockerfile'), 'FROM busybox:1.31.1\nEXPOSE 22 \\\n 9229\nCMD ["httpd"]');
    const deploying = deployContext();
    const source = { kind: 'docker', folder, port: 3000 } as const;
    assert.equal((await ready.operator.deploys.deploy(ready.id, 'ported', source, deploying)).isAnswering, true);
    const node = / to (deis-\d)/.exec(deploying.reports.join('\n'))?.[1] ?? '';
    const id =
      (await images())
        .get(node)
        ?.find((image) => image.includes('/ported git-'))
        ?.split(' ')[2] ?? '';
    assert.deepEqual([...new Set((await onNode(node, 'docker', 'inspect', id)).match(/\d+\/tcp/g))], ['3000/tcp']);
  });

  it("The nodes' Docker can't pull an OCI image", async () => {
    assert.match(await onNode('deis-1', 'docker', 'pull', 'node:22-alpine'), /missing signature key/);
  });

  const deployOci = (): Promise<Deployed> =>
    ready.operator.deploys.deploy(ready.id, 'oci', { kind: 'image', image: 'nginx:1.27-alpine' }, deployContext());
  function deployToday(name: string): Promise<Deployed> {
    copyFileSync(`test/base/dockerfiles/${name}.Dockerfile`, path.join(folder, 'Dockerfile'));
    for (const file of ['package.json', 'go.mod', 'main.go']) writeFileSync(path.join(folder, file), '{}');
    return ready.operator.deploys.deploy(ready.id, 'today', { kind: 'docker', folder }, deployContext());
  }

  it('A failed build names the line of the Dockerfile and leaves neither an image nor an app', async () => {
    const { operator, id } = ready;
    writeFileSync(path.join(folder, 'Dockerfile'), 'FROM busybox:1.31.1\n\nCOPY . /app\nRUN exit 3\n');
    const before = await images();
    await assert.rejects(
      operator.deploys.deploy(id, 'broken', { kind: 'docker', folder }, deployContext()),
      (error) => {
        assert.ok(ClusterError.is(error, 'buildFailed'));
        assert.match(error.message, /line 4 of the Dockerfile \("RUN exit 3"\): exit code 3/);
        return true;
      },
    );
    assert.deepEqual(await images(), before);
    assert.ok(!(await appNames()).includes('broken'));
  });

  for (const moment of ['(?:Step|STEP) 2', 'Pushing tag|The push refers', 'Releasing']) {
    it(`A deploy that is cancelled at "${moment}" leaves neither an image nor an app`, async () => {
      const { operator, id } = ready;
      writeFileSync(path.join(folder, 'Dockerfile'), 'FROM busybox:1.31.1\nCOPY . /cancelled\nEXPOSE 80\n');
      const before = await images();
      const controller = new AbortController();
      const stopAt = (text: string): void => {
        if (new RegExp(moment).test(text)) controller.abort();
      };
      const deploying = { signal: controller.signal, write: stopAt, report: onMessage(stopAt) };
      await assert.rejects(operator.deploys.deploy(id, 'stopped', { kind: 'docker', folder }, deploying), {
        name: 'AbortError',
      });
      assert.deepEqual(await images(), before);
      assert.ok(!(await appNames()).includes('stopped'));
    });
  }

  if (spec === DEBIAN) {
    it("Today's Dockerfiles and an OCI image are deployed", async () => {
      for (const name of ['docker-init-node', 'go-multistage', 'heredoc-nginx']) {
        assert.equal((await deployToday(name)).isAnswering, true, name);
      }
      assert.equal((await deployOci()).isAnswering, true);
    });

    it('The pull limit is reported before the controller is asked', async () => {
      const { operator, id } = ready;
      const fault = await operator.faults.start('practice-today', { kind: 'pull-limit' });
      const deploying = operator.deploys.deploy(id, 'limited', { kind: 'image', image: 'node:22' }, deployContext());
      await assert.rejects(deploying, { code: 'downloadFailed', message: /^Can't pull node:22: the pull limit/ });
      await operator.faults.end('practice-today', fault.id);
      assert.ok(!(await appNames()).includes('limited'));
    });

    // The rest does not depend on what the nodes run.
    return;
  }

  it("Today's Dockerfiles and OCI images are refused with every line and the way that works", async () => {
    await assert.rejects(deployToday('docker-init-node'), {
      code: 'buildFailed',
      line: 3,
      needsDebian: true,
      message:
        /^Line 3 of the Dockerfile: ARG before FROM\. Line 4: node:22\.11\.0-alpine is published in the OCI format only\. Line 7: RUN --mount\. .* Debian 13/,
    });
    await assert.rejects(deployOci(), /nginx:1\.27-alpine is published in the OCI format only\. .* Debian 13/);
    for (const file of ['go.mod', 'main.go']) rmSync(path.join(folder, file));
    rmSync(path.join(folder, 'Dockerfile'));
  });

  it('A folder without a Dockerfile is pushed with git, and a push that can not be built names the line', async () => {
    const { operator, id } = ready;
    const source = { kind: 'git', folder, withChanges: true } as const;
    writeFileSync(path.join(folder, 'package.json'), '{}');
    assert.equal((await operator.deploys.deploy(id, 'pushed', source, deployContext())).isAnswering, true);
    writeFileSync(path.join(folder, 'Dockerfile'), '# An app\nFROM busybox:1.31.1\nRUN exit 3\n');
    await assert.rejects(operator.deploys.deploy(id, 'pushed', source, deployContext()), {
      code: 'buildFailed',
      line: 3,
    });
  });

  const processesOf = async (app: string): Promise<string[]> =>
    (await ready.operator.apps.readDetails(ready.id, app, context().signal)).processes.map(
      ({ type, state }) => `${type} ${state}`,
    );

  it('An app keeps its processes when it is deployed in another way', async () => {
    const { operator, id } = ready;
    const processes = (): Promise<string[]> => processesOf('both');
    rmSync(path.join(folder, 'Dockerfile'), { force: true });
    writeFileSync(path.join(folder, 'package.json'), '{}');
    const pushed = { kind: 'git', folder, withChanges: true } as const;
    await operator.deploys.deploy(id, 'both', pushed, deployContext());
    await operator.apps.scale(id, 'both', { web: 2 }, context());

    const image = { kind: 'image', image: 'deis/example-go' } as const;
    assert.equal((await operator.deploys.deploy(id, 'both', image, deployContext())).isAnswering, true);
    assert.deepEqual(await processes(), ['cmd up', 'cmd up']);

    assert.equal((await operator.deploys.deploy(id, 'both', pushed, deployContext())).isAnswering, true);
    assert.deepEqual(await processes(), ['web up', 'web up']);

    await operator.apps.rollBack(id, 'both', 3, context());
    assert.deepEqual(await processes(), ['cmd up', 'cmd up']);
  });

  it('An app keeps its processes when its next release fails or is cancelled too late', async () => {
    const { operator, id } = ready;
    rmSync(path.join(folder, 'Dockerfile'), { force: true });
    writeFileSync(path.join(folder, 'package.json'), '{}');
    const pushed = { kind: 'git', folder, withChanges: true } as const;
    await operator.deploys.deploy(id, 'kept', pushed, deployContext());
    await operator.apps.scale(id, 'kept', { web: 2 }, context());
    const image = { kind: 'image', image: 'busybox:1.31.1' } as const;

    const fault = await operator.faults.start('practice', { kind: 'pull-limit' });
    await assert.rejects(operator.deploys.deploy(id, 'kept', image, deployContext()), /pull limit.* runs v2 again\.$/);
    assert.deepEqual(await processesOf('kept'), ['web up', 'web up']);
    await operator.faults.end('practice', fault.id);

    await operator.deploys.deploy(id, 'kept', { kind: 'image', image: 'deis/example-go' }, deployContext());
    const controller = new AbortController();
    const stopAtLaunch = (text: string): void => {
      if (text.includes('Launching')) controller.abort();
    };
    const stopping = { ...deployContext(controller), write: stopAtLaunch };
    await assert.rejects(operator.deploys.deploy(id, 'kept', pushed, stopping), /Too late to cancel/);
    assert.deepEqual(await processesOf('kept'), ['web up', 'web up']);
  });
}
