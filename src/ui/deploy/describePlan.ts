import { nodeMbFor, type Line, type Plan, type Note } from '../../core/deploy/guess/plan/plan';
import { formatMb } from '../../core/model/format';
import { describeDockerfile } from './offerDockerfile';

/** The texts come from the folder's files, and must not become links, pictures or HTML. */
export const asText = (text: string): string => text.replaceAll(/\s+/g, ' ').replaceAll(/[!-/:-@[-`{-~]/g, '\\$&');

const withSource = ({ text, source }: Note): string =>
  `- ${asText(text)}${source === '' ? '' : ` — _${asText(source)}_`}`;

export const stateOf = ({ isChosen, isDone, kind, question }: Line): string => {
  if (isChosen) return isDone && kind !== 'app' ? 'already set' : '';
  return question?.isAnswered === false ? 'you will be asked' : 'not chosen';
};

/** `cluster` is absent if it is still to be created. */
export function describePlan(plan: Plan, cluster: string | undefined): string {
  const { app, lines, leftOut, refusals, warnings } = plan;
  const section = (title: string, notes: readonly Note[]): string[] =>
    notes.length === 0 ? [] : [`## ${title}`, notes.map(withSource).join('\n')];
  const row = (line: Line): string => {
    const text = asText(line.text);
    const state = stateOf(line);
    const reason = line.kind === 'process' && line.source === '' ? 'The default' : asText(line.source);
    return `| ${line.kind === 'app' ? `**${text}**` : text}${state === '' ? '' : ` (${state})`} | ${reason} |`;
  };
  const nodeMb = nodeMbFor(plan);
  const size = nodeMb === undefined ? '' : `, whose nodes get ${formatMb(nodeMb)} of memory because of the database`;
  return [
    `# Plan for ${app}`,
    `The app will be deployed to ${cluster === undefined ? `a new cluster${size}` : asText(cluster)}. Nothing is created until you confirm, and your code is not changed.`,
    ['| What the app gets | Because of |', '| --- | --- |', ...lines.map(row)].join('\n'),
    ...section("What won't work", [...refusals, ...warnings]),
    ...section('Left out', leftOut),
    ...lines.flatMap((line) => (line.kind === 'dockerfile' ? describeDockerfile(line.drafts[0]) : [])),
  ].join('\n\n');
}
