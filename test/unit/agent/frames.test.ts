import assert from 'node:assert/strict';
import { PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { it } from 'node:test';
import { readEvents, writeEvent } from '../../../src/agent/system/frames';

it('Events and bytes arrive as they were written, wherever their stream is divided', async () => {
  const bytes = Buffer.from('\n{"event":"done"}\n\0\xff', 'latin1');
  const written = new PassThrough();
  writeEvent(written, { event: 'bytes', to: 'stderr', bytes });
  writeEvent(written, { event: 'output', text: 'Grüße' });
  const all = await buffer(written.end('{"event":"do'));
  for (let at = 0; at <= all.length; at++) {
    const events = [];
    for await (const event of readEvents(Readable.from([all.subarray(0, at), all.subarray(at)]))) events.push(event);
    assert.deepEqual(events.pop(), { event: 'output', text: 'Grüße' });
    const parts = events.map((event) =>
      event.event === 'bytes' && event.to === 'stderr' ? event.bytes : assert.fail(),
    );
    assert.deepEqual(Buffer.concat(parts), bytes);
  }
});
