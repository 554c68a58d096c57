import { StringDecoder } from 'node:string_decoder';
import { LIMITS } from '../../protocol/rules';

/** The lines of a stream, without their line breaks. Those longer than `most` are split. */
export async function* lines(
  stream: AsyncIterable<Buffer>,
  most: number = LIMITS.lineLength,
  onSplit?: () => void,
): AsyncGenerator<string> {
  const decoder = new StringDecoder('utf8');
  let rest = '';
  for await (const chunk of stream) {
    rest += decoder.write(chunk);
    for (;;) {
      const end = rest.indexOf('\n');
      const isWhole = end >= 0 && end <= most;
      if (!isWhole && rest.length <= most) break;
      if (!isWhole) onSplit?.();
      yield isWhole ? rest.slice(0, end).replace(/\r$/, '') : rest.slice(0, most);
      rest = rest.slice(isWhole ? end + 1 : most);
    }
  }
  rest += decoder.end();
  if (rest !== '') yield rest;
}

/** The values of a stream with one JSON text on each line. */
export async function* jsonLines(stream: AsyncIterable<Buffer>): AsyncGenerator {
  for await (const line of lines(stream, LIMITS.requestBytes)) if (line !== '') yield JSON.parse(line);
}
