import type { Ledger, Message } from '../cluster/alertsRecord';
import { newId } from '../cluster/recordStore';
import { Durations, MINUTE, SECOND } from '../system/timing';
import type { ChangeLedger } from './ledgers';
import { REQUEST_MS, type Failure } from './webhook';

/** If the node that has claimed a message dies, another one sends it after this time. */
const CLAIM_MS = REQUEST_MS + 50 * SECOND;
/** Slack allows one message a second, and Discord 30 a minute. */
const SPACING_MS = 2 * SECOND;
const RETRY = { firstMs: 10 * SECOND, longestMs: 10 * MINUTE, longestRequestedMs: 60 * MINUTE } as const;

const pauseFor = (ms: number): Ledger['pause'] => ({ id: newId(), ms });

function withResult(ledger: Ledger, { id }: Message, failure: Failure | undefined): Ledger | undefined {
  if (ledger.outbox[0]?.id !== id) return undefined;
  if (failure === undefined)
    return { ...ledger, outbox: ledger.outbox.slice(1), failure: undefined, pause: pauseFor(SPACING_MS) };
  const { problem, retryAfterMs = 0 } = failure;
  const count = (ledger.failure?.count ?? 0) + 1;
  const backoffMs = Math.min(RETRY.firstMs * 2 ** (count - 1), RETRY.longestMs);
  const requestedMs = Math.min(retryAfterMs, RETRY.longestRequestedMs);
  return { ...ledger, failure: { count, problem }, pause: pauseFor(Math.max(backoffMs, requestedMs)) };
}

/** Delivers the messages of a ledger in order. Every node takes part, because some may be unable to reach the webhook. */
export class Delivery {
  readonly #pauses = new Durations();
  /** It is kept until it is stored, so that an election does not cause a duplicate. */
  #result: { message: Message; failure: Failure | undefined } | undefined;
  #hasFailed = false;

  constructor(private readonly change: ChangeLedger) {}

  /** `seen` may be out of date. */
  async run(seen: Ledger, send: (message: Message) => Promise<Failure | undefined>): Promise<void> {
    if (this.#result === undefined) {
      const message = await this.#claim(seen);
      if (message === undefined) return;
      this.#result = { message, failure: await send(message) };
    }
    const { message, failure } = this.#result;
    this.#hasFailed = failure !== undefined;
    await this.change((ledger) => withResult(ledger, message, failure));
    this.#result = undefined;
  }

  async #claim({ pause, outbox }: Ledger): Promise<Message | undefined> {
    // After a failure, this node lets the others try first.
    const extraMs = this.#hasFailed ? 5 * SECOND : 0;
    const isPaused = pause !== undefined && this.#pauses.longerThan(pause.ms + extraMs, [pause.id]).length === 0;
    if (isPaused || outbox.length === 0) return undefined;
    const claimed = await this.change((ledger) =>
      ledger.pause?.id === pause?.id && ledger.outbox.length > 0 ? { ...ledger, pause: pauseFor(CLAIM_MS) } : undefined,
    );
    return claimed?.outbox[0];
  }
}
