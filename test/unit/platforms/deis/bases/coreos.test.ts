import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as v from 'valibot';
import { parse } from 'yaml';
import type { UserDataInput } from '../../../../../src/platforms/deis/bases/shared/userDataInput';
import { renderCoreosUserData } from '../../../../../src/platforms/deis/bases/coreos/userData';
import { renderStaticMembers } from '../../../../../src/platforms/deis/bases/shared/staticMembers';
import { renderUnit, swapFile, swapUnitOptions } from '../../../../../src/platforms/deis/bases/shared/swapUnit';
import { code } from '../../../fakes/harness';
import { USER_DATA_INPUT } from './input';

const STATIC: UserDataInput = { ...USER_DATA_INPUT, installerUrl: 'http://deis.io/deisctl/install.sh' };

const INPUT = { ...STATIC, discoveryUrl: 'https://discovery.etcd.io/3e86b59982e49066c5d813af1c2e2579' };

const unit = v.object({
  name: v.string(),
  command: v.optional(v.string()),
  mask: v.optional(v.boolean()),
  content: v.optional(v.string(), ''),
  'drop-ins': v.optional(v.array(v.object({ name: v.string(), content: v.string() })), []),
});
const schema = v.object({
  coreos: v.object({
    etcd2: v.record(v.string(), v.string()),
    fleet: v.record(v.string(), v.union([v.string(), v.number()])),
    update: v.object({ 'reboot-strategy': v.string() }),
    units: v.array(unit),
  }),
  write_files: v.array(v.object({ path: v.string(), permissions: v.string(), owner: v.string(), content: v.string() })),
});
type Config = v.InferOutput<typeof schema>;

/** As coreos-cloudinit reads it: YAML 1.1, in which a bare `off` or `0644` would be something else. */
const read = (input: UserDataInput): Config => v.parse(schema, parse(renderCoreosUserData(input), { version: '1.1' }));
const unitNamed = (config: Config, name: string): v.InferOutput<typeof unit> => {
  const found = config.coreos.units.find((candidate) => candidate.name === name);
  assert.ok(found !== undefined, name);
  return found;
};
const textOf = (config: Config, name: string): string =>
  [unitNamed(config, name).content, ...unitNamed(config, name)['drop-ins'].map(({ content }) => content)].join('\n');

describe('CoreOS user data', () => {
  const text = renderCoreosUserData(INPUT);
  const config = read(INPUT);

  it('The cloud-config begins with #cloud-config', () => {
    assert.ok(text.startsWith('#cloud-config\n'));
  });

  it('etcd uses the discovery URL and listens on port 4001 too', () => {
    const { etcd2 } = config.coreos;

    assert.equal(etcd2['discovery'], INPUT.discoveryUrl);
    assert.match(etcd2['listen-client-urls'] ?? '', /:2379,http:\/\/0\.0\.0\.0:4001$/);
    assert.equal(etcd2['initial-advertise-peer-urls'], 'http://$private_ipv4:2380');
    assert.equal(config.coreos.fleet['public-ip'], '$private_ipv4');
  });

  it('With static members, etcd and fleet wait for the list of members', () => {
    const fixed = read(STATIC);

    assert.equal(fixed.coreos.etcd2['discovery'], undefined);
    for (const name of ['etcd2.service', 'fleet.service']) {
      assert.match(
        textOf(fixed, name),
        /ConditionPathExists=\/etc\/systemd\/system\/etcd2\.service\.d\/40-members\.conf/,
      );
      assert.equal(textOf(config, name), '');
    }
  });

  it('The host key and the swap come before all other units', () => {
    assert.deepEqual(
      config.coreos.units.slice(0, 2).map(({ name, command }) => [name, command]),
      [
        ['bootstrap-host-key.service', 'start'],
        ['swap-at-boot.service', 'start'],
      ],
    );
    assert.match(textOf(config, 'swap-at-boot.service'), /Before=docker\.service/);
  });

  it('The user data has no swap unit when the swap size is 0', () => {
    assert.doesNotMatch(renderCoreosUserData({ ...INPUT, swapSizeMb: 0 }), /swapon|mkswap/);
  });

  it('The host key of the user data is installed only until the node has its own', () => {
    assert.match(textOf(config, 'bootstrap-host-key.service'), /ConditionPathExists=!\/etc\/ssh\/deis-own-host-keys/);
    const file = config.write_files.find(({ path }) => path.endsWith('/ssh_host_ed25519_key'));
    assert.deepEqual([file?.permissions, file?.content], ['0600', INPUT.bootstrapHostKey.privateFile]);
  });

  it('The user data contains every file that the units of Deis need', () => {
    const files = new Map(config.write_files.map((file) => [file.path, file]));

    assert.equal(files.get('/etc/deis-release')?.content, 'DEIS_RELEASE=v1.13.4\n');
    assert.equal(files.get('/run/deis/bin/get_image')?.permissions, '0755');
    assert.ok(files.has('/run/deis/bin/preseed') && files.has('/etc/environment_proxy'));
    assert.match(textOf(config, 'docker.service'), /--insecure-registry 10\.0\.0\.0\/8/);
    assert.match(textOf(config, 'flanneld.service'), /"Network":"10\.244\.0\.0\/16"/);
    assert.match(textOf(config, 'install-deisctl.service'), /install\.sh \| sh -s 1\.13\.4/);
    assert.equal(config.coreos.update['reboot-strategy'], 'off');
    assert.equal(unitNamed(config, 'etcd.service').mask, true);
  });

  it('Docker does not listen on TCP, and a power-off does not remove a node from etcd', () => {
    assert.doesNotMatch(text, /docker-tcp|2375|graceful/);
  });

  it('Variables that cloud-init would replace are escaped in scripts', () => {
    const strange = renderCoreosUserData({
      ...STATIC,
      bootstrapHostKey: { ...INPUT.bootstrapHostKey, publicLine: 'a $private_ipv4 b' },
    });

    assert.match(strange, /a \\\\?\$private_ipv4 b/);
    assert.match(strange, /http:\/\/\$private_ipv4:2379/);
  });

  it('An installer URL or a release with shell syntax is refused', () => {
    for (const change of [
      { installerUrl: "http://x/'; reboot; '" },
      { installerUrl: 'http://x/$(id)' },
      { installerUrl: 'file:///etc/passwd' },
      { release: '1.13.4; id' },
    ]) {
      assert.throws(() => renderCoreosUserData({ ...INPUT, ...change }), code('invalidInput'));
    }
  });
});

describe('Swap unit', () => {
  const text = renderUnit(swapUnitOptions(4096));

  it('The swap unit is global, stays active and runs after the unit at boot', () => {
    assert.match(text, /\[Service\]\nType=oneshot\nRemainAfterExit=yes/);
    assert.match(text, /\[X-Fleet\]\nGlobal=true\n$/);
    assert.match(text, /After=swap-at-boot\.service/);
  });

  it('The swap file is created under a temporary name and only once', () => {
    const file = swapFile(4096);

    assert.match(text, new RegExp(`test -f ${file} \\|\\| fallocate -l 4096m ${file}\\.part`));
    assert.match(text, new RegExp(`mkswap ${file}\\.part && mv ${file}\\.part ${file}`));
    assert.match(text, new RegExp(`swapon ${file}`));
  });

  it('The swap unit has no characters that systemd, fleet or cloud-init expand, and no line too long for fleet', () => {
    for (const line of text.split('\n')) {
      assert.doesNotMatch(line, /[$%\\]/);
      assert.ok(line.length < 2048);
    }
  });
});

describe('Static members', () => {
  it('The list of members has the machine ID and the private address of each node', () => {
    const text = renderStaticMembers('deis-abcde', [
      { machineId: 'a'.repeat(32), privateAddress: '10.132.0.11' },
      { machineId: 'b'.repeat(32), privateAddress: '10.132.0.12' },
    ]);

    assert.match(text, /ETCD_NAME=%m/);
    assert.match(text, /ETCD_INITIAL_CLUSTER=a{32}=http:\/\/10\.132\.0\.11:2380,b{32}=http:\/\/10\.132\.0\.12:2380\n/);
    assert.match(text, /ETCD_INITIAL_CLUSTER_TOKEN=deis-abcde/);
  });
});
