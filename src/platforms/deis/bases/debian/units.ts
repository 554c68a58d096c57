import type { UserDataInput } from '../shared/userDataInput';
import { file, type NodeFile } from '../shared/nodeFiles';
import { INSTALL_DEISCTL_UNIT, installDeisctlText } from '../deisctl/installDeisctl';
import { STATIC_MEMBERS_FILE } from '../shared/staticMembers';
import { hasSwapUnit, SWAP_AT_BOOT_UNIT, swapAtBootText } from '../shared/swapUnit';

/** The units of CoreOS for Debian, with the same names and sockets. */

const setup = `[Unit]
Description=What Deis needs of CoreOS
ConditionPathExists=!/var/lib/deis-base-ready
Wants=network-online.target
After=network-online.target ${SWAP_AT_BOOT_UNIT}

[Service]
Type=oneshot
ExecStart=/opt/deis/setup

[Install]
WantedBy=multi-user.target
`;

const addresses = `[Unit]
Description=Addresses of this node for Deis
Wants=network-online.target
After=network-online.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/opt/deis/addresses

[Install]
WantedBy=multi-user.target
`;

const dockerSocket = `[Unit]
Description=Docker Socket for the API
PartOf=docker.service

[Socket]
ListenStream=/var/run/docker.sock
SocketMode=0660
SocketUser=root
SocketGroup=docker

[Install]
WantedBy=sockets.target
`;

/** Apps are pulled from deis-registry over plain HTTP at a private address. */
const docker = `[Unit]
Description=Docker Application Container Engine
After=network.target docker.socket
Requires=docker.socket

[Service]
Type=notify
ExecStart=/usr/bin/dockerd -H fd:// --storage-driver=overlay2 --exec-opt native.cgroupdriver=cgroupfs --seccomp-profile=/etc/deis/seccomp.json --log-opt max-size=10m --log-opt max-file=2 --insecure-registry 10.0.0.0/8 --insecure-registry 172.16.0.0/12 --insecure-registry 192.168.0.0/16 --insecure-registry 100.64.0.0/10
ExecReload=/bin/kill -s HUP $MAINPID
LimitNOFILE=1048576
LimitNPROC=infinity
LimitCORE=0
TimeoutStartSec=0
Delegate=yes
KillMode=process
Restart=on-failure

[Install]
WantedBy=multi-user.target
`;

/** Deis and deisctl connect to port 4001. The long heartbeat and election times are for nodes that swap. */
const etcd = `[Unit]
Description=etcd2
ConditionPathExists=${STATIC_MEMBERS_FILE}
Requires=deis-addresses.service
After=deis-addresses.service

[Service]
User=etcd
Type=notify
PermissionsStartOnly=true
EnvironmentFile=/etc/environment
Environment=ETCD_DATA_DIR=/var/lib/etcd2
Environment=ETCD_HEARTBEAT_INTERVAL=500 ETCD_ELECTION_TIMEOUT=5000
ExecStartPre=/bin/sh -c 'mkdir -p /var/lib/etcd2 && chown etcd /var/lib/etcd2'
ExecStart=/usr/bin/etcd2 --listen-client-urls http://0.0.0.0:2379,http://0.0.0.0:4001 --advertise-client-urls http://\${COREOS_PRIVATE_IPV4}:2379 --listen-peer-urls http://\${COREOS_PRIVATE_IPV4}:2380 --initial-advertise-peer-urls http://\${COREOS_PRIVATE_IPV4}:2380
Restart=always
RestartSec=10s
LimitNOFILE=40000
TimeoutStartSec=0

[Install]
WantedBy=multi-user.target
`;

const fleetSocket = `[Unit]
Description=Fleet API Socket
PartOf=fleet.service

[Socket]
ListenStream=/var/run/fleet.sock

[Install]
WantedBy=sockets.target
`;

const fleet = `[Unit]
Description=fleet daemon
ConditionPathExists=${STATIC_MEMBERS_FILE}
Wants=etcd2.service fleet.socket
Requires=deis-addresses.service
After=etcd2.service fleet.socket deis-addresses.service

[Service]
EnvironmentFile=/etc/environment
Environment="FLEET_METADATA=controlPlane=true,dataPlane=true,routerMesh=true" FLEET_AGENT_TTL=30s FLEET_ETCD_REQUEST_TIMEOUT=5
ExecStart=/bin/sh -c 'FLEET_PUBLIC_IP=$COREOS_PRIVATE_IPV4 exec /usr/bin/fleetd'
Restart=always
RestartSec=10s

[Install]
WantedBy=multi-user.target
`;

/** Written instead of the list of members, so that etcd and fleet start at once. */
const discovery = (url: string): string => `[Service]
Environment=ETCD_NAME=%m
Environment=ETCD_DISCOVERY=${url.replaceAll('%', '%%')}
`;

const unit = (name: string, content: string): NodeFile => file(`/etc/systemd/system/${name}`, content);

export const debianUnits = (input: UserDataInput): NodeFile[] => [
  unit('deis-base.service', setup),
  unit('deis-addresses.service', addresses),
  ...(hasSwapUnit(input) ? [unit(SWAP_AT_BOOT_UNIT, `${swapAtBootText(input.swapSizeMb)}${INSTALL_SECTION}`)] : []),
  unit('docker.socket', dockerSocket),
  unit('docker.service', docker),
  unit('etcd2.service', etcd),
  unit('fleet.socket', fleetSocket),
  unit('fleet.service', fleet),
  ...(input.discoveryUrl === undefined ? [] : [file(STATIC_MEMBERS_FILE, discovery(input.discoveryUrl))]),
  unit(INSTALL_DEISCTL_UNIT, `${installDeisctlText(input, '/opt/bin')}${INSTALL_SECTION}`),
];

const INSTALL_SECTION = '\n[Install]\nWantedBy=multi-user.target\n';
