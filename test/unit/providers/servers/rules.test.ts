import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Obstacle } from '../../../../src/core/model/obstacles';
import { SERVER_SOFTWARE } from '../../../../src/platforms/swarm/setup/serverSoftware';
import { checkServer, checkTogether } from '../../../../src/providers/servers/rules';
import { NOW, probed, type Said } from './probed';

const textsOf = (found: readonly Obstacle[]): string[] =>
  found.map(({ message, isWarning }) => `${isWarning ? 'Warning' : 'Problem'}: ${message}`);
const check = (said: Said, isLeaving = false): string[] =>
  textsOf(checkServer(probed(1, said), SERVER_SOFTWARE, isLeaving));

const STAYS_ON = /^Warning: web1 has firewall rules\. They stay on/;

const CASES: readonly (readonly [Said, RegExp])[] = [
  [{ system: 'debian 12', title: 'Debian 12' }, /^Problem: web1 runs Debian 12\. Install Debian 13/],
  [{ architecture: 'riscv64' }, /^Problem: .*riscv64\. Use a server with amd64 or arm64/],
  [{ systemd: [] }, /^Problem: .*does not run systemd/],
  [{ audit: 'The following packages' }, /^Problem: .*dpkg --configure -a/],
  [{ uid: '1000' }, /^Problem: ada does not have passwordless sudo on web1\. Log in as root, or add "ada ALL/],
  [{ sshd: 'allowtcpforwarding no' }, /^Problem: sshd on web1 forbids forwarding/],
  [{ restricted: ['AAother', 'AAmine'] }, /^Problem: Your key is not allowed to forward ports on web1/],
  [{ memory: '230' }, /^Problem: web1 has 230 MB of memory/],
  [{ available: '90' }, /^Problem: web1 has 90 MB of free memory/],
  [{ disk: '900' }, /^Problem: web1 has 900 MB of free disk/],
  [{ time: String(NOW / 1000 - 600) }, /^Problem: The clock of web1 is 600 s behind/],
  [{ time: String(NOW / 1000 + 62) }, /^Problem: The clock of web1 is 60 s ahead of/],
  [{ port: 'tcp 443 nginx' }, /^Problem: Port 443 of web1 is in use by nginx\. Stop and disable it/],
  [{ stopped: 'apache2' }, /^Problem: apache2 on web1 is stopped but still enabled.*systemctl disable apache2/],
  [{ manager: 'firewalld' }, /^Problem: web1 runs firewalld.*Leave it on/],
  [{ nft: 'tcp dport { 80, 443, 5432 } drop' }, /^Warning: .*A rule blocks ports 80 and 443,/],
  [{ port: 'tcp 5000' }, /^Problem: Port 5000 of web1 is in use by a program/],
  [{ port: 'udp 7946 serf' }, /^Problem: UDP port 7946/],
  [{ port: 'tcp 2222 sshd' }, /^Warning: Port 2222 .* does not accept git push/],
  [{ dockerd: '/usr/bin/dockerd', package: 'docker-ce' }, /^Problem: .*other than Debian's docker\.io/],
  [{ package: 'docker.io', active: 'docker.service' }, /^Problem: web1 already runs docker\.service/],
  [{ order: '/etc/late.conf' }, /^Problem: \/etc\/late\.conf on web1 starts HAProxy after Docker/],
  [{ data: '/var/lib/docker' }, /^Problem: .*Docker data in \/var\/lib\/docker/],
  [{ daemon: '"data-root"' }, /^Problem: .*daemon\.json on web1 sets "data-root"/],
  [{ dockerd: '/usr/sbin/dockerd', package: 'docker.io', active: 'docker.socket' }, /^Warning: .*but unused/],
  [{ manager: 'ufw' }, STAYS_ON],
  [{ nft: 'type filter hook input priority filter; policy drop;' }, STAYS_ON],
  [{ nft: 'counter packets 3 bytes 180 drop' }, STAYS_ON],
  [{ iptables: '-A INPUT -j REJECT --reject-with icmp-host-prohibited' }, STAYS_ON],
  [{ nft: 'tcp dport 22 ip saddr @addr-set-sshd reject' }, /^Warning: web1 has firewall rules/],
  [{ cluster: 'old-abcde', port: 'tcp 80 haproxy' }, /^Problem: .*cluster old-abcde.*"sudo deis-server undo"/],
];

describe('The checks of a server', () => {
  it('pass one of 512 MB with services of its own, and an empty table of nftables', () => {
    assert.deepEqual(check({ nft: 'type filter hook input priority filter; policy accept;' }), []);
  });

  it('name each problem once, with what to do', () => {
    for (const [said, expected] of CASES) {
      const [first = '', ...others] = check(said);
      assert.match(first, expected);
      assert.deepEqual(others, []);
    }
  });

  it('list all problems at once', () => {
    assert.equal(check({ system: 'ubuntu 24.04', uid: '1000', disk: '1', port: 'tcp 80', manager: 'ufw' }).length, 5);
  });

  it("take the cluster's own parts for no problem on the server that is being replaced", () => {
    assert.deepEqual(check({ cluster: 'own', port: 'tcp 80 haproxy', active: 'docker.service' }, true), []);
  });

  it('refuse one machine under two names, and another architecture than that of the members', () => {
    const found = textsOf(
      checkTogether([probed(2, { identity: 'machine-1' }), probed(3, { architecture: 'arm64' })], [probed(1)]),
    );
    assert.match(found.join('\n'), /web1 and web2 are the same machine.*\n.*amd64: web1, web2; arm64: web3/);
  });
});
