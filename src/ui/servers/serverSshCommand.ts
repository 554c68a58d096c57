import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { hasCode, invalidInput } from '../../core/model/errors';
import type { ServerLogin, SshHop } from '../../core/model/machines/serverLogin';
import { commandLine, slashed } from '../terminals/sshCommand';

const HEADER = '# Written by Copy SSH Command of Deis: Cheap Cluster.';

/**
 * An ssh command that logs in as the extension does. Options on the command line don't reach jump hosts, so it names a
 * configuration. That and the trusted host keys are written to files that begin with `base`. They have no secret.
 */
export async function serverSshCommand(login: ServerLogin, node: string, base: string): Promise<string> {
  const config = `${base}.${node}.config`;
  const knownHosts = `${base}.${node}.known_hosts`;
  const hops = [
    ...login.jumps.map((hop, index) => ({ hop, name: `${node}-jump${index + 1}` })),
    { hop: login, name: node },
  ];
  const ssh = commandLine(['ssh', '-F', forSsh(config)]);
  // ProxyJump would pass the name of the file without quotes.
  const proxies = hops.map(({ name }) => `${ssh.replaceAll('%', '%%')} -W "[%h]:%p" ${commandLine([name])}`);
  const blocks = hops.flatMap(({ hop, name }, index) => renderHost(hop, name, proxies[index - 1], knownHosts));
  await mkdir(path.dirname(base), { recursive: true, mode: 0o700 });
  await save(config, blocks);
  await save(
    knownHosts,
    hops.flatMap(({ hop, name }) => hop.hostKeys.map((key) => `${name} ${key}`)),
  );
  return `${ssh} ${commandLine([node])}`;
}

function renderHost(hop: SshHop, name: string, proxy: string | undefined, knownHosts: string): string[] {
  const agent = hop.agent?.startsWith('$') === true ? hop.agent : hop.agent && quoted(hop.agent);
  const lines = [
    `HostName ${hop.host.replaceAll('%', '%%')}`,
    `Port ${hop.port}`,
    `User ${hop.user}`,
    ...hop.keyFiles
      .filter((file) => existsSync(file) || existsSync(`${file}.pub`))
      .map((file) => `IdentityFile ${quoted(file)}`),
    ...(hop.identitiesOnly ? ['IdentitiesOnly yes'] : []),
    ...(agent === '$SSH_AUTH_SOCK' ? [] : [`IdentityAgent ${agent ?? 'none'}`]),
    ...(proxy === undefined ? [] : [`ProxyCommand ${proxy}`]),
    `HostKeyAlias ${name}`,
    `UserKnownHostsFile ${quoted(knownHosts)}`,
    'StrictHostKeyChecking yes',
    'UpdateHostKeys no',
  ];
  return [`Host ${name}`, ...lines.map((line) => `  ${line}`)];
}

const forSsh = (file: string): string => (process.platform === 'win32' ? slashed(file) : file);

const quoted = (file: string): string => `"${forSsh(file).replaceAll(/["\\]/g, '\\$&').replaceAll('%', '%%')}"`;

/** Replaces only a file of its own. */
async function save(file: string, lines: readonly string[]): Promise<void> {
  // A login may come from an imported file, and a further line could name a command.
  if (lines.some((line) => /\p{Cc}/u.test(line)))
    throw invalidInput('The login has a control character, so ssh cannot use it.');
  const before = await readFile(file, 'utf8').catch((error: unknown) => {
    if (!hasCode(error, 'ENOENT')) throw error;
    return HEADER;
  });
  if (!before.startsWith(HEADER))
    throw invalidInput(`${file} already exists and contains something else. Move it away.`);
  await writeFile(file, [HEADER, ...lines, ''].join('\n'), { mode: 0o600 });
}
