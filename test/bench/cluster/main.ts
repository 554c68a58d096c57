/** Runs in the rig, and prints the rows of the bench as JSON. Arguments: the number of runs, then the parts to skip. */
import { readFileSync } from 'node:fs';
import { availableParallelism, cpus, loadavg } from 'node:os';
import * as v from 'valibot';
import { image } from '../../cluster/rig/nodes';
import type { Cost } from './cost';
import { takeDatabaseFigures } from './database';
import { takeFirstDeploys } from './firstDeploy';
import { takeFolderFigures } from './folder';
import { PARTS, RECOVERY_SECONDS, takeFigures, type Figures } from './figures';
import { createWithPlainCommands } from './plain';
import { createWithProduct } from './product';
import { ratio, s, type Goal, type Pair } from './ratio';
import { takeRedisFigures } from './redis';

const count = v.parse(v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(9)), Number(process.argv[2]));
const skipped = v.parse(v.array(v.picklist(PARTS)), process.argv.slice(3));

// /proc/cpuinfo of a virtual machine often names only the brand, so the family and the model are added.
const model = /^cpu family\s*: (\d+)\nmodel\s*: (\d+)/m.exec(readFileSync('/proc/cpuinfo', 'utf8'));
const processor = {
  name: 'processor',
  value: availableParallelism(),
  unit: 'cores',
  note: `${cpus()[0]?.model ?? 'unknown'}${model ? `, family ${model[1]}, model ${model[2]}` : ''}; load before the run: ${loadavg()[0]?.toFixed(1)}`,
};

await image.build();
const runs: { plain: Figures; ours: Figures }[] = [];
for (let run = 1; run <= count && !skipped.includes('apps'); run++) {
  // The slow parts are measured in the last run only.
  const parts = PARTS.filter((part) => !skipped.includes(part) && (part === 'rate' || run === count));
  const plainParts = parts.filter((part) => part !== 'rate');
  runs.push({
    plain: await takeFigures(`run ${run}, plain commands`, createWithPlainCommands, plainParts),
    ours: await takeFigures(`run ${run}, product`, createWithProduct, parts),
  });
}
const firstDeploys = skipped.includes('first') ? [] : await takeFirstDeploys(count);
const database = skipped.includes('database') ? undefined : await takeDatabaseFigures(count, skipped);
const folder = skipped.includes('folder') ? [] : await takeFolderFigures();
const redis = skipped.includes('redis') ? [] : await takeRedisFigures(count);

/** One figure of both contenders, from each run that has it. */
const pairsOf = <T>(pick: (figures: Figures) => T | undefined): Pair<T>[] =>
  runs.flatMap((run) => {
    const ours = pick(run.ours);
    const plain = pick(run.plain);
    return ours === undefined || plain === undefined ? [] : { ours, plain };
  });

function failures(during: string, pick: (figures: Figures) => Figures['config']) {
  const pairs = pairsOf(pick);
  const sum = (side: 'ours' | 'plain', what: 'sent' | 'failed'): number =>
    pairs.reduce((total, pair) => total + pair[side][what], 0);
  const value = sum('ours', 'failed');
  const outOf = sum('ours', 'sent');
  const note = `of ${outOf}; plain: ${sum('plain', 'failed')} of ${sum('plain', 'sent')}`;
  return pairs.length === 0 ? [] : [{ name: `failed GETs during ${during}`, value, unit: '', limit: 0, outOf, note }];
}

/** The whole time, and the processor time that was used during it. */
function costs<T>(name: string, pairs: Pair<T>[], pick: (figures: T) => Cost, goal: Goal) {
  const of = (part: keyof Cost) =>
    pairs.map(({ ours, plain }) => ({ ours: pick(ours)[part], plain: pick(plain)[part] }));
  return [...ratio(name, of('seconds'), goal), ...ratio(`${name}: processor time`, of('processorSeconds'), {})];
}

/** Plain Docker waits a fixed time, so the ratio is higher on a slower computer. This is the highest that was recorded. */
const DEPLOY = { recorded: 1.06, margin: 1.15 };

const rates = runs.flatMap(({ ours }) => ours.rates ?? []);
const transactions = database?.rates ?? [];
const whole = (rate: number): string => rate.toFixed(0);
const rows = [
  ...costs('create on this computer', runs, ({ create }) => create, { recorded: 1.31 }),
  ...costs('Express with a database: first deploy', firstDeploys, ({ first }) => first, { recorded: 2.27 }),
  ...costs('Express with a database: one changed line', firstDeploys, ({ change }) => change, DEPLOY),
  ...costs('deploy after one changed file', runs, ({ deploy }) => deploy, DEPLOY),
  ...ratio('GETs a second through a router', rates, { recorded: 0.61, isMinimum: true }, whole),
  ...failures('deploys', ({ deploy }) => deploy.visits),
  ...failures('a config change', ({ config }) => config),
  ...failures('the loss of two nodes', ({ loss }) => loss?.visits),
  ...pairsOf(({ loss }) => loss?.seconds).map(({ ours, plain }) => ({
    name: 'full number of processes after it',
    value: ours,
    unit: 's',
    limit: 45,
    note: `plain: ${s(plain)}; the wait ends after ${RECOVERY_SECONDS} s`,
  })),
  ...pairsOf(({ memory }) => memory).map(({ ours, plain }) => ({
    name: 'anonymous memory of an idle node',
    value: ours,
    unit: 'MB',
    limit: 150,
    note: `plain: ${plain.toFixed(0)} MB`,
  })),
  ...pairsOf(({ refresh }) => refresh).flatMap(({ ours: { few, many }, plain }) => [
    {
      name: 'refresh, 100 apps / 10 apps: time',
      value: many.seconds / few.seconds,
      unit: '×',
      limit: 3,
      note: `${s(many.seconds)} / ${s(few.seconds)}; plain: ${s(plain.many.seconds)} / ${s(plain.few.seconds)}`,
    },
    {
      name: 'refresh, 100 apps: calls',
      value: many.calls,
      unit: '',
      limit: few.calls,
      note: 'the limit is the number with 10 apps',
    },
  ]),
  ...ratio('pgbench, beside four plain standbys', transactions, { recorded: 0.71, isMinimum: true }, whole),
  ...ratio(
    'pgbench, beside one plain server',
    transactions.map(({ ours, single }) => ({ ours, plain: single })),
    { recorded: 0.25, isMinimum: true },
    whole,
  ),
  ...(database?.rows ?? []),
  ...folder,
  ...redis,
  processor,
];
process.stdout.write(JSON.stringify(rows));
