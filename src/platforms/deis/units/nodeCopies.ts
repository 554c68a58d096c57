/** What the nodes themselves keep of their units. Without quorum, fleet and the controller can't tell it. */
import { splitLines } from '../../../core/parse/lines';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run } from '../../../core/ports/step';
import { readMachines } from '../../../core/provision/readMachines';
import { runCommand } from '../../../core/ssh/command';
import { onEachNode } from '../../../core/ssh/nodes';
import { parseProcessUnit } from '../model/processUnits';

/** fleet writes the file of each unit that it loads on a node. */
const FOLDER = '/run/fleet/units';

/** The results of the nodes that answer. Those that are off are not asked, because that would take long. */
async function askNodes<T>(run: Run, ask: (node: NodeConnection) => Promise<T>): Promise<{ name: string; value: T }[]> {
  const off = (await readMachines(run).catch(() => [])).filter(({ status }) => status === 'off');
  const scope = run.journal.data.nodes.flatMap(({ name, instanceId }) =>
    off.some(({ id }) => id === instanceId) ? [] : name,
  );
  return (await onEachNode({ ...run, scope }, ask)).filter((outcome) => 'value' in outcome);
}

/** Undefined if no node that answers has the unit. */
export async function readLoadedFile(run: Run, unit: string): Promise<string | undefined> {
  const [first] = await askNodes(run, (node) => runCommand(node, ['cat', `${FOLDER}/${unit}`], { signal: run.signal }));
  return first?.value;
}

/** The last lines in the journals of an app's processes, by time. Undefined if no node answers. */
export async function readJournals(run: Run, app: string, lines: number): Promise<string | undefined> {
  const { signal } = run;
  const answers = await askNodes(run, async (node) => {
    const units = splitLines(await runCommand(node, ['ls', FOLDER], { signal }));
    const own = units.filter((unit) => parseProcessUnit(unit)?.app === app).flatMap((unit) => ['-u', unit]);
    if (own.length === 0) return [];
    const command = ['journalctl', ...own, '-n', String(lines), '-o', 'short-iso', '--all', '--no-pager'];
    return splitLines(await runCommand(node, command, { signal })).filter((line) => !line.startsWith('-- '));
  });
  if (answers.length === 0) return undefined;
  const timeOf = (line: string): string => line.slice(0, 19);
  const all = answers.flatMap(({ value }) => value).sort((a, b) => timeOf(a).localeCompare(timeOf(b)));
  return all
    .slice(-lines)
    .map((line) => `${line}\n`)
    .join('');
}
