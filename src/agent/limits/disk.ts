/** Docker has no quota for containers on ext4. So this guard removes the container that is filling the disk, while deploys still have room. */
import { statfsSync } from 'node:fs';
import { formatSize } from '../../core/model/format';
import { removeFromDocker } from '../docker/api';
import { LIMITS } from '../../protocol/rules';
import { MB } from './budget';
import type { Report } from './workloads';
import { measureWritten, type Unit, type Written } from './written';

/** `reserve` stays free, or up to three times as much on a large disk. An app that holds less than `harmless` is never blamed. */
const RULES = {
  bytes: { reserve: 3 * LIMITS.diskReserveBytes, harmless: 64 * MB, describe: formatSize },
  files: { reserve: 100_000, harmless: 5_000, describe: (count: number) => `${count} files` },
};

function readRoom(unit: Unit): { free: number; total: number } {
  const { bavail, blocks, bsize, ffree, files } = statfsSync('/var/lib/docker');
  return unit === 'bytes' ? { free: bavail * bsize, total: blocks * bsize } : { free: ffree, total: files };
}

/** The growing containers of the app that has written most while the disk lost `lost`. None if something else fills the disk. */
export function findFillers(unit: Unit, before: readonly Written[], now: readonly Written[], lost: number): Written[] {
  const growthOf = ({ id, amount }: Written): number => amount - (before.find((old) => old.id === id)?.amount ?? 0);
  const ownerOf = ({ id, process }: Written): string => process?.app ?? id;
  const sum = (list: Written[], of: (each: Written) => number) => list.reduce((total, each) => total + of(each), 0);
  const [worst = []] = [...new Set(now.map(ownerOf))]
    .map((owner) => now.filter((each) => ownerOf(each) === owner && growthOf(each) > lost / 100))
    .filter((own) => sum(own, ({ amount }) => amount) >= RULES[unit].harmless)
    .sort((a, b) => sum(b, growthOf) - sum(a, growthOf));
  // Up to nine local nodes share one disk.
  return sum(worst, growthOf) >= lost / 10 ? worst : [];
}

export class DiskGuard {
  #written: Written[] = [];
  /** The most that was free since the containers were measured. */
  #mostFree: number | undefined;

  constructor(
    private readonly unit: Unit,
    private readonly report: Report,
  ) {}

  /** Measuring is slow, so it is repeated only when an eighth of the free space has gone. */
  async run(): Promise<void> {
    const { reserve, harmless, describe } = RULES[this.unit];
    const { free, total } = readRoom(this.unit);
    const isFirst = this.#mostFree === undefined;
    const lost = (this.#mostFree ?? free) - free;
    if (lost < 0) this.#mostFree = free;
    if (!isFirst && lost < Math.max(harmless / 2, free / 8)) return;

    const before = this.#written;
    this.#written = await measureWritten(this.unit, before);
    this.#mostFree = free;
    const left = readRoom(this.unit).free;
    const wanted = Math.min(total / 3, Math.max(reserve, Math.min(total / 10, 3 * reserve)));
    if (left >= wanted) return;

    const ended = this.#written.filter(({ hasEnded, amount }) => hasEnded && amount >= harmless / 4);
    // If the agent starts on a full disk, nothing can grow any more. Then size decides.
    const fillers = isFirst
      ? findFillers(this.unit, [], left < wanted / 3 ? this.#written : [], total)
      : findFillers(this.unit, before, this.#written, lost);
    const areEndedEnough = ended.reduce((sum, { amount }) => sum + amount, left) >= wanted + lost;
    const doomed = new Set(ended);
    for (const each of fillers.filter(({ hasEnded }) => hasEnded || !areEndedEnough)) {
      const detail = `It had written ${describe(each.amount)}, and its node had room for only ${describe(left)} more. Keep data in a database or an object store, and write logs to standard output.`;
      this.report(each.process, 'disk', detail);
      if (each.workload?.isConfined === false) continue;
      each.workload?.group.kill();
      doomed.add(each);
    }
    await Promise.all([...doomed].map(({ id }) => removeFromDocker(`/containers/${id}`, { force: true, v: true })));
  }
}
