/** Asks the user for the values that a deploy from a chat lacks. */
import type { GivenValues, OpenSecret } from '../../core/deploy/file/proposal';
import type { NamedValue } from '../../core/hiding/hideValues';
import { APP_FILE } from '../../core/model/apps/appFile';
import type { FoundApp } from '../calls/findApp';
import { showInputBox } from '../dialogs';

/** Each answer is also added to `typed`, so that it can be hidden. The first box without an answer ends the questions. */
export async function askForSecrets(
  { core, cluster }: FoundApp,
  secrets: readonly OpenSecret[],
  typed: NamedValue[],
): Promise<GivenValues> {
  const values = new Map<string, Map<string, string>>();
  for (const { app, name, canGenerate } of secrets) {
    const cause = canGenerate
      ? 'The app may have data already, which needs the earlier value.'
      : `${APP_FILE} asks for it.`;
    const text = await showInputBox({
      title: `${name} for ${app} on ${cluster.name}`,
      prompt: `${cause} The value goes to the app, and not into the chat. Without it, nothing is deployed.`,
      password: true,
      ignoreFocusOut: true,
      validateInput: (value) =>
        value === '' ? undefined : core.apps.rulesOf(cluster.id).configValueProblem(value, name),
    });
    if (text === undefined || text === '') break;
    typed.push([name, text]);
    values.set(app, (values.get(app) ?? new Map<string, string>()).set(name, text));
  }
  return values;
}
