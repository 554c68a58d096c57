import { nodeMbOf } from '../../core/deploy/file/forApiCaller';
import type { ProposedDraft } from '../../core/deploy/flow/shared/deployment';
import type { Note } from '../../core/deploy/project/frameworks/framework';
import { APP_FILE } from '../../core/model/apps/appFile';
import { formatMb } from '../../core/model/format';
import { describeDockerfile } from './offerDockerfile';

/** The texts come from the folder's files, and must not become links, pictures or HTML. */
export const asText = (text: string): string => text.replaceAll(/\s+/g, ' ').replaceAll(/[!-/:-@[-`{-~]/g, '\\$&');

const withSource = ({ text, source }: Note): string =>
  `- ${asText(text)}${source === '' ? '' : ` — _${asText(source)}_`}`;

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [`## ${title}`, lines.join('\n')];

/** `cluster` is absent if it is still to be created. No line of the file can end its fence, because none begins with a backtick. */
export function describePlan(
  { app, draft, proposal, refusals, warnings }: ProposedDraft,
  changes: readonly string[],
  cluster: string | undefined,
): string {
  const nodeMb = proposal && nodeMbOf(proposal);
  const size = nodeMb === undefined ? '' : `, whose nodes get ${formatMb(nodeMb)} of memory because of the database`;
  const notices = proposal?.notices.map((text) => ({ text, source: '' })) ?? [];
  return [
    `# Plan for ${app}`,
    `The app will be deployed to ${cluster === undefined ? `a new cluster${size}` : asText(cluster)}. Nothing is created until you confirm, and your code is not changed.`,
    ...section("What won't work", [...refusals, ...warnings, ...notices].map(withSource)),
    ...section(APP_FILE, ['```jsonc', `${draft.text}\`\`\``]),
    ...section('Left out', draft.leftOut.map(withSource)),
    ...section(
      'What the deploy does',
      changes.map((text) => withSource({ text, source: '' })),
    ),
    ...new Set([...draft.dockerfiles.values()].map((each) => describeDockerfile(each.draft))),
  ].join('\n\n');
}
