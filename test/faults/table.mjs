/** The method and the totals of a run, as they stand in docs/development/tests.md. */
import os from 'node:os';
import { FAILURES } from './cells.mjs';

const row = (cells) => `| ${cells.join(' | ')} |`;
const hasFailed = ({ problem }) => problem !== undefined;

const METHOD = `## Create, replace and destroy

\`npm run faults\` injects failures while a Deis V1 cluster is created, a node is replaced and the cluster is destroyed. It runs the shipped bundle against the practice cloud. \`--table FILE\` writes this section.

- **create, replace, destroy:** each run breaks one call that changes the account, or one step that asks the account or the nodes, with each failure that applies: ${FAILURES.join(', ')}. A step that only reads the account gets one failure of each sort. A run in which nothing broke counts as failed.
- **killed:** the window's process is killed at a random moment.
- **two windows:** two operations run at once.
- **malformed:** the API, fleet, etcd and \`/proc\` give damaged replies.

After a break, Resume Setup must give exactly the planned cluster. Destroy Cluster must leave nothing of it, and everything that was in the account before. A separate client checks the account and the practice cloud's ledger.
`;

const GROUPS = ['create', 'replace', 'destroy', 'killed', 'two windows', 'malformed'];

export function describeTable(results, { seed, tookS, only }) {
  const lines = [METHOD];
  if (only.length > 0) lines.push(`This run was limited to ${only.map((text) => `\`${text}\``).join(', ')}.`, '');
  lines.push(row(['What', 'Runs', 'Failed']), row(['---', '---', '---']));
  for (const group of GROUPS) {
    const own = results.filter((result) => result.group === group);
    const runs = own.reduce((sum, { count = 1 }) => sum + count, 0);
    if (own.length > 0) lines.push(row([group, runs, own.filter(hasFailed).length]));
  }
  const failed = results.filter(hasFailed).map(({ group, name }) => `- Failed: \`${group}: ${name}\``);
  if (failed.length > 0) lines.push('', ...failed);
  const [cpu] = os.cpus();
  lines.push(
    '',
    `Seed ${seed}, ${tookS} s on ${os.availableParallelism()} cores${cpu === undefined ? '' : ` (${cpu.model.trim()})`}.`,
    '',
  );
  return lines.join('\n');
}
