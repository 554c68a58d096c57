import type { HostSpec } from '../../ports';
import { addressingOf, NAMESERVERS } from '../../network/addressing';
import type { UnitCommand } from '../boot/unitCommand';
import { writeNetworkUnits } from '../boot/networkUnits';
import type { HostInside } from '../inside';
import { quoteAll } from '../../programs/shell/quote';
import { authorize, makeAccounts } from './accounts';
import { type CloudInitConfig, parseConfig } from './config';
import { placeHostKeys } from './hostKeys';
import { CloudInitLog, enterInstance, isFirst, SCRIPTS } from './instance';
import { writeFiles } from './writeFiles';
import { reportIfUnexpected } from '../../unexpected';

/**
 * cloud-init's part of a boot before the other services: network, then users, keys and files, these once for each droplet. What runs
 * at the end (`runcmd`) belongs to cloud-final.service.
 */
export function configureByCloudInit(inside: HostInside, spec: HostSpec): readonly UnitCommand[] {
  const { tree } = inside;
  const log = new CloudInitLog(inside);
  enterInstance(tree, spec.dropletId);
  writeNetworkUnits(tree, spec.addressing?.() ?? addressingOf(spec), NAMESERVERS);
  const config = readConfig(spec.userData, log, inside);
  const hostname = config.hostname ?? spec.name;
  if (isFirst(tree, 'set_hostname')) {
    tree.write('/etc/hostname', `${hostname}\n`);
  }
  if (config.manage_etc_hosts === true || config.manage_etc_hosts === 'localhost') {
    tree.write(
      '/etc/hosts',
      `127.0.1.1 ${hostname} ${hostname}\n127.0.0.1 localhost\n\n::1 localhost ip6-localhost ip6-loopback\n`,
    );
  }
  for (const [name, run] of modules(inside, spec, config)) {
    if (isFirst(tree, name)) {
      attempt(`cc_${name}.py`, log, run);
    }
  }
  return [];
}

/** In the order of Debian's /etc/cloud/cloud.cfg. */
const modules = (
  { tree }: HostInside,
  spec: HostSpec,
  config: CloudInitConfig,
): readonly (readonly [string, () => void])[] => [
  [
    'write_files',
    () =>
      writeFiles(
        tree,
        (config.write_files ?? []).filter(({ defer }) => defer !== true),
      ),
  ],
  ['users_groups', () => makeAccounts(tree, config)],
  ['ssh', () => letIn(tree, spec, config)],
  ['runcmd', () => placeCommands(tree, config)],
  [
    'write_files_deferred',
    () =>
      writeFiles(
        tree,
        (config.write_files ?? []).filter(({ defer }) => defer === true),
      ),
  ],
];

function attempt(module: string, log: CloudInitLog, run: () => void): void {
  try {
    run();
    log.debug(module, 'done');
  } catch (error) {
    reportIfUnexpected(error);
    log.error(module, `Running module ${module} failed: ${error instanceof Error ? error.message : String(error)}`);
  }
}

function readConfig(userData: string, log: CloudInitLog, { tree }: HostInside): CloudInitConfig {
  const [header = ''] = userData.split('\n');
  if (header.startsWith('#!')) {
    tree.write(`${SCRIPTS}/part-001`, userData, { mode: 0o700 });
    return {};
  }
  if (header.trimEnd() !== '#cloud-config') {
    if (userData.trim() !== '') {
      log.error('__init__.py', `Unhandled non-multipart (text/x-not-multipart) userdata: '${header.slice(0, 24)}...'`);
    }
    return {};
  }
  try {
    return parseConfig(userData);
  } catch (error) {
    reportIfUnexpected(error);
    log.error('util.py', error instanceof Error ? error.message : String(error));
    return {};
  }
}

/** The droplet's keys are root's, unless that is turned off. */
function letIn(tree: HostInside['tree'], { sshPublicKeys }: HostSpec, config: CloudInitConfig): void {
  if (config.ssh_keys !== undefined && config.ssh_keys !== null) {
    placeHostKeys(tree, config.ssh_keys);
  }
  if (config.disable_root !== true) {
    authorize(tree, 'root', [...sshPublicKeys, ...(config.ssh_authorized_keys ?? [])]);
  }
}

function placeCommands(tree: HostInside['tree'], { runcmd }: CloudInitConfig): void {
  const lines = (runcmd ?? []).map((line) => (typeof line === 'string' ? line : quoteAll(line.map(String))));
  if (lines.length > 0) {
    tree.write(`${SCRIPTS}/runcmd`, `#!/bin/sh\n${lines.map((line) => `${line}\n`).join('')}`, { mode: 0o700 });
  }
}
