import { AGENT_PATH } from '../../protocol';
import { UPDATE_UNIT } from '../../protocol/upkeep';

/** The agent's unit wants it, so it needs no link of its own. */
export const UPDATE_TIMER = 'deis-update.timer';

const TIMER = `[Unit]
Description=Updates of a Deis node
StopWhenUnneeded=yes

[Timer]
OnActiveSec=1h
OnUnitInactiveSec=6h
RandomizedDelaySec=1h
`;

const service = (address: string): string => `[Unit]
Description=Updates of a Deis node
StartLimitIntervalSec=0

[Service]
Type=oneshot
ExecStart=/usr/bin/node --max-semi-space-size=1 --optimize-for-size ${AGENT_PATH} update ${address}
Nice=10
TimeoutStartSec=2h
# dpkg must not be cut off.
KillMode=process
`;

/** Cloud images have unattended-upgrades, which knows nothing of the other nodes. */
const APT_SETTINGS = `// ${UPDATE_UNIT} installs the updates, on one node at a time.
APT::Periodic::Enable "0";
APT::Periodic::Unattended-Upgrade "0";
`;

export const updateFiles = (address: string): { path: string; text: string }[] => [
  { path: `/etc/systemd/system/${UPDATE_TIMER}`, text: TIMER },
  { path: `/etc/systemd/system/${UPDATE_UNIT}`, text: service(address) },
  { path: '/etc/apt/apt.conf.d/99zz-deis', text: APT_SETTINGS },
];
