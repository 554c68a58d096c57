/** Lets the user apply a changed schema from the new image, with the tool's own questions, before its processes start. */
import * as vscode from 'vscode';
import type { Built } from '../../core/ports/apps';
import { runInAppTerminal } from '../apps/runInApp';
import type { FoundApp } from '../calls/findApp';
import { showInfo } from '../dialogs';

/** Resolves with whether the command has run. Rejects as a cancel if the user stops the deploy. */
export async function offerSchemaPush(found: FoundApp, { id, push }: Built, isForced: boolean): Promise<boolean> {
  if (push === undefined || !(push.hasChanged || isForced)) return false;
  const { app } = found;
  const apply = 'Apply Schema…';
  const again = 'Run It Again…';
  const release = 'Release';
  const detail = `This runs "${push.command}" from the new image, in a terminal. Read what it asks, because it can change or drop data. The old code keeps running meanwhile, and no rollback undoes it.`;
  const cause = push.hasChanged ? `The schema of ${app} has changed. Apply it` : `Apply the schema of ${app}`;
  let chosen: string | undefined = await showInfo(
    `${cause} before the new code starts?`,
    { modal: true, detail },
    apply,
    'Deploy Without It',
  );
  const isApplied = chosen === apply;
  while (chosen === apply || chosen === again) {
    const exitCode = await runInAppTerminal(found, push.command, id);
    // Drizzle also exits with 0 if the user has refused its changes.
    const ended = `The command has exited with code ${exitCode}. If you cancel, the old code keeps running with the tables as they are now.`;
    const buttons = exitCode === 0 ? [release, again] : [again, release];
    chosen = await showInfo(`Release the new code of ${app}?`, { modal: true, detail: ended }, ...buttons);
  }
  if (chosen === undefined) throw new vscode.CancellationError();
  return isApplied;
}
