/** As much of Redis' protocol as the agent needs. */
import { connect, type Socket } from 'node:net';
import { SECOND } from '../system/timing';

const ANSWER_MS = 2 * SECOND;
const MAX_BYTES = 2 ** 22;

/** Both are usual during a failover, and the codes keep them out of the journal. */
const closed = () => Object.assign(new Error('Redis has closed the connection.'), { code: 'ECONNRESET' });
const silent = () => Object.assign(new Error('Redis does not answer.'), { code: 'ETIMEDOUT' });

export const isTimeout = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'ETIMEDOUT';

export type Reply = string | null | Error | Reply[];
export type Command = readonly (string | number)[];

/** Undefined until the text holds the whole reply. Numbers stay text. */
function parse(text: string, start: number): { reply: Reply; end: number } | undefined {
  const lineEnd = text.indexOf('\r\n', start);
  if (lineEnd < 0) return undefined;
  const kind = text[start];
  const line = text.slice(start + 1, lineEnd);
  let end = lineEnd + 2;
  if (kind !== '$' && kind !== '*') return { reply: kind === '-' ? new Error(line) : line, end };
  const length = Number(line);
  if (!(length >= 0)) return { reply: null, end };
  if (kind === '$')
    return text.length < end + length + 2 ? undefined : { reply: text.slice(end, end + length), end: end + length + 2 };
  const reply: Reply[] = [];
  while (reply.length < length) {
    const item = parse(text, end);
    if (item === undefined) return undefined;
    reply.push(item.reply);
    ({ end } = item);
  }
  return { reply, end };
}

export const encode = (command: Command): string =>
  `*${command.length}\r\n${command.map((word) => `$${Buffer.byteLength(`${word}`)}\r\n${word}\r\n`).join('')}`;

export interface Login {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
}

/** Resolves with one reply for each command, also if that is an error. Rejects if the server does not answer or refuses the login. */
export async function send({ host, port, user, password }: Login, ...commands: Command[]): Promise<Reply[]> {
  const socket = connect({ host, port }).setEncoding('latin1');
  socket.setTimeout(ANSWER_MS, () => socket.destroy(silent()));
  socket.write([['AUTH', user, password], ...commands].map(encode).join(''));
  const replies: Reply[] = [];
  let text = '';
  for await (const chunk of socket as AsyncIterable<string>) {
    text += chunk;
    for (let next = parse(text, 0); next !== undefined; next = parse(text, 0)) {
      replies.push(next.reply);
      text = text.slice(next.end);
    }
    if (replies[0] instanceof Error) throw replies[0];
    if (replies.length > commands.length) return replies.slice(1);
    if (text.length > MAX_BYTES) break;
  }
  throw closed();
}

/** Like `send`, but it rejects if a command fails, also inside a transaction. */
export async function mustSend(login: Login, ...commands: Command[]): Promise<Reply[]> {
  const replies = await send(login, ...commands);
  const failure = replies.flatMap((reply) => reply).find((reply) => reply instanceof Error);
  if (failure !== undefined) throw failure;
  return replies;
}

/** A connection that stays open, and waits for answers as long as they take. */
export class Connection {
  /** Resolves when it has ended. */
  readonly closed: Promise<unknown>;
  readonly #socket: Socket;
  readonly #waiting: ((reply: Reply) => void)[] = [];

  constructor({ host, port }: Pick<Login, 'host' | 'port'>) {
    let text = '';
    let failure: Error = closed();
    this.#socket = connect({ host, port, noDelay: true }).setEncoding('latin1');
    this.#socket.on('error', (error) => (failure = error));
    this.#socket.on('data', (chunk: string) => {
      text += chunk;
      for (let next = parse(text, 0); next !== undefined; next = parse(text, 0)) {
        text = text.slice(next.end);
        this.#waiting.shift()?.(next.reply);
      }
    });
    this.closed = new Promise((resolve) => this.#socket.on('close', resolve));
    this.#socket.on('close', () => {
      for (const answer of this.#waiting.splice(0)) answer(failure);
    });
  }

  /** Rejects if a command fails. */
  async ask(...commands: Command[]): Promise<Reply[]> {
    if (this.#socket.destroyed) throw closed();
    this.#socket.write(commands.map(encode).join(''));
    const replies = await Promise.all(commands.map(() => new Promise<Reply>((answer) => this.#waiting.push(answer))));
    const failure = replies.find((reply) => reply instanceof Error);
    if (failure !== undefined) throw failure;
    return replies;
  }

  close(): void {
    this.#socket.destroy();
  }
}

/** A server gives this answer to most commands once a script has run for 5 seconds. Until then, it gives none. */
export const isBusy = (reply: unknown): boolean =>
  // eslint-disable-next-line local/no-reading-messages -- the first word is Redis' code of the error
  reply instanceof Error && reply.message.startsWith('BUSY ');

/** The value in an answer to CONFIG GET with one name. */
export const settingOf = (reply: Reply | undefined): string | undefined =>
  Array.isArray(reply) && typeof reply[1] === 'string' ? reply[1] : undefined;

/** The fields of an answer to INFO. */
export const fieldsOf = (info: Reply | undefined): ReadonlyMap<string, string> =>
  new Map(
    [...(typeof info === 'string' ? info : '').matchAll(/^(\w+):(.*)/gm)].map(([, key = '', value = '']) => [
      key,
      value,
    ]),
  );
