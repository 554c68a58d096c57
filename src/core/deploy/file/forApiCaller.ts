/** What an API caller or a coding agent is told of a deis.jsonc. */
import { DATABASE_NODE_MB } from '../../defaults/database';
import { APP_FILE } from '../../model/apps/appFile';
import { joinNames } from '../../model/format';
import type { FileProposal, ProposedChange } from './proposal';

const missingOf = ({ secrets }: FileProposal) => secrets.filter(({ isOptional }) => !isOptional);

const refusalsOf = ({ changes }: FileProposal): string[] =>
  changes
    .filter(({ isRefused }) => isRefused === true)
    .map(
      ({ app, text }) =>
        `Only a user can agree to this change of ${app}: ${text}. Correct ${APP_FILE}, or run Deploy This Folder in VS Code.`,
    );

/** Whole sentences. With any, an API caller's deploy is refused. */
export function obstaclesForApiCaller(proposal: FileProposal): string[] {
  const missing = missingOf(proposal).map(({ app, name }) => (app === proposal.app ? name : `${name} of ${app}`));
  const advice = 'Set them, after creating the app if it is new, or run Deploy This Folder in VS Code.';
  return [
    ...refusalsOf(proposal),
    ...(missing.length === 0
      ? []
      : [`${APP_FILE} asks for variables that are not set: ${joinNames(missing, Infinity)}. ${advice}`]),
  ];
}

export const nodeMbOf = ({ stores }: FileProposal): number | undefined =>
  stores.some(({ kind }) => kind === 'database') ? DATABASE_NODE_MB : undefined;

/** A variable that the file generates is asked for if the app may have data. */
function textOf({ secrets }: FileProposal, { app, kind, text, difference }: ProposedChange): string {
  const isAsked = secrets.some((each) => each.canGenerate && each.app === app && each.name === difference?.name);
  return kind === 'secret' && isAsked
    ? `Ask for ${difference?.name ?? ''}, because the app may have data that needs an earlier value. An empty answer generates it`
    : text;
}

/** In the form of a plan. Its lines are the changes, of which an API caller gets the chosen ones. */
export const describeFileForApiCaller = (
  proposal: FileProposal,
  apps: readonly string[],
  warnings: readonly string[],
  storeRefusal: string | undefined,
) => ({
  app: proposal.app,
  isReleased: proposal.isReleased,
  file: APP_FILE,
  apps,
  lines: proposal.changes.map((change) => {
    const { app, kind, needsUser = false } = change;
    return { kind, text: textOf(proposal, change), source: APP_FILE, isChosen: !needsUser, app };
  }),
  leftOut: proposal.notices.map((text) => ({ text, source: APP_FILE })),
  refusals: refusalsOf(proposal)
    .concat(storeRefusal ?? [])
    .map((text) => ({ text, source: APP_FILE })),
  warnings,
  nodeMb: nodeMbOf(proposal),
  missing: [...new Set(missingOf(proposal).map(({ name }) => name))],
});
