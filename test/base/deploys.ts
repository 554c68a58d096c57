import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { before, it } from 'node:test';
import { folderReader } from '../../src/adapters/folder/folderReader';
import { allowLowPorts, DOCKER_WRAPPER } from '../../src/platforms/deis/bases/debian/lowPorts';
import { buildImage } from '../../src/platforms/deis/deploy/buildImage';
import { folderRecipe, imageRecipe, type Recipe } from '../../src/platforms/deis/deploy/chooseBuilder';
import { runCommand } from '../../src/core/ssh/command';
import { withNode } from '../../src/core/ssh/nodes';
import { APPS, BASE_IMAGES, type App } from './apps';
import type { Cluster } from './cluster';
import { PLATFORM_REGISTRY, publish, REGISTRIES_CONF, startRegistries } from './registry';
import { stage } from './stage';

const REGISTRY = `${PLATFORM_REGISTRY}:5000`;
const BUILDER = 'deis-1';
const RUNNER = 'deis-2';

const dockerfileOf = (name: string): string => readFileSync(`test/base/dockerfiles/${name}.Dockerfile`, 'utf8');

/**
 * systemd-nspawn gives a machine its own control groups read-only. A droplet can write them, and has no memory controller.
 * The cpuset groups are not the machine's own.
 */
const OPEN_GROUPS = `cd /sys/fs/cgroup; ! mountpoint -q memory || umount memory; ! mountpoint -q cpuset || umount cpuset
  for group in $(findmnt -rn -t cgroup -o TARGET); do mount -o remount,bind,rw $group; done
  systemctl daemon-reexec; systemctl restart docker`;

/** Docker 17.03 leaves the kernel's rule for low ports as it is. Debian's Docker lifts it, unless an option sets it. The last option counts. */
const AS_OLD_DOCKER = `mv /usr/bin/docker /usr/bin/docker.real; cat > /usr/bin/docker <<'END'; chmod 755 /usr/bin/docker
#!/bin/sh
[ "$1" != run ] || { shift; set -- run --sysctl net.ipv4.ip_unprivileged_port_start=1024 "$@"; }
exec /usr/bin/docker.real "$@"
END`;

interface Watching {
  readonly signal?: AbortSignal;
  readonly write?: (text: string) => void;
}

/** The tests of Deploy App, on the running cluster. */
export function deployTests(cluster: () => Cluster): void {
  const on = async (name: string, command: readonly string[], stdin = ''): Promise<string> =>
    (await withNode(cluster().run, name, (node) => runCommand(node, command, { stdin }))).trim();
  const asRoot = (script: string): Promise<string> => on(BUILDER, ['sudo', 'sh', '-c', script]);

  before(async () => {
    await Promise.all([BUILDER, RUNNER].map((name) => on(name, ['sudo', 'sh', '-ec', OPEN_GROUPS])));
    await on(RUNNER, ['sudo', 'sh', '-ec', AS_OLD_DOCKER]);
    await startRegistries();
    await Promise.all(Object.entries(BASE_IMAGES).map(([name, image]) => publish(name, image)));
    const folder = '/etc/containers/registries.conf.d';
    await on(BUILDER, ['sudo', 'sh', '-c', `mkdir -p ${folder} && cat > ${folder}/test.conf`], REGISTRIES_CONF);
    await on(BUILDER, ['etcdctl', 'set', '/deis/registry/host', PLATFORM_REGISTRY]);
  });

  function recipeOf(dockerfile: string, { files = {}, port }: Partial<App> = {}): Promise<Recipe> {
    const folder = mkdtempSync(path.join(stage.folder, 'app-'));
    for (const [name, text] of Object.entries({ ...files, Dockerfile: dockerfile })) {
      mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
      writeFileSync(path.join(folder, name), text, { mode: name.startsWith('bin/') ? 0o755 : 0o644 });
      utimesSync(path.join(folder, name), 1, 1);
    }
    const { run } = cluster();
    return folderRecipe(run, { dockerfile, port, pack: () => folderReader.pack(folder, run.signal) });
  }

  /** Resolves with the name of the image in the platform's registry. */
  async function build({ builder }: Recipe, { signal = cluster().run.signal, write }: Watching = {}): Promise<string> {
    let image = '';
    let output = '';
    const context = {
      signal,
      report: () => undefined,
      write(text: string): void {
        output += text;
        write?.(output);
      },
    };
    const wanted = { app: 'shop', nodeName: BUILDER, registry: REGISTRY, builder };
    await buildImage({ ...cluster().run, signal }, wanted, context, ({ name }) => {
      image = `${REGISTRY}/${name}`;
      return Promise.resolve();
    }).catch((error: unknown) => {
      // The report of a failed test shows it.
      throw Object.assign(error as Error, { output });
    });
    return image;
  }

  let started = 0;
  /** On another node, as the units of the Deis controller do it. */
  const start = (image: string, option: string): Promise<string> =>
    on(RUNNER, [
      'sudo',
      'systemd-run',
      '--quiet',
      '--collect',
      '--pipe',
      '/bin/sh',
      '-c',
      `docker run --name shop_v2.cmd.${++started} ${option} -P ${image}`,
    ]);

  /** Starts the image, and asks at its one port. */
  async function pageOf(image: string): Promise<string> {
    const container = await start(image, '-d');
    const published = (await on(RUNNER, ['docker', 'port', container])).match(/(?<=0\.0\.0\.0:)\d+/g) ?? [];
    assert.equal(published.length, 1);
    const retry = ['--retry', '30', '--retry-delay', '1', '--retry-all-errors'];
    return await on(RUNNER, ['curl', '-fsS', ...retry, `http://127.0.0.1:${published[0]}/`]);
  }

  const leftovers = (): Promise<string> =>
    asRoot(`buildah containers -q; ls /var/tmp | grep build; ls /var/lib/deis-build | grep -v buildah-cache
      grep -e deis-build -e containers/storage/overlay/ /proc/mounts; pgrep -a 'buildah|crun|sleep'; true`);

  it('A failure of apt is reported with its cause, and the next deploy installs buildah', async () => {
    const recipe = await recipeOf('FROM node:22-alpine AS only\n');
    // Without the pauses between the attempts.
    await asRoot('mv /var/cache/apt/archives /var/cache/apt/away; ln -s /bin/true /usr/local/sbin/sleep');
    await assert.rejects(build(recipe), {
      code: 'downloadFailed',
      message: /^apt could not install buildah on deis-1: "E: /,
    });
    await asRoot(
      'rm -rf /var/cache/apt/archives /usr/local/sbin/sleep; mv /var/cache/apt/away /var/cache/apt/archives',
    );
    await build(recipe);
    assert.match(await asRoot('buildah --version'), /^buildah version 1\.39\./);
  });

  for (const [name, app] of Object.entries(APPS)) {
    it(`The Dockerfile ${name} is built unchanged, and its container answers`, async () => {
      assert.equal(await pageOf(await build(await recipeOf(dockerfileOf(name), app))), app.page);
    });
  }

  it('A node from an earlier version lets user 1000 listen on port 80 after the next deploy', async () => {
    const image = await build(await recipeOf(dockerfileOf('rails-new'), APPS['rails-new']));
    await on(RUNNER, ['sudo', 'rm', DOCKER_WRAPPER.path]);
    await assert.rejects(start(image, '--rm'), /bind: Permission denied/);
    await allowLowPorts(cluster().run);
    assert.equal(await pageOf(image), 'rails of 1000');
  });

  it("BuildKit's syntax is built, also with a BOM and CRLF, and no changed step comes from the cache", async () => {
    const pageWith = async (code: string, comment: string): Promise<string[]> => {
      const files = {
        '.dockerignore': 'Dockerfile\n',
        '.containerignore': '*\n',
        start: '#!/bin/sh\nexec httpd -f -p 8080 -h /www\n',
        'package.json': '{}',
        'packages/a/package.json': '{}',
        'packages/a/src/index.js': `${code}\n`,
        'packages/[b c]/package.json': '{}',
      };
      const text = `\uFEFF${dockerfileOf('buildkit').replace('# first', comment).replaceAll('\n', '\r\n')}`;
      return (await pageOf(await build(await recipeOf(text, { files })))).split('\n');
    };
    assert.deepEqual(await pageWith('old', '# first'), [
      `8 ${await asRoot('dpkg --print-architecture')}`,
      '# first',
      'EXPOSE 1',
      'uv',
      'old',
      'all/.dockerignore',
      'excluded/src/index.js',
      'parents/packages/[b c]/package.json',
      'parents/packages/a/package.json',
      'pivot/a/src/index.js',
    ]);
    assert.equal((await pageWith('old', '# second'))[1], '# second');
  });

  it('A step that mounts files runs again when they have changed, and else comes from the cache', async () => {
    const text =
      'FROM node:22-alpine\nRUN --mount=source=lock,target=/lock cat /lock\nRUN --mount=target=/src cat /src/code\n';
    const printed: unknown[] = [];
    for (const [index, code] of ['old', 'new'].entries()) {
      const write = (output: string): void => void (printed[index] = output.match(/^(?:locked|old|new)$/gm));
      await build(await recipeOf(text, { files: { lock: 'locked\n', code: `${code}\n` } }), { write });
    }
    assert.deepEqual(printed, [['locked', 'old'], ['new']]);
  });

  it('An OCI image is fetched by its short name, and keeps only the port that is given', async () => {
    assert.equal(await pageOf(await build(imageRecipe('ann/web:2', 8080))), 'by name');
  });

  // Left alone, buildah would wait four minutes for the pull limit.
  it('A refused pull is reported at once with its cause', { timeout: 120_000 }, async () => {
    for (const [image, code, message] of [
      ['ann/web:3', 'notFound', /^Can't find ann\/web:3: its registry has no such name or tag/],
      ['private/web:1', 'notFound', /it is private/],
      ['limited/web:1', 'downloadFailed', /the pull limit of its registry is reached/],
      ['ann/mainframe:1', 'notFound', /not published for linux\/amd64/],
      ['203.0.113.1:1/web:1', 'downloadFailed', /connection refused/],
    ] as const) {
      await assert.rejects(build(imageRecipe(image, undefined)), { code, message });
    }
    const recipe = await recipeOf('FROM node:22-alpine\n\nCOPY --from=private/web:1 /a /a\n');
    await assert.rejects(build(recipe), { code: 'buildFailed', line: 3, message: /it is private/ });
  });

  it('A failed step is reported with its line, past other stages and here-documents', async () => {
    const text =
      'ARG V=22\nFROM node:$V-alpine AS a\nRUN <<END\ntrue\nEND\nFROM a\nCOPY none* /\nRUN echo why >&2; \\\n exit 3\n';
    const expected = { code: 'buildFailed', line: 8, message: /exit code 3/, output: /^why$/m };
    await assert.rejects(build(await recipeOf(text)), expected);
    assert.equal(await leftovers(), '');
  });

  it('A build gives way to etcd and Ceph, and a cancel leaves nothing of it', async () => {
    const stop = new AbortController();
    let seen: Promise<string> | undefined;
    const write = (output: string): void => {
      if (!/^started$/m.test(output)) return;
      const look = `pid=$(pgrep -f '^sleep 600$'); ps -o ni= $pid; ionice -p $pid; cat /proc/$pid/oom_score_adj
        group=$(sed -n 's/^[0-9]*:cpu\\(,cpuacct\\)\\?://p' /proc/$pid/cgroup); echo "$group"`;
      seen ??= asRoot(look).finally(() => stop.abort());
    };
    const recipe = await recipeOf('FROM node:22-alpine\nRUN --mount=target=/src,rw sleep 600 & echo started; wait\n');
    await assert.rejects(build(recipe, { signal: stop.signal, write }), { name: 'AbortError' });
    assert.match((await seen) ?? '', /^19\nidle\n1000\n.*\/deis-build-\w+-\d\.scope$/);
    assert.equal(await leftovers(), '');
  });
}
