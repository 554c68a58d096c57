/** Reads the `cron` list of app.json. A mistake stops the release, because the app would otherwise lose jobs that run now. */
import { parseTree, printParseErrorCode, type Node, type ParseError } from 'jsonc-parser';
import { quoted } from '../../../core/model/nameRules';
import type { JobDefinition } from '../../../protocol/jobs';
import { commandProblem, LIMITS } from '../../../protocol/rules';
import { AgentError } from '../../errors';
import { scheduleProblem } from './schedule';
import { reportIfUnexpected } from '../../system/unexpected';

const FIELDS = ['command', 'schedule', 'maintenance', 'concurrency_policy'];
const MAX_WARNINGS = 10;

interface Place {
  readonly offset: number;
}

interface Report {
  readonly warn: (place: Place, text: string) => void;
  readonly refuse: (place: Place, text: string) => never;
}

/** As in Dokku, the case of a key is ignored, the last of two equal keys counts, and null is the same as no value. */
function fieldsOf({ type, children = [] }: Node): Map<string, Node> {
  const fields = new Map<string, Node>();
  for (const { children: [key, value] = [] } of type === 'object' ? children : [])
    if (value !== undefined && value.type !== 'null') fields.set(String(key?.value).toLowerCase(), value);
  return fields;
}

const textOf = (node: Node | undefined): string => (typeof node?.value === 'string' ? node.value.trim() : '');

function readEntry(entry: Node, { warn, refuse }: Report): Omit<JobDefinition, 'name'> {
  const fields = fieldsOf(entry);
  const command = textOf(fields.get('command'));
  const schedule = textOf(fields.get('schedule')).replace(/\s+/g, ' ');
  const isPaused: unknown = fields.get('maintenance')?.value ?? (fields.has('maintenance') ? undefined : false);
  const problems = {
    command: command === '' ? 'It needs a "command" string.' : commandProblem(command, LIMITS.jobCommand),
    schedule: schedule === '' ? 'It needs a "schedule" string.' : scheduleProblem(schedule),
    maintenance: typeof isPaused === 'boolean' ? undefined : '"maintenance" must be true or false.',
  };
  for (const [name, problem] of Object.entries(problems))
    if (problem !== undefined) refuse(fields.get(name) ?? entry, `This job can't be scheduled. ${problem}`);
  for (const [name, value] of fields) {
    if (!FIELDS.includes(name)) warn(value, `A job has no field ${quoted(name)}, so it is ignored.`);
    if (name === 'concurrency_policy' && value.value !== 'forbid')
      warn(value, '"concurrency_policy" is ignored, because a job always waits for its previous run.');
  }
  return { command, schedules: isPaused === true ? [] : [schedule] };
}

function readList(text: string, { refuse }: Report): Node[] {
  const errors: ParseError[] = [];
  let root: Node | undefined;
  try {
    root = parseTree(text, errors, { allowTrailingComma: true, allowEmptyContent: true });
  } catch (error) {
    if (!(error instanceof RangeError)) reportIfUnexpected(error);
    refuse({ offset: 0 }, 'The JSON is nested too deeply.');
  }
  const [error] = errors;
  if (error !== undefined) {
    const reason = printParseErrorCode(error.error).replace(/\B[A-Z]/g, ' $&');
    refuse(error, `This is not valid JSON (${reason.toLowerCase()}).`);
  }
  if (root !== undefined && root.type !== 'object') refuse(root, 'This is not a JSON object.');
  const list = root && fieldsOf(root).get('cron');
  if (list === undefined || list.type === 'array') return list?.children ?? [];
  return refuse(list, '"cron" is not a list. Put the jobs in square brackets.');
}

export interface AppJson {
  readonly jobs: JobDefinition[];
  readonly warnings: string[];
}

/** @throws AgentError invalidInput */
export function parseAppJson(text: string): AppJson {
  const warnings: string[] = [];
  const describe = ({ offset }: Place, problem: string): string =>
    `app.json, line ${text.slice(0, offset).split(/\r\n?|\n/).length}: ${problem}`;
  const report: Report = {
    warn(place, problem) {
      if (warnings.length < MAX_WARNINGS) warnings.push(describe(place, problem));
    },
    refuse(place, problem) {
      throw new AgentError('invalidInput', `${describe(place, problem)} Nothing was built. Correct the file.`);
    },
  };
  // Other tools use the same file name.
  const entries = /cron/i.test(text) ? readList(text, report) : [];
  const excess = entries[LIMITS.jobs];
  if (excess !== undefined) report.refuse(excess, `The limit is ${LIMITS.jobs} jobs.`);
  const jobs: JobDefinition[] = [];
  for (const [index, entry] of entries.entries()) {
    const job = readEntry(entry, report);
    const same = jobs.find(({ command }) => command === job.command);
    if (same === undefined) jobs.push({ name: `cron.${index + 1}`, ...job });
    else same.schedules = [...new Set([...same.schedules, ...job.schedules])];
  }
  return { jobs, warnings };
}
