import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { after, before, beforeEach, describe, it } from 'node:test';
import { correctDeisctl } from '../../../src/platforms/deis/bases/deisctl/correctDeisctl';
import { UNIT_FILES } from '../../../src/platforms/deis/model/sources';
import { Stage } from './stage';

const isMissing = ['bash', 'etcd', 'etcdctl'].find((program) => spawnSync(program, ['--version']).error !== undefined);
const LINUX_ONLY = { skip: process.platform !== 'linux' && 'needs the script and sed of Linux' };

describe('our deisctl, with real bash and a real etcd', { skip: isMissing && `${isMissing} is not installed` }, () => {
  let stage: Stage;
  before(async () => (stage = await Stage.open()));
  after(() => stage.close());
  beforeEach(() => stage.setFleet({}));

  it('deisctl loads all unit files or none', async () => {
    const router = stage.setFile('deis-router.service', 'something else');
    const refused = await stage.deisctl('refresh-units');
    assert.equal(refused.exitCode, 1);
    assert.match(refused.stderr, /^Error: \S+deis-router.service is not the file of Deis v1.13.4: its SHA-256 is /);
    assert.equal(
      readdirSync(stage.folder).some((name) => name.startsWith('units')),
      false,
    );

    stage.setFile('deis-router.service', router);
    const { exitCode, stderr } = await stage.deisctl('refresh-units');
    assert.deepEqual([exitCode, stderr], [0, '']);
    assert.deepEqual(readdirSync(path.join(stage.folder, 'units')), UNIT_FILES.map(({ name }) => name).sort());
  });

  it('deisctl stores settings in the form that Deis reads, and shows no private key', async () => {
    const set = await stage.deisctl('config', 'platform', 'set', 'domain=deis.example.com');
    assert.deepEqual(set, { exitCode: 0, stdout: 'deis.example.com\n', stderr: '' });
    assert.equal(await stage.key('/deis/platform/domain'), 'deis.example.com');
    assert.equal((await stage.deisctl('config', 'platform', 'get', 'domain')).stdout, 'deis.example.com\n');

    const key = '-----BEGIN RSA PRIVATE KEY-----\nc2VjcmV0\n';
    writeFileSync(path.join(stage.folder, 'key'), key);
    const stored = await stage.deisctl('config', 'platform', 'set', 'sshPrivateKey=~/key');
    assert.equal(stored.exitCode, 0, stored.stderr);
    assert.equal(await stage.key('/deis/platform/sshPrivateKey'), Buffer.from(key).toString('base64'));
    await stage.deisctl('config', 'router', 'set', 'sslKey=$HOME/key');
    assert.equal(await stage.key('/deis/router/sslKey'), key);
    const shown = [stored, await stage.deisctl('config', 'platform', 'get', 'sshPrivateKey')];
    assert.ok(shown.every(({ stdout, stderr }) => !/c2Vj|LS0t/.test(stdout + stderr)));

    await stage.deisctl('config', 'logs', 'set', 'drain=syslog://a.example.com?x=y');
    assert.equal(await stage.key('/deis/logs/drain'), 'syslog://a.example.com?x=y');
    assert.equal((await stage.deisctl('config', 'logs', 'rm', 'drain')).stdout, 'drain\n');
    assert.equal(await stage.key('/deis/logs/drain'), undefined);
  });

  it('deisctl status and deisctl journal reach a unit on another node without a question', async () => {
    await stage.deisctl('install', 'platform');

    for (const verb of ['status', 'journal']) {
      const { exitCode, stdout, stderr } = await stage.deisctl(verb, 'controller');
      assert.deepEqual([exitCode, stdout, stderr], [0, '● deis-controller.service\n', '']);
    }
  });

  it('deisctl status and deisctl journal end by themselves in a terminal', LINUX_ONLY, async () => {
    await stage.deisctl('install', 'platform');

    for (const verb of ['status', 'journal']) {
      const { exitCode, stdout } = await stage.typeInTerminal(`deisctl ${verb} controller`);
      assert.deepEqual([exitCode, stdout], [0, '● deis-controller.service\r\n']);
    }
  });

  it('The deisctl of an older node is corrected, and a correct one is not written', LINUX_ONLY, async () => {
    const node = { exec: ([program = '', ...args]: readonly string[]) => stage.run(program, ...args) };
    const current = readFileSync(stage.script, 'utf8');
    writeFileSync(stage.script, current.replace(/^ {2}\(cd \/ .*/m, '  (cd / && timeout 60 fleetctl "$@")'));
    assert.notEqual(readFileSync(stage.script, 'utf8'), current);

    await correctDeisctl(node, stage.script);

    assert.equal(readFileSync(stage.script, 'utf8'), current);
    const { ino, mode } = statSync(stage.script);
    assert.equal(mode & 0o777, 0o755);
    await correctDeisctl(node, stage.script);
    assert.equal(statSync(stage.script).ino, ino);
  });

  it('deisctl names the setting that is missing or wrong', async () => {
    for (const [args, words] of [
      [['get', 'nosuch'], /Key not found/],
      [['set', 'domain='], /'domain' does not match the pattern 'key=var'/],
      [['set', 'sshPrivateKey=/nosuch'], /can't read the file \/nosuch/],
    ] as const) {
      const { exitCode, stderr } = await stage.deisctl('config', 'platform', ...args);
      assert.equal(exitCode, 1);
      assert.match(stderr, words);
    }
  });

  it('deisctl installs, starts, stops and uninstalls the platform, and leaves units of operators alone', async () => {
    const installed = await stage.deisctl('install', 'platform', '--router-mesh-size=2');
    assert.deepEqual([installed.exitCode, installed.stderr], [0, '']);
    assert.equal(stage.fleet.units.length, 14);
    assert.equal(stage.fleet.calls.filter((call) => call.startsWith('load')).length, 1);

    await stage.deisctl('install', 'store-admin');
    await stage.deisctl('start', 'store-admin');
    const started = await stage.deisctl('start', 'platform');
    assert.deepEqual([started.exitCode, started.stderr], [0, '']);
    assert.match(started.stdout, /^deis-router@2.service: active\/running$/m);
    assert.match(started.stdout, /^Done\.$/m);
    assert.ok(stage.fleet.units.every(({ desired }) => desired === 'launched'));
    // What runs is not stopped by another install.
    await stage.deisctl('install', 'platform');
    assert.equal(stage.desired('deis-controller.service'), 'launched');
    assert.equal(stage.desired('deis-router@3.service'), 'loaded');

    const stopped = await stage.deisctl('stop', 'platform');
    assert.deepEqual([stopped.exitCode, stopped.stderr], [0, '']);
    assert.equal(stage.desired('deis-controller.service'), 'loaded');
    assert.equal(stage.desired('deis-store-admin.service'), 'launched');
    const removed = await stage.deisctl('uninstall', 'platform');
    assert.deepEqual([removed.exitCode, removed.stderr], [0, '']);
    assert.deepEqual(
      stage.fleet.units.map(({ name }) => name),
      ['deis-store-admin.service'],
    );
  });
});
