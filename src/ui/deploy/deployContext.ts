import path from 'node:path';
import type { Services } from '../calls/services';
import { choose } from '../dialogs';
import { saveEditors } from '../localFiles';

interface Answer {
  /** The folder that was offered. */
  readonly folder: string;
  readonly isAccepted: boolean;
}

/** Offers to send a folder above the Dockerfile if that needs one, and remembers the answer. Undefined: cancelled. */
export async function settleContext(
  services: Services,
  own: string,
  dockerfile: string | undefined,
  asksAgain: boolean,
): Promise<{ readonly context?: string } | undefined> {
  const { workspaceState } = services.context;
  const key = `deploy.context:${path.join(own, dockerfile ?? '')}`;
  let answer = asksAgain ? undefined : workspaceState.get<Answer>(key);
  const needed = await (await services.operator.get()).deploys.findContext(own, dockerfile, answer?.folder);
  if (needed === undefined) {
    if (asksAgain) await workspaceState.update(key, undefined);
    return {};
  }
  const { folder, line } = needed;
  if (answer?.folder !== folder) {
    const [above, name] = [path.basename(folder), path.basename(own)];
    const detail = `COPY paths are relative to this folder. Its .dockerignore replaces the one in ${name}`;
    const chosen = await choose(
      [
        { label: `$(root-folder) Send ${above}`, description: folder, detail, isAccepted: true },
        { label: `$(folder) Send only ${name}`, description: 'the build may fail', isAccepted: false },
      ],
      {
        title: `Line ${line} of the Dockerfile needs files outside ${name}`,
        placeHolder: 'Which folder should be sent? The answer is remembered',
      },
    );
    if (chosen === undefined) return undefined;
    answer = { folder, isAccepted: chosen.isAccepted };
    await workspaceState.update(key, answer);
  }
  if (!answer.isAccepted) return {};
  await saveEditors(folder);
  return { context: folder };
}
