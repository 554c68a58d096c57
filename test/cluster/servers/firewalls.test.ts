import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import path from 'node:path';
import { describe, it } from 'node:test';
import { SERVER_SOFTWARE } from '../../../src/platforms/swarm/setup/serverSoftware';
import { renderTool } from '../../../src/providers/servers/tool';
import { run } from '../../base/program';
import { stage } from '../rig/stage';
import lab from './firewallLab.sh';

const nft = (table: string, chain: string, rules: string, more = ''): string => `nft -f - <<'END'
table ${table} {
  ${more}
  chain ${chain} { type filter hook input priority 0; ${rules}; }
}
END`;
const BASICS = 'ct state vmap { established : accept, invalid : drop }; ip saddr 10.0.0.4 drop; tcp dport 22 accept';
const UFW = 'ufw deny from 10.0.0.4; ufw limit 22/tcp';
const iptables = (tool: string): string =>
  `${tool} -N BAN; ${tool} -A BAN -j DROP; ${tool} -A INPUT -s 10.0.0.4 -j BAN
  ${tool} -A INPUT -p tcp --dport 22 -j ACCEPT; ${tool} -A INPUT -j REJECT --reject-with icmp-host-prohibited`;

/** Each allows SSH only, and bans host 4. */
const FIREWALLS = {
  ufw: `${UFW}; ufw --force enable`,
  'ufw that closes a card and all outgoing traffic': `${UFW}; ufw deny in on eth1; ufw default deny outgoing; ufw --force enable`,
  'nftables with a policy': nft('inet filter', 'input', `policy drop; ${BASICS}; log prefix "drop: "`),
  'nftables with a last rule': nft('inet mine', 'in', `${BASICS}; counter reject with icmp type host-prohibited`),
  'nftables with a chain for each card': nft(
    'inet mine',
    'in',
    'iifname vmap { lo : accept, eth1 : jump world }',
    `chain world { ${BASICS}; ct state new drop; }`,
  ),
  'nftables in the table of iptables': nft('ip filter', 'input', `policy drop; ${BASICS}`),
  'nftables in the chain of iptables': nft('ip filter', 'INPUT', `policy drop; ${BASICS}`),
  'nftables beside iptables': `${iptables('iptables')}\n${nft('inet filter', 'input', 'tcp dport != 22 drop')}`,
  'legacy iptables': iptables('iptables-legacy'),
};

/** Host 4 is the office. */
const NOT_PUBLIC = {
  'ufw allows only the office': 'ufw allow from 10.0.0.4 to any port 80,443 proto tcp; ufw --force enable',
  'nftables allows only the office, in a chain for a set of ports': nft(
    'inet filter',
    'input',
    'policy drop; tcp dport @web jump office',
    'set web { type inet_service; elements = { 80, 443 }; }\nchain office { ip saddr 10.0.0.4 accept; }',
  ),
  'the server joined with a plan that opened no port': `rm /var/lib/deis-server/opens-ports
    iptables -A INPUT -s 10.0.0.4 -p tcp ! --dport 2000:6000 -m multiport ! --dports 22 -j ACCEPT; iptables -P INPUT DROP`,
};

/** Gives the connections that get through, and any rule that a second load or the removal leaves changed. */
async function tryFirewall(setUp: string): Promise<string> {
  const script = `{ ${setUp}\n} > /dev/null; user_rules > /before
    protect; user_rules > /once; protect; user_rules | diff /once - || true
    find_open; unprotect; user_rules | diff /before - || true`;
  const alone = ['--mount', '--net', '--pid', '--fork', '--kill-child', 'bash', '-euc', lab, 'bash'];
  const folder = mkdtempSync(path.join(stage.folder, 'firewall-'));
  return (await run('unshare', ...alone, folder, stage.firewallLayers, renderTool(SERVER_SOFTWARE), script)).trim();
}

// Host 2 is a node and host 3 a visitor. A program of the user has port 2222.
describe("The user's firewall", { concurrency: 3 }, () => {
  for (const [name, setUp] of Object.entries(FIREWALLS)) {
    it(`lets in the cluster's traffic and nothing else: ${name}`, async () => {
      assert.equal(await tryFirewall(setUp), '2:22 2:80 2:2377 3:22 3:80');
    });
  }
  for (const [name, setUp] of Object.entries(NOT_PUBLIC)) {
    it(`keeps visitors out if ${name}`, async () => {
      assert.equal(await tryFirewall(setUp), '2:80 2:2377 4:80');
    });
  }
});
