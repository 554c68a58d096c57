/** The primary's part of `pg:restore`, whose dump another node passes on. */
import * as v from 'valibot';
import { unlessAborted } from '../../../adapters/net/abort';
import { formatSize } from '../../../core/model/format';
import { DatabaseId } from '../../../protocol/database/apps';
import type { Agent } from '../../apps/agent';
import { requirePrimary } from '../../database/primary';
import { AgentError } from '../../errors';
import { TERMINAL_LIMITS } from '../../git/sshd';
import type { Stream } from '../../stream';
import { now, SECOND, within } from '../../system/timing';
import { restoreAtOnce } from './restoreStreams';
import { KeptDataInTheWay } from './room';
import { Consent } from '../../../protocol/gate';

export const PipedRestore = v.object({ app: DatabaseId, allowMissing: v.boolean(), consent: v.optional(Consent) });
export type PipedRestore = v.InferOutput<typeof PipedRestore>;

const PROGRESS_MS = 10 * SECOND;

/** The app is locked during a restore, so a sender that has hung or lost its power must not hold it for long. */
async function* receive({ body, signal, send }: Stream): AsyncGenerator<Buffer> {
  const { inputSeconds } = TERMINAL_LIMITS;
  const late = new AgentError('interrupted', `The dump has stopped arriving for ${inputSeconds} seconds.`);
  const chunks = body[Symbol.asyncIterator]();
  let bytes = 0;
  let toldAt = now();
  for (;;) {
    const next = await within({ ms: inputSeconds * SECOND, late, signal }, (limit) =>
      unlessAborted(chunks.next(), limit),
    );
    if (next.done === true) return;
    bytes += next.value.length;
    if (now() - toldAt > PROGRESS_MS) {
      send({ event: 'step', step: 'upload', text: `Read ${formatSize(bytes)}` });
      toldAt = now();
    }
    yield next.value;
  }
}

export async function restoreFromPipe(
  agent: Agent,
  client: Stream,
  { consent, ...input }: PipedRestore,
): Promise<void> {
  const stream = { ...client, consent };
  await requirePrimary(agent.address);
  try {
    const { notes } = await restoreAtOnce(agent, stream, {
      ...input,
      source: { kind: 'pipe', chunks: receive(stream) },
      deleteKept: [],
      howToAllow: 'add --allow-missing',
    });
    for (const text of notes) stream.send({ event: 'warning', text });
  } catch (error) {
    if (!(error instanceof KeptDataInTheWay)) throw error;
    throw new AgentError(
      'diskFull',
      "The nodes' disks have no room for the dump beside the data that earlier restores have kept, so the app's data was not changed. Run Restore Database in VS Code, which offers to delete kept data.",
    );
  }
}
