import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { after, before, describe, it } from 'node:test';
import { clusterTag } from '../../../../src/core/model/cluster/cluster';
import { isRefused } from '../../../../src/core/model/errors';
import { POSTGRES_PROGRAMS } from '../../../../src/protocol/database/server';
import { appPortAt, appPortOf } from '../../../../src/providers/local/addresses';
import { checkBoot, explainNoLogin } from '../../../../src/providers/local/checkBoot';
import type { Container } from '../../../../src/providers/local/containers';
import { createDocker } from '../../../../src/providers/local/docker';
import { checkEngine } from '../../../../src/providers/local/engine';
import { run } from '../../../base/program';
import { eventually } from '../../rig/eventually';
import { userData } from '../../rig/login';
import { bareNodes, cloud, containers, dialer, docker, faults, image, onNode } from '../../rig/nodes';

const tag = clusterTag('local');
const { signal } = new AbortController();

/** It restarts Docker and removes the image, so it runs before the files that share a cluster. Each test goes on where the last ended. */
describe('Nodes on this computer', () => {
  let [first, second, third] = [] as unknown as [Container, Container, Container];
  /** Another program of the user, on the first port that a cluster would take. */
  const other = createServer();

  async function visit(): Promise<string> {
    const request = get({
      host: '127.0.0.1',
      port: appPortAt(first.address),
      headers: { host: 'app.localhost' },
      agent: false,
    });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    assert.equal(response.statusCode, 200);
    return (await text(response)).trim();
  }
  const visitors = async (): Promise<string[]> =>
    [...new Set(await Promise.all(Array.from({ length: 12 }, visit)))].sort();
  const reaches = async (from: Container, to: Container): Promise<boolean> =>
    (await onNode(from, 'sh', '-c', 'busybox nc -w 3 "$0" 22 < /dev/null || true', to.address)).startsWith('SSH');
  const statuses = async (): Promise<string[]> => (await cloud.listMachinesByTag(tag)).map(({ status }) => status);

  before(async () => {
    await once(other.listen(appPortOf(0), '127.0.0.1'), 'listening');
    [first, second, third] = (await bareNodes('local', 3)) as [Container, Container, Container];
    // In place of the router: a web server that tells the node's name.
    const unit = '[Service]\nExecStart=busybox httpd -f -h /srv\n[Install]\nWantedBy=multi-user.target';
    const serve = 'hostname > /srv/index.html; echo "$0" > /etc/systemd/system/web.service; systemctl enable --now web';
    await Promise.all([first, second, third].map((node) => onNode(node, 'sudo', 'sh', '-c', serve, unit)));
  });
  after(async () => {
    other.close();
    await containers.destroy(tag);
  });

  it('are machines of their own, in which core runs containers', async () => {
    const ids = await Promise.all([first, second, third].map((node) => onNode(node, 'cat', '/etc/machine-id')));
    assert.equal(new Set(ids).size, 3);
    assert.equal(await onNode(first, 'systemctl', 'is-system-running', '--wait'), 'running');
    assert.equal(await onNode(first, 'docker', 'run', '--rm', 'busybox', 'echo', 'hello'), 'hello');
  });

  it("have the database's programs, and start none of Debian's own servers", async () => {
    const script = `systemctl is-enabled etcd patroni postgresql; pg_lsclusters -h
      patronictl version > /dev/null && restic version > /dev/null && ls ${POSTGRES_PROGRAMS}/postgres`;
    assert.equal(
      await onNode(first, 'sh', '-c', script),
      `disabled\ndisabled\ndisabled\n${POSTGRES_PROGRAMS}/postgres`,
    );
  });

  it("leave the computer's kernel settings alone", async () => {
    const script =
      'for file in vm/swappiness net/ipv4/ip_forward; do test -w /proc/sys/$file && echo yes || echo no; done';
    assert.equal(await onNode(first, 'sudo', 'sh', '-c', script), 'no\nyes');
  });

  it("offer no password login, and leave the computer's watchdog, consoles and address ranges alone", async () => {
    const script = `sshd -T | grep ^passwordauth; systemctl show --value --property=RebootWatchdogUSec
      systemctl is-enabled systemd-logind autovt@tty6; find /dev -name 'tty[0-9]*' -o -name 'watchdog*'
      ip route show dev docker0 | cut -d ' ' -f 1`;
    assert.equal(
      await onNode(first, 'sudo', 'sh', '-c', script),
      'passwordauthentication no\n0\nmasked\nmasked\n10.213.128.0/20',
    );
  });

  it('are told from nodes that do not boot when only their ports are out of reach', async () => {
    await checkBoot(docker, first, signal);
    const elsewhere = { ...dialer, probe: () => Promise.resolve(false) };
    assert.match(await explainNoLogin(docker, elsewhere, first, signal), /Dev Container[^]*Reached target/);
  });

  it('take ports that are free, on 127.0.0.1 only', async () => {
    assert.notEqual(appPortAt(first.address), appPortOf(0));
    const ports = (await docker(['ps', `--filter=label=deis.cluster=${tag}`, '--format={{.Ports}}'])).flatMap((line) =>
      line.split(', '),
    );
    assert.deepEqual(
      ports.map((port) => port.split(':')[0]),
      Array(7).fill('127.0.0.1'),
    );
  });

  it('are not created twice when the request is repeated', async () => {
    const again = await containers.create({ tag, names: ['node-2', 'node-3'], userData: userData() });
    assert.deepEqual(again, [second, third]);
  });

  it('lose each other in a split, also through a reboot, and still serve this computer', async () => {
    const split = await faults.add({ kind: 'network-split', groups: [[first.id, second.id], [third.id]] });
    assert.deepEqual(await faults.list(), [split]);
    await Promise.all([first, third].map(({ id }) => cloud.actOnMachine(id, 'power_cycle')));
    await eventually(async () => assert.deepEqual(await visitors(), ['node-1', 'node-2', 'node-3']));
    assert.deepEqual(await Promise.all([reaches(first, second), reaches(first, third), reaches(third, second)]), [
      true,
      false,
      false,
    ]);
    await faults.remove(split.id);
    assert.deepEqual(await faults.list(), []);
    assert.deepEqual(await Promise.all([reaches(first, third), reaches(third, second)]), [true, true]);
  });

  it('keep the address of the apps when two are killed, and the dead are silent', async () => {
    await Promise.all([first, second].map(({ id }) => cloud.actOnMachine(id, 'power_off')));
    assert.deepEqual(await visitors(), ['node-3']);
    assert.deepEqual(await statuses(), ['off', 'off', 'active']);
    assert.deepEqual(
      [await dialer.probe(first.address, signal), await dialer.probe(third.address, signal)],
      [false, true],
    );
    await assert.rejects(dialer.connect(first.address, 22, signal), (error) => !isRefused(error));
    await cloud.actOnMachine(second.id, 'power_on');
    await eventually(async () => assert.deepEqual(await visitors(), ['node-2', 'node-3']));
  });

  it('come back with Docker at the same address, unless they were off', async () => {
    await run('engine', 'stop');
    try {
      await assert.rejects(checkEngine(docker), /Docker is not running\. Start/);
      await assert.rejects(cloud.listMachinesByTag(tag), { code: 'cloudUnavailable' });
    } finally {
      await run('engine', 'start');
    }
    await eventually(async () => assert.deepEqual(await visitors(), ['node-2', 'node-3']));
    assert.deepEqual(await statuses(), ['off', 'active', 'active']);
    assert.equal(await onNode(third, 'hostname'), 'node-3');
  });

  it('show their log and stop restarting when they cannot boot', async () => {
    await docker(['cp', '-', `${third.container}:/opt/deis`], { files: { boot: 'echo No cgroups. >&2; exit 1' } });
    await onNode(third, 'sudo', 'systemd-run', '--on-active=1', '--timer-property=AccuracySec=1', 'reboot');
    await eventually(async () => assert.match((await docker(['logs', third.container])).join(), /No cgroups/), 60_000);
    await eventually(() => assert.rejects(checkBoot(docker, third, signal), /stopped while booting[^]*No cgroups/));
    assert.deepEqual(await statuses(), ['off', 'active', 'off']);
  });

  it('are refused on the engine of another machine', async () => {
    const remote = createDocker({ ...process.env, DOCKER_HOST: 'tcp://203.0.113.9:2375' });
    await assert.rejects(checkEngine(remote), /another machine \(tcp:\/\/203\.0\.113\.9:2375\)/);
  });

  it('are deleted with their disks, and a destroy removes only what has the label of the cluster', async () => {
    const everything = async (): Promise<string[]> =>
      (
        await Promise.all(
          [
            ['ps', '--all', '--format={{.Names}}'],
            ['volume', 'ls', '--quiet'],
            ['network', 'ls', '--format={{.Name}}'],
          ].map((args) => docker(args)),
        )
      ).flat();
    const lookalike = 'deis-cluster-local-node-9';
    await docker(['create', `--name=${lookalike}`, `--label=deis.cluster=${tag}2`, image.name]);
    await faults.add({ kind: 'network-split', groups: [[second.id], [third.id]] });
    const all = await everything();
    await cloud.deleteMachine(first.id);
    await cloud.deleteMachine(first.id);
    assert.equal(await cloud.getMachine(first.id), undefined);
    assert.equal((await everything()).length, all.length - 2);

    await containers.destroy(tag);
    assert.deepEqual((await everything()).sort(), ['bridge', lookalike, 'host', 'none']);
    await image.removeUnused();
    assert.equal(await image.isBuilt(), true);
    await docker(['rm', lookalike]);
    await image.removeUnused();
    assert.equal(await image.isBuilt(), false);
  });
});
