/** Breaks a Swarm cluster of real nodes for half an hour, or twice. */
import { whyNoMachines } from '../../../scripts/base/needs.mjs';
import { runInRig } from '../../../scripts/cluster/runInRig.mjs';

const MINUTES = 30;
const REDIS_MINUTES = 9;

const median = (numbers) => numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)];

async function runRedisFaults({ short, seed }) {
  const { rounds, of } = await runInRig('test/faults/cluster/redis.ts', [short ? 0 : REDIS_MINUTES, seed], []);
  const describe = ({ name, lost, pause, problem }) => `${name}: ${lost} lost, ${problem ?? `${pause} s without jobs`}`;
  const failures = rounds.filter(({ lost, problem }) => lost > 0 || problem !== undefined).map(describe);
  console.log(`
${rounds.map(describe).join('\n')}
Lost BullMQ jobs: ${rounds.reduce((sum, { lost }) => sum + lost, 0)} of ${of}

${rounds.length - failures.length} passed, ${failures.length} failed, seed ${seed}`);
  return { passed: rounds.length - failures.length, failed: failures.length, skipped: 0, failures };
}

/** Resolves with {passed, failed, skipped, failures}. Each round counts as one, and so do each count of losses, the job and the final destroy. */
export async function runClusterFaults({ short, seed, only }) {
  const reason = whyNoMachines();
  if (reason !== undefined) {
    console.log(`Skipped: ${reason}.`);
    return { passed: 0, failed: 0, skipped: 1 };
  }
  if (only.includes('redis')) return await runRedisFaults({ short, seed });
  const { rounds, job, destroyProblem, requests, changes, losses } = await runInRig('test/faults/cluster/main.ts', [
    short ? 0 : MINUTES,
    seed,
  ]);
  const checks = [
    ...rounds,
    ...losses,
    { name: 'the scheduled job', problem: job.problem },
    { name: 'Destroy Cluster', problem: destroyProblem },
  ];
  const failures = checks.flatMap(({ name, problem }) => (problem === undefined ? [] : `cluster: ${name}: ${problem}`));
  const kinds = rounds.flatMap((round) => round.kinds);
  const counted = [...new Set(kinds)].map((kind) => `${kinds.filter((each) => each === kind).length} × ${kind}`);
  const seconds = rounds.flatMap((round) => round.seconds ?? []);
  const pauses = rounds.flatMap((round) => round.pause ?? []);
  const lost = losses.map(({ name, lost = '-', of = '-' }) => `Lost ${name}: ${lost} of ${of}`);
  const writes = `Longest pause of a round's writes: median ${median(pauses) ?? '-'} s, at most ${Math.max(0, ...pauses)} s\n`;
  console.log(`
Faults: ${counted.join(', ')}
Acknowledged: ${changes.releases} deploys, ${changes.values} values, ${changes.domains} domains. Failed changes: ${changes.refused}
${lost.join('\n')}
Failed requests at the other routers: ${requests.failed} of ${requests.sent}
Scheduled job: ${job.due} due, ${job.ran} ran, ${job.missed} missed (the cluster shows ${job.shownAsMissed ?? '-'} as missed). ${job.problem ?? 'None ran twice or overlapped.'}
Whole again after: median ${median(seconds) ?? '-'} s, at most ${Math.max(0, ...seconds)} s
${pauses.length === 0 ? '' : writes}
${checks.length - failures.length} passed, ${failures.length} failed, seed ${seed}`);
  return { passed: checks.length - failures.length, failed: failures.length, skipped: 0, failures };
}
