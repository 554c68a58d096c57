import { guardsLogin } from '../../core/deploy/env/nameWords';
import type { OfferedVariable } from '../../core/deploy/file/offeredVariables';
import type { OpenSecret } from '../../core/deploy/file/proposal';
import { APP_FILE } from '../../core/model/apps/appFile';
import type { AppRules } from '../../core/model/apps/appRules';
import { isPublicName } from '../../core/model/apps/buildVariables';
import { showInputBox, showWarning } from '../dialogs';

const WITHHELD = { example: 'is only an example, which others know too', development: 'is meant for development' };
const ENTER = 'Enter a Value…';
const WITHOUT = 'Deploy Without It';

function describeCause({ app, canGenerate, cause = '' }: OpenSecret, own: OfferedVariable | undefined): string {
  if (canGenerate) return `${app} has a database already, whose data may need the earlier value.`;
  if (own?.withheld !== undefined) return `The value in ${own.source} ${WITHHELD[own.withheld]}.`;
  return `${cause === '' ? `${APP_FILE} asks for it` : cause}.`;
}

/** `own` is what the chosen .env file has for it. Empty: the app goes without it, or gets a generated one. Undefined: cancelled. */
export async function askForSecret(
  rules: AppRules,
  secret: OpenSecret,
  own: OfferedVariable | undefined,
): Promise<string | undefined> {
  const { app, name, isOptional, canGenerate } = secret;
  const ask = (request: string, ifEmpty?: string) =>
    showInputBox({
      title: `${name} for ${app}`,
      prompt: `${describeCause(secret, own)} ${request}`,
      password: !isPublicName(name) && own?.withheld !== 'development',
      ignoreFocusOut: true,
      validateInput: (text) => (text === '' ? ifEmpty : rules.configValueProblem(text, name)),
    });
  if (canGenerate)
    return await ask(
      "Enter the value, or leave it empty to generate a new one, which can't read what an earlier one has encrypted.",
    );
  if (isOptional && !guardsLogin(name)) return await ask('Enter the value, or leave it empty to deploy without it.');

  // Enter alone must never make the code's default go live.
  const text = await ask('Enter the value. If you have none, leave it empty to see your choices.');
  if (text !== '') return text;
  const detail = 'The app may then fail, or use a default from its code, which everyone who can read the code knows.';
  const answer = await showWarning(`Deploy ${app} without ${name}?`, { modal: true, detail }, ENTER, WITHOUT);
  if (answer === WITHOUT) return '';
  const again =
    answer === ENTER ? await ask('Enter the value.', 'Enter a value, or press Escape to cancel.') : undefined;
  return again === '' ? undefined : again;
}
