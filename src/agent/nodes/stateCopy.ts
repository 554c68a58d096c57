/** The copy of its state that a node keeps before it joins a recovered swarm, whose state may be older. */
import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { formatEnvFile } from '../../core/parse/envFile';
import { messageOf } from '../errors';
import { readIfPresent, replaceFile, STATE_FOLDER } from '../system/files';
import { mustRun } from '../system/program';
import { log } from '../system/timing';
import { recoveryCopyFolder, SWARM_FOLDER } from '../../protocol/upkeep';
import type { ClusterView } from '../cluster/clusterView';
import type { AppRecord } from '../cluster/appRecord';
import { readRelease } from '../cluster/releaseRecord';
import type { State } from '../cluster/state';

const CONFIG_FOLDER = `${STATE_FOLDER}/config`;

const configFile = ({ name, releases: [release] }: AppRecord): string => `${name}.${release?.createdAt ?? 0}.env`;

/** Swarm's files are encrypted, and Swarm reads them only with a quorum. So each app's current configuration is kept beside them. */
export async function mirrorConfigs({ hasQuorum, known }: ClusterView): Promise<void> {
  if (!hasQuorum) return;
  await mkdir(CONFIG_FOLDER, { recursive: true, mode: 0o700 });
  const present = await readdir(CONFIG_FOLDER);
  const wanted = new Map(known.state.apps.map((app) => [configFile(app), app]));
  for (const file of present) if (!wanted.has(file)) await rm(`${CONFIG_FOLDER}/${file}`);
  // An app whose release can't be read does not hold up the others.
  const failures: unknown[] = [];
  for (const [file, { releases }] of wanted) {
    if (present.includes(file)) continue;
    await readRelease(releases[0])
      .then(({ config }) => replaceFile(`${CONFIG_FOLDER}/${file}`, formatEnvFile(config), 0o600))
      .catch((error: unknown) => failures.push(error));
  }
  if (failures.length > 0) throw failures[0];
}

/** The summary contains no secrets. */
function summarize({ apps, domains, git, mover, https, cluster }: State): string {
  const list = (items: readonly string[] = []): string => items.join(', ') || 'none';
  const describeApp = ({ name, releases, scale, settings = {}, configNames }: AppRecord): string[] => [
    `App ${name}`,
    ...releases
      .slice(0, 5)
      .map(({ version, createdAt, summary }) => `  v${version}, ${new Date(createdAt).toISOString()}: ${summary}`),
    `  Processes: ${list(Object.entries(scale).map(([type, count]) => `${type}=${count}`))}`,
    `  Domains: ${list(domains.filter(({ app }) => app === name).map(({ domain }) => domain))}`,
    `  Configuration: ${list(configNames)}`,
    `  Settings: ${JSON.stringify(settings)}`,
  ];
  return [
    `Git keys: ${list(git?.keys.map(({ fingerprint, comment }) => `${fingerprint} (${comment})`))}`,
    `Reserved IP token: ${mover === undefined ? 'none' : 'given'}`,
    `HTTPS: ${https?.onSince === undefined ? 'off' : 'on'}`,
    `Trusted proxies: ${list(cluster?.trustedProxies)}`,
    ...apps.flatMap(describeApp),
    '',
  ].join('\n');
}

/** Makes one copy for each recovery, which only root can read. */
export async function keepStateCopy(known: ClusterView['known'], recoveredAt: number): Promise<void> {
  const folder = recoveryCopyFolder(recoveredAt);
  if (existsSync(folder)) return;
  const draft = `${folder}.part`;
  await rm(draft, { recursive: true, force: true });
  await mkdir(draft, { mode: 0o700 });
  await replaceFile(`${draft}/summary.txt`, summarize(known.state), 0o600);
  await replaceFile(`${draft}/known.json`, JSON.stringify(known, undefined, 2), 0o600);
  for (const app of known.state.apps) {
    const config = await readIfPresent(`${CONFIG_FOLDER}/${configFile(app)}`);
    if (config !== undefined) await replaceFile(`${draft}/${app.name}.env`, config, 0o600);
  }
  // Docker may be changing these files. That must not keep the node in a second swarm.
  await mustRun(['cp', '-r', '--sparse=always', `${SWARM_FOLDER}/.`, draft]).catch((error: unknown) =>
    log(`The copy of Swarm's own files is incomplete: ${messageOf(error)}`),
  );
  await rename(draft, folder);
  log(`The state of this node is kept in ${folder}.`);
}
