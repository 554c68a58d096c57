/** Shows what a deis.jsonc would change, and asks for the values that it does not have. */
import {
  canDecline,
  hasConflicts,
  type FileAnswer,
  type FileProposal,
  type GivenValues,
  type OpenSecret,
} from '../../core/deploy/file/proposal';
import { APP_FILE } from '../../core/model/appFile';
import type { AppRules } from '../../core/model/appRules';
import { isPublicName } from '../../core/model/buildValues';
import { joinNames } from '../../core/model/format';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { Services } from '../calls/services';
import { showInfo, showInputBox } from '../dialogs';
import { APPLY, askAboutChanges, WITHOUT } from './askAboutEdits';

const KEEP = 'Deploy, but Keep What the App Has';

function askForSecret(rules: AppRules, { app, name, canGenerate }: OpenSecret): Thenable<string | undefined> {
  const otherwise = canGenerate
    ? "generate a new one, which can't read what an earlier one has encrypted"
    : 'deploy without it';
  const cause = canGenerate
    ? `${app} has a database already, whose data may need the earlier value.`
    : `${APP_FILE} asks for it.`;
  return showInputBox({
    title: `${name} for ${app}`,
    prompt: `${cause} Enter the value, or leave it empty to ${otherwise}.`,
    password: !isPublicName(name),
    ignoreFocusOut: true,
    validateInput: (text) => (text === '' ? undefined : rules.configValueProblem(text, name)),
  });
}

/** The apps of a file get the same answer for the same name. Undefined: cancelled. */
async function askForSecrets(
  rules: AppRules,
  secrets: readonly OpenSecret[],
  sent: GivenValues,
): Promise<GivenValues | undefined> {
  const values = new Map([...sent].map(([app, own]) => [app, new Map(own)]));
  const answers = new Map<string, string>();
  for (const secret of secrets) {
    const { app, name } = secret;
    const own = values.get(app) ?? new Map<string, string>();
    if (own.has(name)) continue;
    const text = answers.get(name) ?? (await askForSecret(rules, secret));
    if (text === undefined) return undefined;
    answers.set(name, text);
    if (text !== '') values.set(app, own.set(name, text));
  }
  return values;
}

/** A dialog shows only the first lines, so what becomes public and what runs comes before the values. */
function listChanges({ changes }: FileProposal): string[] {
  const isMinor = ({ kind, isRefused }: (typeof changes)[number]): boolean =>
    isRefused !== true &&
    ['value', 'secret', 'buildValue', 'count', 'stop', 'health', 'sticky', 'internalName'].includes(kind);
  return changes.toSorted((a, b) => Number(isMinor(a)) - Number(isMinor(b))).map(({ app, text }) => `${app}: ${text}.`);
}

/** Undefined: cancelled. */
export async function askAboutFile(
  services: Services,
  rules: AppRules,
  proposal: FileProposal,
  cluster: ClusterSnapshot | undefined,
): Promise<FileAnswer | undefined> {
  const { app, isReleased, secrets, ownValues } = proposal;
  const names = [...new Set([...ownValues.values()].flatMap((values) => [...values.keys()]))];
  const apply = isReleased ? APPLY : 'Deploy';
  const withOwn = `${apply} with .env`;
  const question = isReleased
    ? `${APP_FILE} differs from what ${app} has. Apply the changes?`
    : `Deploy ${app} to ${cluster?.name ?? 'a new cluster'} as ${APP_FILE} says?`;
  const buttons = [
    apply,
    ...(names.length > 0 ? [withOwn] : []),
    ...(canDecline(proposal) ? [WITHOUT] : hasConflicts(proposal) ? [KEEP] : []),
  ];
  const offer = names.length === 0 ? [] : ['', `"${withOwn}" also sends your own ${joinNames(names)}.`];
  const answer = await askAboutChanges(services, app, listChanges(proposal), (shown) =>
    showInfo(question, { modal: true, detail: [...shown, ...offer].join('\n') }, ...buttons),
  );
  if (answer === undefined) return undefined;
  if (answer === WITHOUT) return { choice: 'declined', values: new Map() };
  const values = await askForSecrets(rules, secrets, answer === withOwn ? ownValues : new Map());
  return values && { choice: answer === KEEP ? 'keepsOwn' : 'accepted', values };
}
