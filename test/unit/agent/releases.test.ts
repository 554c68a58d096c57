import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseProcfile } from '../../../src/agent/deploy/procfile';
import { changeConfig, describeBuild, withCommands, withRelease } from '../../../src/agent/apps/releases/releases';
import { serviceSpec } from '../../../src/agent/apps/containers/serviceSpec';
import type { AppRecord } from '../../../src/agent/cluster/appRecord';
import type { Build } from '../../../src/agent/cluster/releaseRecord';
import type { Image } from '../../../src/agent/docker/images';
import { lastExposedPort, withoutSyntaxDownload } from '../../../src/agent/deploy/dockerfile';
import { wantedTags } from '../../../src/agent/deploy/imageStore';
import { LIMITS } from '../../../src/protocol/rules';
import { environment } from '../../../src/agent/apps/containers/serviceSpec';

const NEW: AppRecord = { kind: 'app', name: 'shop', releases: [], configNames: [], scale: {}, restarts: {} };

function built(config: Partial<Image['Config']>, procfile?: string, exposedPort?: number) {
  const Config = {
    Env: [],
    Cmd: ['node'],
    Entrypoint: [],
    ExposedPorts: [],
    Volumes: [],
    StopSignal: 'SIGTERM',
    ...config,
  };
  return describeBuild({ Id: 'sha256:abc', Size: 1, Config }, { procfile: parseProcfile(procfile), exposedPort });
}

const deployed = (app: AppRecord, tag: string, procfile?: string): AppRecord =>
  withRelease(app, tag, 'Deploy', { config: {}, build: { ...built({}, procfile).build, tag } });

it("The commands in an app's settings add to its Procfile, and may use those of the image", () => {
  const Config = {
    Env: [],
    Cmd: ['serve'],
    Entrypoint: ['env', 'A=b c'],
    ExposedPorts: [],
    Volumes: [],
    StopSignal: '',
  };
  const commands = ['jobs: $ENTRYPOINT work a:b', 'copy: $CMD', 'release: old'];
  const source = { procfile: parseProcfile('release: new') };
  const { procfile = [] } = withCommands(source, { Id: '', Size: 1, Config }, { settings: { commands } });
  assert.deepEqual(Object.fromEntries(procfile), { jobs: "env 'A=b c' work a:b", copy: 'serve', release: 'new' });
});

describe("An image's port", () => {
  const ExposedPorts = ['8080/tcp', '53/udp', '22/tcp', '443/tcp'];

  it("is its PORT, else its Dockerfile's last EXPOSE, else the lowest", () => {
    assert.equal(built({ ExposedPorts, Env: ['PORT=3000'] }, undefined, 8_080).build.port, 3_000);
    assert.equal(
      built({ ExposedPorts }, undefined, lastExposedPort('EXPOSE 443\n expose 8080/tcp 9\n')).build.port,
      8_080,
    );
    assert.equal(built({ ExposedPorts }, undefined, 1_234).build.port, 443);
  });

  it('is 80 with a warning if it names none', () => {
    const { build, warnings } = built({});
    assert.equal(build.port, 80);
    assert.match(warnings.join('\n'), /does not set a port/);
    assert.deepEqual(built({ ExposedPorts }).warnings, []);
  });
});

describe('Process types', () => {
  it('start as three web processes, and keep their numbers later', () => {
    const first = deployed(NEW, 'a', 'web: serve\nworker: work\nrelease: migrate');
    assert.deepEqual(first.scale, { web: 3, worker: 0 });
    assert.deepEqual(deployed({ ...first, scale: { web: 0, worker: 2 } }, 'b', 'web: x\nclock: y').scale, {
      web: 0,
      clock: 0,
    });
  });

  it('have their numbers again after a release without them', () => {
    const old = { ...NEW, scale: { web: 5, worker: 2 } };
    const without = deployed(deployed(old, 'a', 'web: serve'), 'b', 'web: serve');
    assert.deepEqual(without.scale, { web: 5 });

    const again = deployed(without, 'c', 'web: serve\nworker: work');
    assert.deepEqual(again.scale, old.scale);

    const stopped = deployed({ ...again, scale: { web: 5, worker: 0 } }, 'd', 'web: serve');
    assert.deepEqual(deployed(stopped, 'e', 'web: serve\nworker: work').scale, { web: 5, worker: 0 });
  });

  it("run below Docker's init, unless the image has one that must be process 1", () => {
    const target = { name: 'shop_web', app: 'shop', type: 'web', count: 1, version: 1, generation: '' };
    const hasInit = (Entrypoint: string[], procfile?: string): boolean =>
      serviceSpec({ ...target, choices: {} }, {}, built({ Entrypoint }, procfile).build).TaskTemplate.ContainerSpec
        .Init;
    assert.deepEqual([hasInit(['node']), hasInit(['/init']), hasInit(['/init'], 'web: serve')], [true, false, true]);
  });

  it('have no web beside workers, unless the image names a port', () => {
    assert.deepEqual(deployed(NEW, 'a', 'bot: run').scale, { bot: 1 });
    assert.deepEqual(built({ ExposedPorts: ['80/tcp'] }, 'bot: run').build.commands, { web: null, bot: 'run' });
  });

  it('are read from a Procfile written on Windows', () => {
    const procfile = parseProcfile('# types\r\n\r\nweb:  serve --at :80 \r\n');
    assert.deepEqual([...(procfile ?? [])], [['web', 'serve --at :80']]);
  });

  it('are refused with the line that is wrong', () => {
    assert.throws(() => parseProcfile('web: a\nweb: b'), /line 2: web is defined twice/);
    assert.throws(() => parseProcfile('node server.js'), /line 1: Write TYPE: COMMAND/);
    assert.throws(() => parseProcfile('my type: a'), /line 1: "my type" is not a process type/);
    assert.throws(() => built({ Cmd: [] }, 'release: a'), /has no command/);
  });
});

describe('Releases', () => {
  it('keep the last three images, however many releases share one', () => {
    const app = ['a', 'b', 'c', 'd', 'd', 'd'].reduce((record, tag) => deployed(record, tag), NEW);
    assert.deepEqual(
      app.releases.map(({ version, tag }) => `${version}${tag ?? ''}`),
      ['6d', '5d', '4d', '3c', '2b', '1'],
    );
    const deploying = { ...app, change: { id: '', node: '', job: 'deploy', tag: 'e' } };
    assert.deepEqual(wantedTags({ apps: [deploying], domains: [] }), { kept: ['e', 'd', 'c', 'b'], current: ['d'] });
  });

  it('are made only by a config that differs, and name no value', () => {
    assert.equal(changeConfig({ A: '1' }, { A: '1', B: null }), undefined);
    assert.deepEqual(changeConfig({ A: '1', B: '2' }, { A: null, C: '' }), {
      config: { B: '2', C: '' },
      summary: 'Set C; Remove A',
    });
    assert.throws(() => changeConfig({ A: 'é'.repeat(LIMITS.configBytes / 2) }, { B: '' }), /the limit is 200000/);
  });
});

describe("A Dockerfile's syntax line", () => {
  it('goes without moving an instruction or ending the other directives', () => {
    assert.equal(
      withoutSyntaxDownload('# syntax=docker/dockerfile:1\r\n# escape=`\r\nFROM a'),
      '# escape=`\r\n#\nFROM a',
    );
  });

  for (const text of [
    '# syntax=docker/dockerfile:1.12\nFROM a',
    '# syntax=docker/dockerfile:1-labs\n',
    'FROM a\n# syntax=docker/dockerfile:1',
  ])
    it(`stays in ${JSON.stringify(text)}`, () => assert.equal(withoutSyntaxDownload(text), text));
});

it("Python's output is unbuffered in a new release, unless the image or a value says otherwise", () => {
  const valueIn = (build: Build, config = {}) =>
    environment(config, build).filter((entry) => entry.startsWith('PYTHON'));
  const { build } = built({});
  assert.deepEqual(valueIn(build), ['PYTHONUNBUFFERED=1']);
  assert.deepEqual(valueIn(build, { PYTHONUNBUFFERED: '' }), ['PYTHONUNBUFFERED=']);
  assert.deepEqual(valueIn(built({ Env: ['PYTHONUNBUFFERED='] }).build), []);
  assert.deepEqual(valueIn({ tag: 'ofVersion05', port: 80, stopSignal: '', commands: {} }), []);
});
