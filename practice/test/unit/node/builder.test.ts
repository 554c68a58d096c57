import assert from 'node:assert/strict';
import { afterEach, describe, it } from 'node:test';
import { cluster, disposeClusters, until } from './fakes';

/** As Deis' own unit waits for its port. */
const UNIT = `[Service]
EnvironmentFile=/etc/environment
TimeoutStartSec=30m
ExecStartPre=/bin/sh -c "docker history deis/builder:v1.13.4 >/dev/null 2>&1 || docker pull deis/builder:v1.13.4"
ExecStartPre=/bin/sh -c "docker inspect git >/dev/null 2>&1 && docker rm -f git || true"
ExecStart=/bin/sh -c "docker run --name git --rm --privileged --cpu-shares 800 -p 2223:2223 deis/builder:v1.13.4"
ExecStartPost=/bin/sh -c "until ncat $COREOS_PRIVATE_IPV4 2223 --exec '/usr/bin/echo hello' >/dev/null 2>&1; do sleep 1; done"
ExecStop=-/usr/bin/docker stop git
Restart=on-failure
RestartSec=5
`;

describe('the builder', () => {
  afterEach(disposeClusters);

  it('The builder stays in start-post while it is broken, and runs after a restart when it is repaired', async () => {
    const { simulation, hosts } = await cluster(1);
    const [host] = hosts;
    let isBroken = true;
    Object.assign(simulation, { isBuilderBroken: () => isBroken });
    await host.run('etcdctl set /deis/controller/host 10.132.0.1; etcdctl set /deis/registry/host 10.132.0.1');
    host.systemd.load('git.service', UNIT, { isRuntime: true });
    void host.systemd.start('git.service');

    await until(host, 'git.service', 'start-post');
    await simulation.timeline.sleep(120_000);
    assert.equal(host.systemd.status('git.service').sub, 'start-post');
    assert.match((await host.run('journalctl -u git -o cat')).stdout, /failed to build deis\/slugbuilder/);
    isBroken = false;
    await host.run('systemctl restart --no-block git');
    await until(host, 'git.service', 'running');
  });
});
