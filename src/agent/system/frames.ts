/** Events as the agent writes them: each is a line of JSON. Bytes follow their line unencoded, because base64 would cost more than the rest of their way. */
import type { Writable } from 'node:stream';
import * as v from 'valibot';
import { AgentEvent, OutputName } from '../../protocol';

const BytesHead = v.object({ event: v.literal('bytes'), to: OutputName, length: v.number() });
const Line = v.pipe(v.string(), v.parseJson(), v.union([BytesHead, AgentEvent]));

export function writeEvent(target: Writable, event: AgentEvent): void {
  const head = event.event === 'bytes' ? { event: event.event, to: event.to, length: event.bytes.length } : event;
  target.write(`${JSON.stringify(head)}\n`);
  if (event.event === 'bytes') target.write(event.bytes);
}

/** The bytes of one event may arrive as several. A line without its end is left out. */
export async function* readEvents(source: AsyncIterable<Buffer>): AsyncGenerator<AgentEvent> {
  let begun: Buffer[] = [];
  let awaited: v.InferOutput<typeof BytesHead> | undefined;
  for await (let rest of source)
    while (rest.length > 0) {
      if (awaited !== undefined && awaited.length > 0) {
        const bytes = rest.subarray(0, awaited.length);
        awaited.length -= bytes.length;
        rest = rest.subarray(bytes.length);
        yield { event: 'bytes', to: awaited.to, bytes };
        continue;
      }
      const end = rest.indexOf('\n');
      begun.push(end < 0 ? rest : rest.subarray(0, end));
      if (end < 0) break;
      const line = v.parse(Line, Buffer.concat(begun).toString());
      begun = [];
      rest = rest.subarray(end + 1);
      if ('length' in line) awaited = line;
      else yield line;
    }
}
