import type { UnitInstance } from '../../../../../src/core/model/cluster/snapshot';

type State = Pick<UnitInstance, 'active' | 'sub'>;

interface Life {
  readonly firstCrashAt: number;
  /** How long it runs before each further crash. */
  readonly upMs: number;
  readonly crashes: number;
  /** `RestartSec`. 0: the user restarts it. */
  readonly pauseMs?: number;
  /** For the ExecStartPre commands, which look for the image and delete the old container. */
  readonly prepareMs?: number;
}

/** A unit as systemd runs it with Restart=on-failure. After its last crash it stays up. */
export class CrashingUnit {
  readonly #life: Required<Life>;

  constructor(
    readonly name: string,
    life: Life,
  ) {
    this.#life = { pauseMs: 5_000, prepareMs: 1_000, ...life };
  }

  /** When it has last started, or will start. */
  startedAt(now: number): number {
    const { firstCrashAt, upMs, crashes, pauseMs, prepareMs } = this.#life;
    if (now < firstCrashAt) return 0;
    const roundMs = pauseMs + prepareMs + upMs;
    const round = Math.min(crashes - 1, Math.floor((now - firstCrashAt) / roundMs));
    return firstCrashAt + round * roundMs + pauseMs + prepareMs;
  }

  state(now: number): State {
    const missingMs = this.startedAt(now) - now;
    if (missingMs <= 0) return { active: 'active', sub: 'running' };
    return { active: 'activating', sub: missingMs > this.#life.prepareMs ? 'auto-restart' : 'start-pre' };
  }
}
