/** Which agent belongs on a node. A newer extension on another computer may have updated the cluster. */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { AGENT_PATH, type NodeStatus, VERSION } from '../../../protocol';
import { commandFailed } from '../../../core/model/errors';
import { joinNames } from '../../../core/model/format';
import { runCommand } from '../../../core/ssh/command';
import { isNodeFailure, nodeNamed, withNode } from '../../../core/ssh/nodes';
import { tryAgain } from '../../../core/steps/tryAgain';
import type { Run } from '../../../core/ports/step';
import { callCluster } from '../client';

const DOWNLOAD_MS = 2 * 60_000;

/** The agent is shipped beside the engine's bundle. */
const readOwnAgent = (): Promise<string> => readFile(path.join(__dirname, 'agent.cjs'), 'utf8');

let ownSha256: string | undefined;

/** Whether the node's agent differs from the one in this extension. An agent from a newer extension does not count as outdated. */
export const isOutdated = async ({ agent }: NodeStatus): Promise<boolean> =>
  agent.version <= VERSION &&
  agent.sha256 !==
    (ownSha256 ??= createHash('sha256')
      .update(await readOwnAgent())
      .digest('hex'));

/** On a server of the user, the login's own scripts may print before this line. */
const MARK = 'A newer agent follows.\n';
/** The version is read from the installed file, because the service may be stopped. Version 1 and a damaged file state no version. */
const PRINT_IF_NEWER = `if test -e "$1" && test "$(node "$1" version)" -gt "$2"; then printf %s "$3"; cat "$1"; fi`;

/** The agent that is installed on a node, if it is newer than this extension's. */
async function readNewerAgent(run: Run, name: string): Promise<string | undefined> {
  const command = ['sh', '-c', PRINT_IF_NEWER, 'sh', AGENT_PATH, `${VERSION}`, MARK];
  const text = await withNode(run, name, (node) =>
    runCommand(node, command, { signal: run.signal, timeoutMs: DOWNLOAD_MS }),
  );
  return text.includes(MARK) ? text.slice(text.indexOf(MARK) + MARK.length) : undefined;
}

/**
 * The other nodes that have a newer agent, newest first. Empty for an existing member that has never had a newer agent, because the
 * newer extension must update it.
 */
async function findNewerNodes(run: Run, name: string): Promise<string[]> {
  const { isFormed, nodes } = run.journal.data;
  if (isFormed !== true) return [];
  const status = await callCluster(run, 'status', {}).catch((error: unknown) => {
    // Repair Cluster must work while every agent is down.
    if (isNodeFailure(error)) return undefined;
    throw error;
  });
  const { privateAddress } = nodeNamed(run, name);
  const members = (status?.members ?? []).map(({ address, agentVersion = 1 }) => ({ address, agentVersion }));
  if (members.some(({ address, agentVersion }) => address === privateAddress && agentVersion <= VERSION)) return [];
  return members
    .filter(({ address, agentVersion }) => address !== privateAddress && agentVersion > VERSION)
    .sort((a, b) => b.agentVersion - a.agentVersion)
    .flatMap(({ address }) => nodes.find((node) => node.privateAddress === address)?.name ?? []);
}

/** The program to install. A node keeps a newer agent, and a node that is added to a newer cluster gets a copy of that cluster's. */
export async function chooseAgent(run: Run, name: string): Promise<string> {
  const installed = await readNewerAgent(run, name);
  if (installed !== undefined) return installed;
  const unreachable: string[] = [];
  for (const other of await findNewerNodes(run, name)) {
    try {
      const copy = await readNewerAgent(run, other);
      if (copy !== undefined) return copy;
    } catch (error) {
      if (!isNodeFailure(error)) throw error;
      unreachable.push(other);
    }
  }
  if (unreachable.length === 0) return await readOwnAgent();
  throw commandFailed(
    `${name} needs the cluster's agent, which is newer than this extension's, but ${joinNames(unreachable)} can't be reached to copy it. ` +
      `Update the extension. ${tryAgain(run)}`,
    'tryAgain',
  );
}
