/** Reads the `cron` list of app.json. Other tools use the same file name, so nothing in the file can fail a deploy. */
import { parseTree, printParseErrorCode, type Node, type ParseError } from 'jsonc-parser';
import { quoted } from '../../../core/model/nameRules';
import type { JobDefinition } from '../../../protocol/jobs';
import { commandProblem, LIMITS } from '../../../protocol/rules';
import { scheduleProblem } from './schedule';
import { reportIfUnexpected } from '../../system/unexpected';

const FIELDS = ['command', 'schedule', 'maintenance', 'concurrency_policy'];
const MAX_WARNINGS = 10;

type Warn = (place: { readonly offset: number }, text: string) => void;

/** As in Dokku, the case of a key is ignored, the last of two equal keys counts, and null is the same as no value. */
function fieldsOf({ type, children = [] }: Node): Map<string, Node> {
  const fields = new Map<string, Node>();
  for (const { children: [key, value] = [] } of type === 'object' ? children : [])
    if (value !== undefined && value.type !== 'null') fields.set(String(key?.value).toLowerCase(), value);
  return fields;
}

const textOf = (node: Node | undefined): string => (typeof node?.value === 'string' ? node.value.trim() : '');

function readEntry(entry: Node, warn: Warn): Omit<JobDefinition, 'name'> | undefined {
  const fields = fieldsOf(entry);
  const command = textOf(fields.get('command'));
  const schedule = textOf(fields.get('schedule')).replace(/\s+/g, ' ');
  const isPaused: unknown = fields.get('maintenance')?.value ?? (fields.has('maintenance') ? undefined : false);
  const problems = {
    command: command === '' ? 'It needs a "command" string.' : commandProblem(command, LIMITS.jobCommand),
    schedule: schedule === '' ? 'It needs a "schedule" string.' : scheduleProblem(schedule),
    maintenance: typeof isPaused === 'boolean' ? undefined : '"maintenance" must be true or false.',
  };
  for (const [name, problem] of Object.entries(problems)) {
    if (problem === undefined) continue;
    warn(fields.get(name) ?? entry, `This job is not scheduled. ${problem}`);
    return undefined;
  }
  for (const [name, value] of fields) {
    if (!FIELDS.includes(name)) warn(value, `A job has no field ${quoted(name)}, so it is ignored.`);
    if (name === 'concurrency_policy' && value.value !== 'forbid')
      warn(value, '"concurrency_policy" is ignored, because a job always waits for its previous run.');
  }
  return { command, schedules: isPaused === true ? [] : [schedule] };
}

function readList(text: string, warn: Warn): Node[] {
  const errors: ParseError[] = [];
  let root: Node | undefined;
  try {
    root = parseTree(text, errors, { allowTrailingComma: true, allowEmptyContent: true });
  } catch (error) {
    if (!(error instanceof RangeError)) reportIfUnexpected(error);
    warn({ offset: 0 }, 'The JSON is nested too deeply, so no jobs are scheduled.');
  }
  const [error] = errors;
  if (error !== undefined) {
    const reason = printParseErrorCode(error.error).replace(/\B[A-Z]/g, ' $&');
    warn(error, `This is not valid JSON (${reason.toLowerCase()}), so no jobs are scheduled.`);
    return [];
  }
  if (root !== undefined && root.type !== 'object') warn(root, 'This is not a JSON object, so no jobs are scheduled.');
  const list = root && fieldsOf(root).get('cron');
  if (list === undefined || list.type === 'array') return list?.children ?? [];
  warn(list, '"cron" is not a list, so no jobs are scheduled. Put the jobs in square brackets.');
  return [];
}

export function parseAppJson(text: string): { jobs: JobDefinition[]; warnings: string[] } {
  const warnings: string[] = [];
  const warn: Warn = ({ offset }, problem) => {
    if (warnings.length < MAX_WARNINGS)
      warnings.push(`app.json, line ${text.slice(0, offset).split(/\r\n?|\n/).length}: ${problem}`);
  };
  const entries = readList(text, warn);
  const excess = entries[LIMITS.jobs];
  if (excess !== undefined) warn(excess, `The limit is ${LIMITS.jobs} jobs, so the rest of the list is not scheduled.`);
  const jobs: JobDefinition[] = [];
  for (const [index, entry] of entries.slice(0, LIMITS.jobs).entries()) {
    const job = readEntry(entry, warn);
    if (job === undefined) continue;
    const same = jobs.find(({ command }) => command === job.command);
    if (same === undefined) jobs.push({ name: `cron.${index + 1}`, ...job });
    else same.schedules = [...new Set([...same.schedules, ...job.schedules])];
  }
  return { jobs, warnings };
}
