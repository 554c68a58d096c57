/** Asks the user for the values that a deploy from a chat lacks. */
import type { GivenValues, OpenSecret } from '../../core/deploy/file/proposal';
import type { EnvVariable } from '../../core/hiding/hideValues';
import { APP_FILE } from '../../core/model/apps/appFile';
import { invalidInput } from '../../core/model/errors';
import type { FoundApp } from '../calls/findApp';
import { showInputBox } from '../dialogs';

const NOT_IN_CHAT = 'Never ask for it in the chat. Ask the user to run Deploy This Folder when they have it.';
const MAY_BE_EMPTY =
  'An empty answer generates the secret, which is right unless the data needs an earlier one. Tell the user so, and deploy again. Never ask for it in the chat.';

/** Each answer is also added to `typed`, so that it can be hidden. An empty one stands for a generated value. */
export async function askForSecrets(
  { core, cluster }: FoundApp,
  secrets: readonly OpenSecret[],
  typed: EnvVariable[],
): Promise<GivenValues> {
  const values = new Map<string, Map<string, string>>();
  for (const { app, name, canGenerate } of secrets) {
    const cause = canGenerate
      ? "The app may have data that needs an earlier value. Leave the box empty to generate a new one, which can't read what an earlier one has encrypted."
      : `${APP_FILE} asks for it, and nothing is deployed without it.`;
    const text = await showInputBox({
      title: `${name} for ${app} on ${cluster.name}`,
      prompt: `${cause} The value goes to the app, and not into the chat.`,
      password: true,
      ignoreFocusOut: true,
      validateInput: (value) =>
        value === '' ? undefined : core.apps.rulesOf(cluster.id).configValueProblem(value, name),
    });
    if (text === undefined || (text === '' && !canGenerate))
      throw invalidInput(
        `Nothing was changed, because the user has entered no value for ${name} of ${app}. ${canGenerate ? MAY_BE_EMPTY : NOT_IN_CHAT}`,
      );
    if (text !== '') typed.push([name, text]);
    values.set(app, (values.get(app) ?? new Map<string, string>()).set(name, text));
  }
  return values;
}
