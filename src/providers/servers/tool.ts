import { commandFailed } from '../../core/model/errors';
import type { ServerLogin } from '../../core/model/machines/serverLogin';
import { SERVER_OPEN_MARK, SERVER_TOOL } from '../../core/model/machines/servers';
import { splitLines } from '../../core/parse/lines';
import { excerpt } from '../../core/parse/reply';
import { quote } from '../../core/parse/shellWord';
import type { ExecOptions, NodeConnection } from '../../core/ports/nodeConnection';
import type { ServerSoftware } from '../../core/ports/servers';
import exemptions from './exemptions.sh';
import { asRoot } from './facts';
import firewall from './firewall.sh';
import kept from './kept.sh';
import marks from './marks.sh';
import { privateTcp } from './rules';
import server from './server.sh';
import undo from './undo.sh';

/** For Docker's networks where its usual ones are in use. It is reserved for benchmarks, so no real host has such an address. */
export const SPARE_NETWORK = '198.19.0.0/16';

/** The text of `deis-server`: the scripts of this folder with the platform's values. */
export function renderTool(software: ServerSoftware): string {
  const list = (words: readonly (string | number)[]): string =>
    `(${words.map((word) => quote(String(word))).join(' ')})`;
  const { labels, repository, stagingRepository, runtime } = software.docker;
  const values = {
    TOOL: quote(SERVER_TOOL),
    PACKAGES: list(software.packages),
    GENERAL_PACKAGES: list(software.generalPackages),
    OWN_LABELS: quote(labels.join('|')),
    OWN_IMAGES: quote(`^(${repository}|${stagingRepository})[:@]`),
    OWN_REPOSITORY: quote(repository.slice(repository.indexOf('/') + 1)),
    RUNTIME: quote(runtime),
    SPARE_NETWORK,
    ACCOUNTS: list(Object.entries(software.accounts).map((entry) => entry.join(' '))),
    SETUP: quote(software.setup),
    READY_FILE: quote(software.readyFile),
    UNITS: list(software.units),
    DATA_FOLDERS: list(software.dataFolders),
    OPEN_MARK: SERVER_OPEN_MARK,
    DATABASE_FOLDER: quote(software.databaseFolder ?? ''),
    REDIS_FOLDER: quote(software.redisFolder ?? ''),
    OWN_FOLDERS: list(software.ownFolders),
    UNINSTALL_PROGRAM: quote(software.uninstall.program),
    UNINSTALL: list(software.uninstall.command),
    OPTIONAL: list(software.ports.optional.map(({ port, unit }) => `${port} ${unit}`)),
    PUBLIC_TCP: list(software.ports.public),
    LOOPBACK_TCP: list(software.ports.loopback),
    PRIVATE_TCP: list(privateTcp(software)),
    PRIVATE_UDP: list(software.ports.privateUdp),
  };
  const variables = Object.entries(values).map(([name, value]) => `${name}=${value}`);
  return ['#!/bin/bash', ...variables, '', server, firewall, marks, exemptions, kept, undo, 'main "$@"'].join('\n');
}

/** Runs the text on stdin, which need not be on the server and can read itself. */
export const FROM_STDIN: readonly string[] = ['bash', '-c', 'exec bash -c "$(cat)" deis-server "$@"', 'bash'];

/** Resolves with the lines of its output. @throws ClusterError exitFailure, with the reason that it gives */
export async function runAsRoot(
  node: NodeConnection,
  login: ServerLogin,
  command: readonly string[],
  options: ExecOptions,
): Promise<string[]> {
  const { exitCode, stdout, stderr } = await node.exec([...asRoot(login), ...command], options);
  if (exitCode === 0) return splitLines(stdout);
  const reason = excerpt(splitLines(stderr).at(-1) ?? `exit code ${exitCode ?? 'unknown'}`, 400);
  throw commandFailed(`A command on ${login.name} failed: ${reason}.`, 'tryAgain');
}
