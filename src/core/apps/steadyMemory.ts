/** Memory differs at each reading, and a row that changes is drawn again. So the tree gets a figure that follows only clear changes. */
import type { App } from '../model/cluster/apps';

const LEAST_CHANGE = { share: 0.15, mb: 8 };
/** A garbage collector can halve a process within seconds. */
const HOLD_MS = 60_000;

interface Shown {
  readonly memoryMb: number;
  readonly at: number;
  readonly processes: string;
}

export class SteadyMemory {
  #shown = new Map<string, Shown>();

  /** `processesOf` gives a fingerprint of an app's processes. When that changes, its row is drawn again anyway. */
  apply(apps: readonly App[], now: number, processesOf: (app: string) => string): App[] {
    const before = this.#shown;
    this.#shown = new Map();
    return apps.map((app) => {
      if (app.memoryMb === undefined) return app;
      const read = { memoryMb: app.memoryMb, at: now, processes: processesOf(app.id) };
      const last = before.get(app.id);
      const shown = last === undefined || isOutdated(last, read) ? read : last;
      this.#shown.set(app.id, shown);
      return { ...app, memoryMb: shown.memoryMb };
    });
  }
}

function isOutdated(last: Shown, read: Shown): boolean {
  const least = Math.max(LEAST_CHANGE.mb, LEAST_CHANGE.share * last.memoryMb);
  const hasMoved = Math.abs(read.memoryMb - last.memoryMb) > least && read.at - last.at >= HOLD_MS;
  return hasMoved || read.processes !== last.processes;
}
