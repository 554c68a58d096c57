import { parseFacts } from '../../../../src/providers/servers/facts';
import type { Probed } from '../../../../src/providers/servers/rules';

export const NOW = 1_800_000_000_000;

export type Said = Readonly<Record<string, string | readonly string[]>>;

/** A fit server `webN` as its probe describes it, with other facts. */
export function probed(number: number, changes: Said = {}): Probed {
  const said: Said = {
    uid: '0',
    time: String(NOW / 1000),
    system: 'debian 13',
    title: 'Debian 13',
    architecture: 'amd64',
    systemd: 'yes',
    identity: `machine-${number}`,
    memory: '457',
    available: '300',
    disk: '7000',
    address: [`203.0.113.${number} eth0 1500`, `10.0.0.${number} eth1 1500`],
    gateway: 'eth0',
    port: ['tcp 22 sshd', 'tcp 8080 java', 'udp 80 other'],
    ...changes,
  };
  const lines = Object.entries(said).flatMap(([kind, texts]) => [texts].flat().map((text) => `deis:${kind} ${text}`));
  return {
    login: {
      name: `web${number}`,
      host: `203.0.113.${number}`,
      port: 22,
      user: 'ada',
      keyFiles: [],
      acceptedKey: 'ssh-ed25519 AAAAmine',
      identitiesOnly: false,
      hostKeys: [],
      jumps: [],
    },
    facts: parseFacts(['Welcome, says .bashrc', ...lines].join('\n'), NOW, NOW + 2_000),
  };
}
