/** Where a user is stuck, as the places that offer Ask Coding Agent tell it to that command. */
import * as vscode from 'vscode';
import type { OwnWords } from '../../core/deploy/diagnosis/ownWords';
import type { EnvVariable } from '../../core/hiding/hideValues';
import type { PlainRequests } from '../../core/ports/plainRequests';
import type { Target } from '../target';

export const ASK_AGENT = 'Ask Coding Agent';

export interface Stuck {
  readonly folder: string;
  readonly clusterId?: string | undefined;
  /** Absent: the folder has no name yet. */
  readonly app?: string | undefined;
  /** The option of the plan that the user has chosen. */
  readonly subfolders?: readonly string[] | undefined;
  /** The end of the output, and the message. Nothing is hidden in it yet. */
  readonly failure?: string;
  /** The parts of `failure` that stay readable. */
  readonly ownWords?: OwnWords;
  /** The folder was refused before anything was deployed, so its plan shows whether that still holds. */
  readonly isRefusal?: boolean;
  /** This app is released, so its log may show the cause. */
  readonly logOf?: string;
  /** The apps of the deploy. */
  readonly apps?: readonly string[] | undefined;
  /** The values of the deploy, which the cluster may not have stored. */
  readonly given?: readonly EnvVariable[] | undefined;
  /** The values of those apps at the failure. The cluster forgets them if an app is destroyed, or is changed before its first release. */
  readonly atFailure?: Promise<(PlainRequests['environments']['result'] & { readonly app: string })[]> | undefined;
}

/** By folder, until its next deploy. The command in the palette thus knows a failure whose notification is closed. */
export const stuckFolders = new Map<string, Stuck>();

/** A target is an app, or a warning about it. */
export async function askAgent(about: Stuck | Target): Promise<void> {
  const run = (argument: unknown) => vscode.commands.executeCommand('deis.app.askAgent', argument);
  if (!('folder' in about)) {
    await run(about);
    return;
  }
  // The user asks about this very refusal, even if no plan shows it.
  const asked = { ...about, isRefusal: false };
  stuckFolders.set(about.folder, asked);
  await run(vscode.Uri.file(about.folder));
  if (stuckFolders.get(about.folder) === asked) stuckFolders.set(about.folder, about);
}
