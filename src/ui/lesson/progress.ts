import * as vscode from 'vscode';
import type { Services } from '../calls/services';
import { isQuorumOpen } from '../quorum/watchWhileOpen';

const STORED = 'deis.lesson.reached';
/** The id of the cluster that has lost quorum. */
const BROKEN = 'deis.lesson.broken';
/** For the next window, which labels a restored guide "Welcome". */
const IN_FRONT = 'deis.lesson.isInFront';

/** Ticks the steps of the guide that are reached, also in later windows. Part of the activation, so it must stay small. */
export function followLesson(
  { operator, context: { globalState } }: Services,
  isInFront: () => boolean,
): vscode.Disposable {
  const tick = (step: string): void => void vscode.commands.executeCommand('setContext', `deis.lesson.${step}`, true);
  globalState.get<string[]>(STORED, []).forEach(tick);
  let known: ReadonlySet<string> = new Set();
  let isResumed = false;
  let watching: vscode.Disposable | undefined;
  const update = (): void => {
    // The guide's steps are ticked even while the Clusters view is hidden.
    if (isInFront()) {
      watching ??= operator.watch();
    } else {
      watching?.dispose();
      watching = undefined;
    }
    const lessons = operator.loaded?.lessons;
    if (lessons === undefined) return;
    const storedBroken = globalState.get<string>(BROKEN);
    if (!isResumed && storedBroken !== undefined) lessons.resumeBroken(storedBroken);
    isResumed = true;
    if (operator.snapshots().length > 0 && isQuorumOpen()) lessons.reach('look');
    const broken = lessons.broken();
    if (broken !== undefined && broken !== storedBroken) void globalState.update(BROKEN, broken);
    const reached = lessons.reached();
    const stored = globalState.get<string[]>(STORED, []);
    // Only new steps: another window may have removed the earlier ones from the storage, for the next lesson.
    const added = [...reached].filter((step) => !known.has(step) && !stored.includes(step));
    known = reached;
    if (added.length === 0) return;
    added.forEach(tick);
    void globalState.update(STORED, [...stored, ...added]);
  };
  return vscode.Disposable.from(
    operator.onDidChange(update),
    vscode.window.tabGroups.onDidChangeTabs(update),
    new vscode.Disposable(() => void watching?.dispose()),
  );
}

/**
 * The tab of a guide has no input, like Welcome and Settings. VS Code may report the label of the page that the tab showed before, so
 * any such tab counts after a command of this extension. Until then, Welcome must not start the checks of all clusters.
 */
export function trackGuideInFront(
  { extension, workspaceState }: vscode.ExtensionContext,
  hasRunCommand: boolean,
): boolean {
  const { displayName } = extension.packageJSON as { displayName: string };
  const wasInFront = workspaceState.get(IN_FRONT) === true;
  const isInFront = vscode.window.tabGroups.all.some(
    ({ activeTab: tab }) =>
      tab !== undefined && tab.input === undefined && (hasRunCommand || wasInFront || tab.label.endsWith(displayName)),
  );
  if (isInFront !== wasInFront) void workspaceState.update(IN_FRONT, isInFront);
  return isInFront;
}

/** For the next lesson. VS Code keeps its own ticks until the user resets them. */
export async function forgetProgress({ context: { globalState } }: Services): Promise<void> {
  await Promise.all([globalState.update(STORED, undefined), globalState.update(BROKEN, undefined)]);
}
