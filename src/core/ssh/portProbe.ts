import type { Duplex } from 'node:stream';
import { SSH_PORT } from '../model/network';
import { HEALTH_CHECK_PATH } from '../model/cluster/router';
import type { Run } from '../ports/step';

/** The time limit for a port to answer. */
const ANSWER_MS = 3_000;
/** A port counts as filtered when sshd on the same node has answered this many times in a row and the port has not. */
const SSH_ANSWERS = 6;

export interface NodePorts {
  readonly name: string;
  /** The ports that answer. */
  readonly ports: readonly number[];
}

/** Resolves when the ports of this node that have not answered yet count as closed. */
type ClosedCheck = (run: Run, address: string) => Promise<void>;

/**
 * Finds which ports of every node answer from the Internet, in parallel. Without `areClosed`, each port has the full
 * time limit to answer.
 */
export async function probePorts(run: Run, ports: readonly number[], areClosed?: ClosedCheck): Promise<NodePorts[]> {
  return await Promise.all(
    run.journal.data.nodes.map(async ({ name, publicAddress }) => {
      const answers = publicAddress === undefined ? [] : await probeNode(run, publicAddress, ports, areClosed);
      return { name, ports: ports.filter((_, i) => answers[i] === true) };
    }),
  );
}

async function probeNode(
  run: Run,
  address: string,
  ports: readonly number[],
  areClosed?: ClosedCheck,
): Promise<boolean[]> {
  const stop = new AbortController();
  const answers = Promise.all(ports.map((port) => doesAnswer(run, { address, port, stop: stop.signal })));
  // When sshd does not answer either, the time limit applies.
  areClosed?.(run, address).then(
    () => stop.abort(),
    () => undefined,
  );
  return await answers;
}

/**
 * Resolves after three seconds in provider time and six answers of sshd. This is usually much faster than the full time
 * limit of a connection, which is meant for slow answers.
 */
export const waitUntilClosed: ClosedCheck = async (run, address) => {
  const probeSsh = async (): Promise<void> => {
    for (let i = 0; i < SSH_ANSWERS; i++) {
      if (!(await doesAnswer(run, { address, port: SSH_PORT }))) {
        throw new Error('sshd does not answer');
      }
    }
  };
  await Promise.all([probeSsh(), run.provider.clock.sleep(ANSWER_MS, run.signal)]);
};

interface Probe {
  readonly address: string;
  readonly port: number;
  readonly stop?: AbortSignal;
}

/** Waits for data, because a proxy or a filter may accept the connection of a closed port. */
async function doesAnswer(run: Run, { address, port, stop }: Probe): Promise<boolean> {
  const limit = stop === undefined ? run.signal : AbortSignal.any([run.signal, stop]);
  const deadline = run.provider.clock.deadline(ANSWER_MS, limit);
  try {
    const stream = await run.provider.dialer.connect(address, port, deadline.signal);
    return await hasAnswer(stream, deadline.signal);
  } catch {
    run.signal.throwIfAborted();
    return false; // Refused, filtered or silent.
  } finally {
    deadline.dispose();
  }
}

/** SSH servers send a greeting; the other services answer an HTTP request, at least with an error. */
function hasAnswer(stream: Duplex, signal: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    const end = (answer: boolean): void => {
      signal.removeEventListener('abort', onAbort);
      stream.destroy();
      resolve(answer);
    };
    const onAbort = (): void => end(false);
    stream.once('data', () => end(true));
    stream.once('close', () => end(false));
    stream.on('error', () => undefined); // 'close' follows.
    signal.addEventListener('abort', onAbort, { once: true });
    stream.write(`GET ${HEALTH_CHECK_PATH} HTTP/1.0\r\n\r\n`);
  });
}
