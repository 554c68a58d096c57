/**
 * A whole create, through the shipped engine against the practice cloud of `--profile lab` in real time (droplets boot in 3 s, images
 * are pulled in 2 s): its wall time against the longest chain of delays that the practice cloud put in, none of which overlaps
 * another.
 */
import { SPEC, context, inLaboratory } from './laboratory.mjs';

const MAX_S = 45;

/** The heaviest set of delays in which each begins after the one before has ended: no product could be faster. */
export function longestChain(delays) {
  const sorted = [...delays].sort((a, b) => a.to - b.to);
  const best = [0]; // best[i]: heaviest chain among the first i
  for (const [index, delay] of sorted.entries()) {
    let low = 0;
    let high = index;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (sorted[middle - 1].to <= delay.from) low = middle;
      else high = middle - 1;
    }
    best.push(Math.max(best[index], best[low] + delay.to - delay.from));
  }
  return best.at(-1);
}

export async function measure() {
  return await inLaboratory({ speed: 1, options: ['--profile', 'lab'] }, async ({ call, operator }) => {
    const started = performance.now();
    const cluster = await operator.clusters.create(SPEC, context);
    const wall = (performance.now() - started) / 1000;
    const chain = longestChain((await call('GET', '/practice/ledger')).delays) / 1000;
    const running = cluster.units.filter((unit) => unit.active === 'active').length;
    await operator.clusters.destroy(cluster.id, context);
    return [
      { name: 'create, lab profile: wall time', value: wall, unit: 's', limit: MAX_S, note: `${running} rows active` },
      { name: 'create, lab profile: longest chain of delays', value: chain, unit: 's' },
      { name: 'create, lab profile: wall time / chain', value: wall / chain, unit: '×' },
    ];
  });
}
