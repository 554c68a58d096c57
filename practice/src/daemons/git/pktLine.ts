import { SimulatedError } from '../../unexpected';

/** Git's protocol is made of lines that begin with their length in four hex digits; `0000` ends a list. */
const FLUSH = '0000';
const HEAD = 4;
/** What fits into one line beside its length and the number of its band. */
const MAX_BAND = 65_515;

export const flush = (): Buffer => Buffer.from(FLUSH);

export const pktLine = (content: string | Buffer): Buffer => {
  const bytes = Buffer.from(content);
  return Buffer.concat([Buffer.from((bytes.length + HEAD).toString(16).padStart(4, '0')), bytes]);
};

/** 1: the answer itself, 2: what the client shows as `remote: …`. */
export function bandLines(band: 1 | 2, content: string | Buffer): Buffer {
  const bytes = Buffer.from(content);
  const lines: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += MAX_BAND) {
    lines.push(pktLine(Buffer.concat([Buffer.from([band]), bytes.subarray(at, at + MAX_BAND)])));
  }
  return Buffer.concat(lines);
}

/** Takes a stream apart into whole lines, each with its length. */
export class PktLines {
  #rest: Buffer = Buffer.alloc(0);

  /** @throws Error when this is not git's protocol. */
  push(chunk: Buffer): readonly Buffer[] {
    this.#rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const lines: Buffer[] = [];
    while (this.#rest.length >= HEAD) {
      const length = Math.max(HEAD, Number.parseInt(this.#rest.toString('latin1', 0, HEAD), 16));
      if (Number.isNaN(length)) throw new SimulatedError('protocol error: bad line length');
      if (this.#rest.length < length) break;
      lines.push(this.#rest.subarray(0, length));
      this.#rest = this.#rest.subarray(length);
    }
    return lines;
  }
}

export const isFlush = (line: Buffer): boolean => line.toString('latin1', 0, HEAD) === FLUSH;

export const contentOf = (line: Buffer): Buffer => line.subarray(HEAD);
