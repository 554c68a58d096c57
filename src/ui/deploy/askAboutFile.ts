/** Shows what a deis.jsonc would change, and asks for the values that it does not have. */
import { choosesDevelopment, describeSources } from '../../core/deploy/env/ownRules';
import type { EnvFileChoice, OfferedVariable } from '../../core/deploy/file/offeredVariables';
import {
  canDecline,
  hasConflicts,
  type FileAnswer,
  type FileProposal,
  type GivenValues,
  type OpenSecret,
} from '../../core/deploy/file/proposal';
import { APP_FILE } from '../../core/model/apps/appFile';
import type { AppRules } from '../../core/model/apps/appRules';
import { isPublicName } from '../../core/model/apps/buildVariables';
import { invalidInput } from '../../core/model/errors';
import { joinNames } from '../../core/model/format';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Services } from '../calls/services';
import { showInfo } from '../dialogs';
import { APPLY, askAboutChanges, WITHOUT } from './askAboutEdits';
import { askForSecret } from './askForSecret';
import { listChanges } from './listChanges';

const KEEP = 'Deploy, but Keep What the App Has';

/** Undefined: cancelled. */
async function askForSecrets(
  rules: AppRules,
  secrets: readonly OpenSecret[],
  offered: readonly OfferedVariable[],
): Promise<GivenValues | undefined> {
  const values = new Map<string, Map<string, string>>();
  const give = (app: string, name: string, text: string) =>
    values.set(app, (values.get(app) ?? new Map<string, string>()).set(name, text));
  for (const { app, name, value, withheld } of offered) if (withheld === undefined) give(app, name, value);
  const examples = offered.filter(({ withheld, isAsked }) => withheld === 'example' && !isAsked);
  for (const secret of [...secrets, ...examples.map((each) => ({ ...each, isOptional: true, canGenerate: false }))]) {
    const { app, name } = secret;
    if (values.get(app)?.has(name) === true) continue;
    const own = offered.find((each) => each.app === app && each.name === name);
    const text = await askForSecret(rules, secret, own);
    if (text === undefined) return undefined;
    if (text !== '') give(app, name, text);
  }
  return values;
}

/** Names the first line that can't be sent as it was meant. */
function findProblem({ values }: EnvFileChoice): string | undefined {
  const { source, problem } = values.find((each) => each.problem !== undefined) ?? {};
  return problem && `${source ?? ''} can't be sent as it is. ${problem}`;
}

function describeOffer(button: string, choice: EnvFileChoice, { changes }: FileProposal): string {
  const { values } = choice;
  const problem = findProblem(choice);
  if (problem !== undefined) return `"${button}" deploys nothing yet, because ${problem}`;
  const [sent, examples, switches] = [undefined, 'example', 'development'].map((why) =>
    describeSources(
      values.flatMap(({ name, source, withheld }) => (withheld === why ? [[name, source] as const] : [])),
    ),
  );
  const suspects = values.filter(({ name, value, withheld }) => !withheld && choosesDevelopment(name, value));
  const generated = changes.filter(({ kind, difference }) => kind === 'secret' && difference?.text === 'generate');
  const replacing = values.filter(
    ({ app, name, withheld }) =>
      !withheld && generated.some((each) => each.app === app && each.difference?.name === name),
  );
  return [
    `"${button}" ${sent ? `also sends ${sent}` : 'sends no value as it is'}.`,
    replacing.length > 0 && `It then does not generate ${joinNames([...new Set(replacing.map(({ name }) => name))])}.`,
    suspects.length > 0 &&
      `Warning: the app may run in development mode because of ${joinNames(suspects.map(({ name }) => name))}.`,
    examples && `It asks you for these, which are only examples: ${examples}.`,
    switches && `It does not send these, which are for development: ${switches}.`,
  ]
    .filter(Boolean)
    .join(' ');
}

interface Dialog<Other> {
  readonly question: string;
  /** The button that applies the whole file. */
  readonly apply: string;
  readonly others?: readonly Other[];
  /** One of `others` that is the first button, because applying is not safe. */
  readonly safest?: Other | undefined;
  /** The first button sends `.env`, if that has a value which the deploy would have to ask for. */
  readonly prefersOwn?: boolean;
  /** Calls `open` with the lines that the dialog shows. */
  readonly show: (open: (lines: readonly string[]) => Thenable<string | undefined>) => Thenable<string | undefined>;
}

/** A copy for staging must not get the keys of production by the first button. */
const savesQuestion = ({ values }: EnvFileChoice): boolean =>
  values.some(({ isAsked, withheld }) => isAsked && withheld === undefined) &&
  !values.some(({ name, source }) => !isPublicName(name) && /\.prod(?:uction)?\b/.test(source));

/** The confirmation of a file, and of a draft. Undefined: cancelled. */
export async function askToApply<Other extends string>(
  rules: AppRules,
  proposal: FileProposal,
  { question, apply, others = [], safest, prefersOwn = false, show }: Dialog<Other>,
): Promise<FileAnswer | Other | undefined> {
  const { secrets, envFiles } = proposal;
  const canKeep = hasConflicts(proposal);
  const withOwn = new Map(
    envFiles.map((choice) => [`${canKeep ? 'Keep, and Deploy' : apply} with ${choice.file}`, choice]),
  );
  const first = prefersOwn ? [...withOwn].filter(([, choice]) => savesQuestion(choice)).slice(0, 1) : [];
  const buttons = new Set([
    ...(safest === undefined ? [] : [safest]),
    ...(canKeep ? [KEEP, ...withOwn.keys(), apply] : [...first.map(([button]) => button), apply, ...withOwn.keys()]),
    ...(canDecline(proposal) ? [WITHOUT] : []),
    ...others,
  ]);
  const offer = [
    ...(canKeep
      ? ['', `"${KEEP}" applies the rest of the file. "${apply}" also replaces what was set in the cluster.`]
      : []),
    ...[...withOwn].flatMap(([button, choice]) => ['', describeOffer(button, choice, proposal)]),
  ];
  const answer = await show((shown) =>
    showInfo(question, { modal: true, detail: [...shown, ...offer].join('\n') }, ...buttons),
  );
  if (answer === undefined) return undefined;
  const other = others.find((each) => each === answer);
  if (other !== undefined) return other;
  if (answer === WITHOUT) return { choice: 'declined', values: new Map() };
  const chosen = withOwn.get(answer);
  const problem = chosen && findProblem(chosen);
  if (problem !== undefined) throw invalidInput(`Nothing was deployed, because ${problem}`);
  const keepsOwn = canKeep && answer !== apply;
  const open = secrets.filter(({ wasRemoved = false }) => !(keepsOwn && wasRemoved));
  const values = await askForSecrets(rules, open, chosen?.values ?? []);
  return values && { choice: keepsOwn ? 'keepsOwn' : 'accepted', values };
}

/** Undefined: cancelled. */
export function askAboutFile(
  services: Services,
  rules: AppRules,
  proposal: FileProposal,
  cluster: ClusterSnapshot | undefined,
): Promise<FileAnswer | undefined> {
  const { app, isReleased } = proposal;
  return askToApply<never>(rules, proposal, {
    question: isReleased
      ? `${APP_FILE} differs from what ${app} has. Apply the changes?`
      : `Deploy ${app} to ${cluster?.name ?? 'a new cluster'} as ${APP_FILE} says?`,
    apply: isReleased ? APPLY : 'Deploy',
    show: (open) => askAboutChanges(services, app, listChanges(proposal), open),
  });
}
