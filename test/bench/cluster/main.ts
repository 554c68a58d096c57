/** Runs in the rig, and prints the rows of the bench as JSON. */
import { image } from '../../cluster/rig/nodes';
import { takeFigures } from './figures';
import { createWithPlainCommands } from './plain';
import { createWithProduct } from './product';
import type { Visits } from './visitors';

await image.build();
const plain = await takeFigures('plain commands', createWithPlainCommands);
const ours = await takeFigures('product', createWithProduct);

const s = (seconds: number): string => `${seconds.toFixed(seconds < 1 ? 3 : 1)} s`;

const ratio = (name: string, own: number, other: number, limit: number) => ({
  ...{ name, value: own / other, unit: '× plain', limit },
  note: `${s(own)}; plain: ${s(other)}`,
});

const failures = (during: string, own: Visits, other: Visits) => ({
  ...{ name: `failed GETs during ${during}`, value: own.failed, unit: '', limit: 0, outOf: own.sent },
  note: `of ${own.sent}; plain: ${other.failed} of ${other.sent}`,
});

const rows = [
  ratio('create on this computer', ours.create, plain.create, 1.3),
  ratio('deploy after one changed file', ours.deploy.seconds, plain.deploy.seconds, 1.5),
  failures('deploys', ours.deploy.visits, plain.deploy.visits),
  failures('a config change', ours.config, plain.config),
  failures('the loss of two nodes', ours.loss.visits, plain.loss.visits),
  {
    name: 'full number of processes after it',
    value: ours.loss.seconds,
    unit: 's',
    limit: 45,
    note: `plain: ${s(plain.loss.seconds)}`,
  },
  {
    name: 'anonymous memory of an idle node',
    value: ours.memory,
    unit: 'MB',
    limit: 150,
    note: `plain: ${plain.memory.toFixed(0)} MB`,
  },
  {
    ...{ name: 'refresh, 100 apps / 10 apps: time', value: ours.many.seconds / ours.few.seconds, unit: '×', limit: 3 },
    note: `${s(ours.many.seconds)} / ${s(ours.few.seconds)}; plain: ${s(plain.many.seconds)} / ${s(plain.few.seconds)}`,
  },
  {
    name: 'refresh, 100 apps: calls',
    value: ours.many.calls,
    unit: '',
    limit: ours.few.calls,
    note: 'the limit is the number with 10 apps',
  },
];
process.stdout.write(JSON.stringify(rows));
