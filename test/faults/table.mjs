/** The results as the table that stands in the docs. */
import os from 'node:os';
import { FAILURES } from './cells.mjs';

const row = (cells) => `| ${cells.join(' | ')} |`;
const mark = (results) =>
  results.length === 0 ? '–' : results.every(({ problem }) => problem === undefined) ? 'ok' : 'FAILED';

const METHOD = `# Fault tests

\`npm run faults\` runs the shipped bundle against the practice cloud at \`--speed max\`. Each cell breaks one call that changes the account, or one step that asks the account or the nodes. A cell in which nothing broke counts as failed. Then Resume Setup must give exactly the planned cluster, and Destroy Cluster must leave nothing of it and everything that was in the account before. A separate client checks the account and the practice cloud's ledger. \`--only TEXT\` runs a part, \`--table FILE\` writes this page.

A step that makes no remote call has no row. A dash stands for a failure that is not tried: nodes know no quota, only the controller checks a token, an empty reply can't be truncated, and a step that only reads the account gets one failure of each sort.
`;

export function describeTable(results, { seed, tookS, only }) {
  const lines = [METHOD];
  if (only.length > 0) lines.push(`This run was limited to ${only.map((text) => `\`${text}\``).join(', ')}.`, '');
  for (const operation of ['create', 'replace', 'destroy']) {
    const own = results
      .filter(({ group }) => group === operation)
      .map((result) => ({ ...result, parts: result.name.split(' / ') }));
    if (own.length === 0) continue;
    lines.push(`## ${operation[0].toUpperCase()}${operation.slice(1)}`, '');
    lines.push(row(['Effect', ...FAILURES]), row(['---', ...FAILURES.map(() => '---')]));
    for (const effect of new Set(own.map(({ parts }) => parts[0]))) {
      const cells = FAILURES.map((failure) =>
        mark(own.filter(({ parts }) => parts[0] === effect && parts[1] === failure)),
      );
      lines.push(row([effect.replaceAll('*', '\\*'), ...cells]));
    }
    lines.push('');
  }
  lines.push('## Others', '', row(['What', 'Runs', 'Failed']), row(['---', '---', '---']));
  const others = results.filter(({ group }) => ['killed', 'two windows', 'malformed'].includes(group));
  const nameOf = ({ group, name }) => `${group}: ${name.replace(/ \d+$/, '')}`;
  for (const name of new Set(others.map(nameOf))) {
    const own = others.filter((result) => nameOf(result) === name);
    const runs = own.reduce((sum, { count = 1 }) => sum + count, 0);
    lines.push(row([name, runs, own.filter(({ problem }) => problem !== undefined).length]));
  }
  const [cpu] = os.cpus();
  lines.push(
    '',
    `Seed ${seed}, ${tookS} s on ${os.availableParallelism()} cores${cpu === undefined ? '' : ` (${cpu.model.trim()})`}.`,
    '',
  );
  return lines.join('\n');
}
