import { pipeline } from 'node:stream/promises';
import { SOCKET_PATH, STREAM_INTERRUPTED, STREAM_PATH } from '../../protocol/node';
import { AgentError } from '../errors';
import { open } from '../system/http';
import { reportIfUnexpected } from '../system/unexpected';

/** Connects stdin and stdout to the agent's service. */
export async function relayStream(): Promise<void> {
  // With keep-alive, the service can refuse a stream while its archive is still on the way.
  const ask = { method: 'POST', headers: { connection: 'keep-alive' }, body: process.stdin, idleMs: 0 } as const;
  const reply = await open({ socketPath: SOCKET_PATH }, STREAM_PATH, ask).catch((error: unknown) => {
    reportIfUnexpected(error);
    throw new AgentError('agentDown', 'The agent is not running on this node. Run Repair Cluster.');
  });
  await pipeline(reply, process.stdout, { end: false }).catch((error: unknown) => {
    reportIfUnexpected(error);
    throw new AgentError('interrupted', STREAM_INTERRUPTED);
  });
  await new Promise((resolve) => process.stdout.write('', resolve));
}
