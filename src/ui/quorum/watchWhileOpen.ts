import * as vscode from 'vscode';
import type { Services } from '../calls/services';

/** VS Code puts a prefix before the type of a tab. */
export const isQuorumOpen = (): boolean =>
  vscode.window.tabGroups.all.some(({ tabs }) =>
    tabs.some(({ input }) => input instanceof vscode.TabInputWebview && input.viewType.endsWith('deis.quorum')),
  );

/**
 * Polls while a Quorum tab is open, so that its timeline has no gaps. The panel can't do that: after a reload, VS Code restores it
 * only when its tab comes to the front.
 */
export function watchWhileQuorumIsOpen({ operator }: Pick<Services, 'operator'>): vscode.Disposable {
  const { tabGroups } = vscode.window;
  let watching: vscode.Disposable | undefined;
  const follow = (): void => {
    if (isQuorumOpen()) {
      watching ??= operator.watch();
    } else {
      watching?.dispose();
      watching = undefined;
    }
  };
  follow();
  return vscode.Disposable.from(tabGroups.onDidChangeTabs(follow), tabGroups.onDidChangeTabGroups(follow), {
    dispose: () => void watching?.dispose(),
  });
}
