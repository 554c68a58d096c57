/**
 * Docker ends a container's input whenever its client is gone, as when the agent stops. A command would then commit half of its data. So
 * the input travels in frames, and a script in the container ends it only at the last frame. Otherwise it kills the command.
 */
import { PassThrough, pipeline } from 'node:stream';
import { BUSYBOX } from '../../docker/containers';
import { sleep } from '../../system/timing';
import script from './wholeInput.sh';

/** The script starts a program for each frame. So after a frame of bulk data, the next one gathers for a moment, up to about this size. */
const FRAME_BYTES = 2 ** 20;
const BULK_BYTES = 2 ** 14;
const GATHER_MS = 10;

/** Makes `command` read what `inFrames` gives. */
export const withWholeInput = (command: readonly string[]): string[] => [
  BUSYBOX,
  'sh',
  '-c',
  script,
  BUSYBOX,
  ...command,
];

/** A frame is a line with its size, and then its bytes. The last one is empty. */
export async function* inFrames(input: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  // A failure of the input also fails the loop.
  const waiting = pipeline(input, new PassThrough({ readableHighWaterMark: FRAME_BYTES }), () => undefined);
  for await (const chunk of waiting as AsyncIterable<Buffer>) {
    yield Buffer.from(`${chunk.length}\n`);
    yield chunk;
    if (chunk.length >= BULK_BYTES && waiting.readableLength < FRAME_BYTES / 2) await sleep(GATHER_MS);
  }
  yield Buffer.from('0\n');
}
