import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { ClusterError } from '../../../../src/core/model/errors';
import { addressesOf, appPortOf, BLOCKS, publishedPorts } from '../../../../src/providers/local/addresses';
import { Containers } from '../../../../src/providers/local/containers';
import { createDocker, withUsualFolders, type Docker } from '../../../../src/providers/local/docker';
import { checkEngine, describeNeeds, kernelWarnings, memoryProblem } from '../../../../src/providers/local/engine';
import { NodeImage } from '../../../../src/providers/local/image';
import { createMachines } from '../../../../src/providers/local/machines';
import { createSplits } from '../../../../src/providers/local/splits';

/** A `docker` that is this shell script, or none. The computer's own is never run. */
function dockerThatRuns(test: TestContext, script?: string): Docker {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-docker-'));
  test.after(() => rmSync(folder, { recursive: true }));
  if (script !== undefined) writeFileSync(path.join(folder, 'docker'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return createDocker({ PATH: folder, DOCKER_DEFAULT_PLATFORM: 'linux/amd64' });
}

function engineWith({
  client = 'Docker version 28.2.2',
  host = 'unix:///var/run/docker.sock',
  server = 'Engine:',
  ...info
}: Record<string, unknown>): Docker {
  const usual = { id: 'a', version: '28.2.2', system: 'linux', memory: 2 ** 33, security: ['name=cgroupns'] };
  const answers: Record<string, unknown> = {
    '--version': client,
    context: host,
    version: server,
    info: JSON.stringify({ ...usual, ...info }),
  };
  return ([command = '']) => Promise.resolve([String(answers[command])]);
}

const containersOf = (docker: Docker): Containers => new Containers(docker, new NodeImage(docker, {}));
const withShell = { skip: process.platform === 'win32' && 'needs a POSIX system' };

describe('The Docker of this computer', () => {
  it('says that it is not installed', async (test) => {
    await assert.rejects(checkEngine(dockerThatRuns(test)), {
      code: 'cloudUnavailable',
      message: /was not found.*Install/,
    });
  });

  it('says that the user may not use it', withShell, async (test) => {
    const docker = dockerThatRuns(
      test,
      'echo "permission denied while trying to connect to the Docker daemon socket" >&2; exit 1',
    );
    await assert.rejects(checkEngine(docker), /usermod -aG docker/);
  });

  it('is explained by what it prints on stdout, as in WSL', withShell, async (test) => {
    const saying = (text: string) => checkEngine(dockerThatRuns(test, `echo "${text}"; exit 1`));
    await assert.rejects(
      saying("The command 'docker' could not be found in this WSL 2 distro."),
      /Start Docker Desktop/,
    );
    await assert.rejects(saying('Other words'), /failed: Other words/);
  });

  it(
    'builds for its own processor with its own builder, whatever DOCKER_DEFAULT_PLATFORM says',
    withShell,
    async (test) => {
      const script =
        'case $1 in context) echo colima;; version) echo arm64;; build) echo "$BUILDX_BUILDER ${DOCKER_DEFAULT_PLATFORM-unset} $*";; esac';
      let built = '';
      await new NodeImage(dockerThatRuns(test, script), {}).build({ onLine: (line) => (built = line) });
      assert.match(built, /^colima unset .*--platform=linux\/arm64/);
    },
  );

  it('is also looked for in its usual folders, after the PATH', () => {
    assert.match(
      withUsualFolders({ PATH: '/bin', HOME: '/ann' }, 'darwin')['PATH'] ?? '',
      /^\/bin:\/ann\/\.docker\/bin:/,
    );
    assert.match(withUsualFolders({ Path: 'D:' }, 'win32')['Path'] ?? '', /^D:;C:.*Docker/);
    const forUser = withUsualFolders({ Path: 'D:', LOCALAPPDATA: 'E:' }, 'win32')['Path'] ?? '';
    assert.equal(forUser.split(';').at(-1), String.raw`E:\Programs\DockerDesktop\resources\bin`);
  });

  it('warns of too few inotify instances, and of cgroup v1 in WSL', async () => {
    const engine = await checkEngine(engineWith({ kernel: '5.15-microsoft-standard-WSL2', cgroups: '2' }));
    assert.deepEqual(kernelWarnings(engine, 5, 128), []);
    assert.match(kernelWarnings(engine, 10, 128).join(), /fs\.inotify\.max_user_instances/);
    assert.match(kernelWarnings({ ...engine, cgroups: '1' }, 5).join(), /wsl --update/);
  });

  it('is given up when it hangs, and can be cancelled', withShell, async (test) => {
    const docker = dockerThatRuns(test, 'echo started; exec /bin/sleep 600');
    await assert.rejects(docker(['ps'], { timeoutMs: 50 }), /did not answer.*Restart Docker/);
    const stop = new AbortController();
    await assert.rejects(docker(['ps'], { signal: stop.signal, onLine: () => stop.abort() }), { name: 'AbortError' });
  });

  for (const [facts, problem] of [
    [{ host: 'ssh://ann:secret@example.com' }, /another machine \(ssh:\/\/example\.com\)/],
    [{ host: 'tcp://localhost.example.com:2376' }, /another machine/],
    [{ host: 'npipe:////server/pipe/docker_engine' }, /another machine/],
    [{ client: 'podman version 5.4.2' }, /is Podman/],
    [{ server: ' Podman Engine:', version: '5.4.2' }, /is Podman/],
    [{ system: 'windows' }, /Switch to Linux containers/],
    [{ version: '19.03.15' }, /19\.03\.15 is too old/],
    [{ security: ['name=rootless'] }, /rootless/],
    [{ memory: 'much' }, /unexpected output/],
  ] as const) {
    it(`is refused with ${JSON.stringify(facts)}`, () => assert.rejects(checkEngine(engineWith(facts)), problem));
  }

  it("is accepted at Docker Desktop's sockets and on the loopback", async () => {
    for (const host of [
      'npipe:////./pipe/dockerDesktopLinuxEngine',
      'unix:///Users/ann/.docker/run/docker.sock',
      'tcp://127.0.0.1:2375',
    ]) {
      assert.equal((await checkEngine(engineWith({ host }))).memoryMb, 8192);
    }
  });

  it('must have the memory that the plan names', async () => {
    const engine = await checkEngine(engineWith({ memory: 900 * 2 ** 20 }));
    assert.match(memoryProblem(engine, 5) ?? '', /900 MB, but 5 nodes need 1 GB/);
    assert.equal(memoryProblem(engine, 3), undefined);
    assert.match(describeNeeds(5).join(' '), /privileged containers.* 1 GB of memory and \d\.\d GB of disk/);
  });
});

describe('Nodes as containers', () => {
  it('never share a port, whatever their cluster', () => {
    const blocks = Array.from({ length: BLOCKS }, (_, block) => block);
    const ports = blocks.flatMap((block) => [
      appPortOf(block),
      ...addressesOf(block).flatMap((node) => [...publishedPorts(node).values()]),
    ]);
    assert.equal(new Set(ports).size, BLOCKS * 81);
    assert.ok(Math.max(...ports) < 32_768);
    for (const address of ['127.0.0.1', '10.213.0.1', '10.213.100.10', '10.2130.0.10'])
      assert.equal(publishedPorts(address).size, 0);
  });

  it('start when their create was cut off, and are off if they cannot', async () => {
    const row = (id: number): string => {
      const facts = JSON.stringify({ id, name: `node-${id}`, address: `10.213.0.1${id}`, createdAt: '' });
      return JSON.stringify({ container: `c${id}`, state: 'created', tag: 'tag', facts });
    };
    const docker: Docker = ([command, container]) => {
      if (command === 'ps') return Promise.resolve([row(1), row(2)]);
      return container === 'c1'
        ? Promise.resolve(['c1'])
        : Promise.reject(
            new ClusterError('docker start failed: port is allocated', {
              code: 'cloudRefused',
              output: 'port is allocated',
            }),
          );
    };
    const machines = createMachines(containersOf(docker));
    assert.deepEqual(
      (await machines.listMachinesByTag('tag')).map(({ status }) => status),
      ['active', 'off'],
    );
    await assert.rejects(machines.actOnMachine(2, 'power_on'), /port is allocated/);
  });

  it('refuse an empty tag, and failures other than a lasting split of one cluster', async () => {
    const docker: Docker = ([command]) =>
      command === 'ps' ? Promise.resolve([]) : assert.fail(`docker ${String(command)} was run`);
    await assert.rejects(containersOf(docker).destroy(''), TypeError);
    const faults = createSplits(docker, containersOf(docker));
    await assert.rejects(faults.add({ kind: 'node-hangs', dropletId: 1 }), /only the network can be split/);
    await assert.rejects(faults.add({ kind: 'network-split', groups: [[1], [2]], forMs: 1 }), /lasts until you end it/);
    await assert.rejects(faults.add({ kind: 'network-split', groups: [[1], [2]] }), /nodes of one cluster/);
  });
});
