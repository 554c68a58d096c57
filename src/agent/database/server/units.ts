/**
 * The server's units and their files. They are in /run, so a full disk does not keep them from changing, and nothing starts after a boot
 * until the agent has checked that this node's data is still valid.
 */
import { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import path from 'node:path';
import {
  DATABASE_FOLDER,
  DATABASE_PROXY,
  DATABASE_SETTINGS,
  DATABASE_UNITS,
  POSTGRES_SOCKETS,
} from '../../../protocol/database/server';
import { readIfPresent, replaceFile, RUN_FOLDER } from '../../system/files';
import { mustRun, runProgram } from '../../system/program';
import { DATABASE_USER, retireCopy } from './folders';
import { TLS } from './settings';

export type Part = keyof typeof DATABASE_UNITS;
export const PARTS: readonly Part[] = ['proxy', 'patroni', 'etcd'];

const settingsFile = (part: Part): string => `${DATABASE_SETTINGS}/${part}.${part === 'proxy' ? 'cfg' : 'yml'}`;
const unitFile = (part: Part): string => `/run/systemd/system/${DATABASE_UNITS[part]}`;
const changeAddress = (verb: string): string =>
  `/usr/bin/busybox ip address ${verb} ${DATABASE_PROXY.host}/32 dev lo scope host`;

const SERVICES: Record<Part, string> = {
  etcd: `User=${DATABASE_USER}
ExecStart=/usr/bin/etcd --config-file ${settingsFile('etcd')}
Environment=GOGC=50
MemorySwapMax=0
Nice=-5`,
  patroni: `User=${DATABASE_USER}
ExecStart=/usr/bin/patroni ${settingsFile('patroni')}
ExecReload=/usr/bin/busybox kill -HUP $MAINPID
RuntimeDirectory=${path.basename(POSTGRES_SOCKETS)}
# PostgreSQL must not outlive Patroni, and a session that runs out of memory must not end both.
KillMode=mixed
OOMPolicy=continue
Environment=MALLOC_ARENA_MAX=1 PG_OOM_ADJUST_FILE=/proc/self/oom_score_adj PG_OOM_ADJUST_VALUE=0`,
  proxy: `ExecStartPre=-${changeAddress('add')}
ExecStart=/usr/sbin/haproxy -db -f ${settingsFile('proxy')}
SuccessExitStatus=143`,
};

const unitText = (part: Part): string => `[Unit]
Description=Deis database: ${part}
After=network-online.target ${part === 'patroni' ? DATABASE_UNITS.etcd : ''}
RequiresMountsFor=${DATABASE_FOLDER}
StartLimitIntervalSec=0

[Service]
Type=exec
Restart=always
RestartSec=2
TimeoutStopSec=30
OOMScoreAdjust=-800
${SERVICES[part]}
`;

export const control = (verb: string, ...parts: Part[]): Promise<void> =>
  mustRun(['systemctl', verb, ...parts.map((part) => DATABASE_UNITS[part])]);

/** True if the file has changed. */
export async function writeSettings(part: Part, settings: string | object): Promise<boolean> {
  const text = typeof settings === 'string' ? settings : JSON.stringify(settings, undefined, 2);
  if (text === (await readIfPresent(settingsFile(part)))) return false;
  await replaceFile(settingsFile(part), text, 0o640);
  return true;
}

/** Valid at any time, because the clocks of nodes differ. */
const NEW_CERTIFICATE =
  'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -not_before 20200101000000Z -not_after 21200101000000Z';

async function makeCertificate(words: string, authority?: string): Promise<{ key: string; certificate: string }> {
  const folder = await mkdtemp(`${RUN_FOLDER}/certificate-`);
  try {
    if (authority !== undefined) await replaceFile(`${folder}/ca`, authority);
    const signer = authority === undefined ? '' : ` -CA ${folder}/ca`;
    await mustRun(`${NEW_CERTIFICATE} ${words} -keyout ${folder}/key -out ${folder}/crt${signer}`.split(' '));
    return { key: await readFile(`${folder}/key`, 'utf8'), certificate: await readFile(`${folder}/crt`, 'utf8') };
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

export async function makeAuthority(): Promise<string> {
  const { key, certificate } = await makeCertificate('-subj /CN=deis-database');
  return certificate + key;
}

export async function prepareUnits(address: string, authority: string): Promise<void> {
  // New files get the folder's group.
  await mustRun(['install', '-d', '-m', '2750', '-g', DATABASE_USER, DATABASE_SETTINGS]);
  const trusted = new X509Certificate(authority).toString();
  if (trusted !== (await readIfPresent(TLS.authority))) {
    const names = `subjectAltName=IP:${address},IP:${DATABASE_PROXY.host}`;
    const own = await makeCertificate(
      `-subj /CN=${address} -addext ${names} -addext basicConstraints=CA:FALSE`,
      authority,
    );
    await replaceFile(TLS.key, own.key, 0o640);
    await replaceFile(TLS.certificate, own.certificate);
    await replaceFile(TLS.authority, trusted);
  }
  for (const part of PARTS) await replaceFile(unitFile(part), unitText(part));
  await mustRun(['systemctl', 'daemon-reload']);
}

/** The data stays, and so do the packages that can read it. */
export async function uninstallDatabase(): Promise<void> {
  if (!existsSync(DATABASE_FOLDER)) return;
  for (const part of PARTS.filter((each) => existsSync(unitFile(each)))) {
    await control('stop', part);
    await rm(unitFile(part));
  }
  await runProgram(changeAddress('del').split(' '));
  await rm(DATABASE_SETTINGS, { recursive: true, force: true });
  await retireCopy();
}
