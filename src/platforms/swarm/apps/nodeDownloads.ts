import { PORTS } from '../../../agent/protocol';
import { listOf, unquoted, wordsOf, type DockerfileProblem, type Instruction } from '../../../core/apps/dockerfile';

/** The loopback, and the link-local addresses that hold the provider's metadata. */
const OF_NODE = /^(?:localhost|\[::1\]|(?:0|127)\.\d+\.\d+\.\d+|169\.254\.\d+\.\d+)$/;
const PRIVATE = /^(?:10\.\d+|172\.(?:1[6-9]|2\d|3[01])|192\.168)\.\d+\.\d+$/;
const PLATFORM_PORTS: readonly number[] = [PORTS.swarm, PORTS.gossip, PORTS.images, PORTS.peers];

function isWalledOff(source: string): boolean {
  if (!/^https?:/.test(source) || !URL.canParse(source)) return false;
  const { hostname, port } = new URL(source);
  return OF_NODE.test(hostname) || (PRIVATE.test(hostname) && PLATFORM_PORTS.includes(Number(port)));
}

/** Docker itself downloads for ADD, from outside the firewall that holds the other steps. Only a written address is found. */
export function findNodeDownload(instructions: readonly Instruction[]): DockerfileProblem | undefined {
  const found = instructions.find(
    ({ name, rest }) => name === 'ADD' && (listOf(rest) ?? wordsOf(rest).map(unquoted)).some(isWalledOff),
  );
  const message = "ADD may not download from a node or from the provider's metadata. Use COPY, or another address";
  return found && { line: found.line, message };
}
