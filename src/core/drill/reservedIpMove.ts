import { moveAway } from '../reservedIp/moveReservedIp';
import { holderOf, readReservedIp, readSettled } from '../reservedIp/readReservedIp';
import { formatDuration } from '../model/format';
import { readExactTime } from '../steps/poll';
import type { Run } from '../ports/step';
import type { ReservedIpReport } from './drillReport';

/** The drill goes on without a move after this time. */
const MAX_WAIT_MS = 3 * 60_000;
/** The API allows 250 calls a minute. */
const POLL_MS = 1_000;

/**
 * What becomes of the reserved IP in a drill. One that moves by itself is left to the cluster, so the drill measures a real fail-over.
 * Another one is moved first, as before any planned power-off.
 */
export class ReservedIpMove {
  #report: ReservedIpReport | undefined;

  constructor(
    private readonly run: Run,
    private readonly off: readonly string[],
  ) {}

  /** Undefined: its node stayed on, or the cluster has none. */
  get report(): ReservedIpReport | undefined {
    return this.#report;
  }

  async beforePowerOff(): Promise<void> {
    const { run, off } = this;
    const ip = await readSettled(run);
    const from = holderOf(run, ip)?.name;
    if (ip === undefined || from === undefined || !off.includes(from)) return;
    const by = run.journal.data.reservedIp?.movesByItself === true ? 'cluster' : 'extension';
    this.#report = { address: ip.address, by, from, to: null, seconds: null };
    if (by === 'cluster') return;
    const startedAt = await readExactTime(run.provider.clock, run.signal);
    await this.#check((await moveAway(run, from, off)) ?? startedAt);
  }

  async afterPowerOff(offAt: number): Promise<void> {
    const { clock } = this.run.provider;
    while (this.#report?.by === 'cluster' && this.#report.to === null && clock.now() - offAt < MAX_WAIT_MS) {
      await this.#check(offAt).catch(() => undefined); // The API may answer the next time.
      await clock.sleep(POLL_MS, this.run.signal);
    }
  }

  async #check(since: number): Promise<void> {
    const { run, off } = this;
    const ip = await readReservedIp(run);
    const to = holderOf(run, ip)?.name;
    if (this.#report === undefined || to === undefined || off.includes(to) || ip?.isLocked === true) return;
    const ms = (await readExactTime(run.provider.clock, run.signal)) - since;
    this.#report = { ...this.#report, to, seconds: Math.max(0, Math.round(ms / 100) / 10) };
  }
}

export function describeReservedIpMove({ by, from, to, seconds }: ReservedIpReport): string {
  if (to === null || seconds === null) return `The reserved IP did not move away from ${from}.`;
  const time = formatDuration(Math.max(1, seconds) * 1000);
  return by === 'cluster'
    ? `The cluster moved the reserved IP from ${from} to ${to}, ${time} after the power-off.`
    : `The reserved IP moved from ${from} to ${to} in ${time}, before the power-off. After a real crash, visitors get no answer until the extension moves the address, which it does only while VS Code is open.`;
}
