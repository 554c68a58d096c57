import { cancelled } from '../../core/model/errors';
import type { EnvFileOffer } from '../../core/ports/apps';
import { showWarning } from '../dialogs';

const WITHOUT = 'Deploy Without Them';

/** Offers to store the variables that the running image has in an .env file. Rejects as a cancel if the user closes the dialog. */
export async function askAboutEnvFiles(
  app: string,
  { text, choices }: EnvFileOffer,
): Promise<Readonly<Record<string, string>>> {
  const isOne = choices.length === 1;
  const buttons = new Map(
    choices.map(({ file, values }) => [isOne ? 'Store and Deploy' : `Store up to ${file}`, values]),
  );
  const detail = [
    text,
    choices.length > 1 &&
      'The files disagree. Each button stores the variables of its file and of those before it, and its file wins.',
    'A stored variable reaches the processes, and not the build. If the build needs the file, cancel and name it in a COPY.',
  ]
    .filter(Boolean)
    .join('\n\n');
  const question =
    choices.length === 0
      ? `Deploy ${app} without the variables of its .env files?`
      : `Store the variables that ${app} has in its image?`;
  const answer = await showWarning(question, { modal: true, detail }, ...buttons.keys(), WITHOUT);
  if (answer === undefined) throw cancelled();
  return buttons.get(answer) ?? {};
}
