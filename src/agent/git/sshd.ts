/**
 * git push and the terminal's commands come in through a second sshd, which has nothing to do with the node's own. It runs without root, so it can log in its
 * own user only, and it runs one command whatever the client asks for.
 */
import { totalmem } from 'node:os';
import { SESSION_LIMITS } from '../../core/defaults/terminal';
import { MB } from '../../core/model/measures';
import { AGENT_PATH, GIT_UNIT, GIT_USER, PORTS } from '../../protocol';
import { RUN_FOLDER } from '../system/files';
import sessionScript from './session.sh';

/** Open to the git user. It serves pushes and the terminal's commands, and nothing else. */
export const GIT_SOCKET = `${RUN_FOLDER}/git.sock`;
/** In memory, so that a full disk can't keep a removed key. The agent writes them again at each boot. */
export const HOST_KEY_FILE = `${RUN_FOLDER}/git-host-key`;
export const KEYS_FILE = `${RUN_FOLDER}/git-keys`;
/** Has the fingerprint of the key that has logged in. */
export const KEY_VARIABLE = 'DEIS_GIT_KEY';

export const TERMINAL_LIMITS = {
  /** On one node. Each takes about 50 MB, and they share half of the node's memory with the pushes. */
  sessions: Math.max(3, Math.min(10, Math.floor(totalmem() / (200 * MB)))),
  ...SESSION_LIMITS,
} as const;

/** sshd closes a session that is silent for this long. That is after every command has ended, because `run --raw` can't send signs of life. */
export const SILENT_MINUTES = TERMINAL_LIMITS.minutes + 5;

const CONFIG_FILE = '/etc/deis/git/sshd_config';
const SESSION_FILE = '/etc/deis/git/session.sh';

const CONFIG = `Port ${PORTS.git}
AddressFamily inet
HostKey ${HOST_KEY_FILE}
PidFile none
AllowUsers ${GIT_USER}
AuthenticationMethods publickey
AuthorizedKeysFile ${KEYS_FILE}
PasswordAuthentication no
KbdInteractiveAuthentication no
UsePAM no
# An ssh-agent offers all its keys.
MaxAuthTries 30
LoginGraceTime 60
# Many users may share an address, as behind the port of a local cluster. One wrong key would lock them all out.
PerSourcePenalties no
# Scanners hold logins open. By default, ten of them make pushes fail at random.
MaxStartups 50:30:100
PerSourceMaxStartups 32

ForceCommand exec /bin/sh ${SESSION_FILE} ${AGENT_PATH} ${TERMINAL_LIMITS.sessions}
DisableForwarding yes
# For console and pg:psql.
PermitTTY yes
PermitTunnel no
PermitUserRC no
PermitUserEnvironment ${KEY_VARIABLE}

ClientAliveInterval 15
ClientAliveCountMax 4
ChannelTimeout session*=${SILENT_MINUTES}m
UnusedConnectionTimeout 1m
`;

const UNIT = `[Unit]
Description=SSH server for git push
# The agent writes the file, and starts the server.
ConditionPathExists=${HOST_KEY_FILE}
# An update of OpenSSH restarts the node's own sshd. An old listener may not work with the new programs.
PartOf=ssh.service
After=ssh.service
StartLimitIntervalSec=0

[Service]
# If the node's own sshd is moved to this port, it must get it. Otherwise the owner would be locked out.
ExecCondition=+/bin/sh -c '! { /usr/sbin/sshd -G; systemctl cat ssh.socket; } 2> /dev/null | grep -qxE "(listenaddress |ListenStream=)(.*:)?${PORTS.git}"'
ExecStart=/usr/sbin/sshd -D -e -f ${CONFIG_FILE}
User=${GIT_USER}
Restart=always
RestartSec=5
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes
Nice=10
MemoryMax=50%
OOMPolicy=continue
OOMScoreAdjust=500
TasksMax=512
`;

export const GIT_FILES = [
  { path: SESSION_FILE, text: sessionScript, unit: GIT_UNIT },
  { path: CONFIG_FILE, text: CONFIG, unit: GIT_UNIT },
  { path: `/etc/systemd/system/${GIT_UNIT}`, text: UNIT, unit: GIT_UNIT },
];
