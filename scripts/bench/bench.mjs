#!/usr/bin/env node
/**
 * `npm run bench [-- --json] [-- NAME…]`: the product's measures against their limits; exit code 1 when one is missed or is
 * not a positive number.
 * Each measure is a file in test/bench that exports `measure()`: it resolves with rows {name, value, unit, note?}, which may
 * have the fields of verdict.mjs.
 * One that exports `isOnRequest` runs only when it is named.
 */
import '../shared/dependencies.mjs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { isMet, limitOf, verdictOf } from './verdict.mjs';
import { globSync } from '../shared/files.mjs';
import { ROOT } from '../shared/root.mjs';
import '../../test/electronCrypto.cjs';

const { values, positionals } = parseArgs({ allowPositionals: true, options: { json: { type: 'boolean' } } });
const files = globSync(path.join(ROOT, 'test', 'bench'), (name) => name.endsWith('.bench.mjs')).filter(
  (file) => positionals.length === 0 || positionals.some((name) => path.basename(file).includes(name)),
);

const rows = [];
for (const file of files) {
  const { measure, isOnRequest = false } = await import(pathToFileURL(file).href);
  if (isOnRequest && positionals.length === 0) continue;
  console.error(`Measuring ${path.basename(file, '.bench.mjs')} …`);
  for (const row of await measure()) rows.push({ ...row, limit: limitOf(row), isMet: isMet(row) });
}

const show = (number) => (Number.isFinite(number) && !Number.isInteger(number) ? number.toFixed(2) : String(number));
if (values.json === true) {
  console.log(JSON.stringify(rows, undefined, 2));
} else {
  const cells = rows.map((row) => [
    row.name,
    `${show(row.value)} ${row.unit}`,
    row.limit === undefined ? '' : `${row.isMinimum ? '≥' : '≤'} ${show(row.limit)} ${row.unit}`,
    row.recorded === undefined ? '' : show(row.recorded),
    verdictOf(row),
    row.note ?? '',
  ]);
  const table = [['measure', 'value', 'limit', 'recorded', '', 'note'], ...cells];
  const widths = table[0].map((_, column) => Math.max(...table.map((row) => row[column].length)));
  for (const row of table)
    console.log(
      row
        .map((cell, column) => cell.padEnd(widths[column]))
        .join('  ')
        .trimEnd(),
    );
}
process.exitCode = rows.length > 0 && rows.every((row) => row.isMet) ? 0 : 1;
