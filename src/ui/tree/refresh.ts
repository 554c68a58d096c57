import type { Command } from '../calls/services';

/** Refreshes everything, even while the view is hidden. An API caller can choose one cluster. */
export const refresh: Command = async ({ operator, tree }, call) => {
  // A user always refreshes everything: VS Code passes the selected row to the buttons of the view's title.
  const args = call.by === 'apiCaller' ? call.args.allow('cluster') : undefined;
  const given = args?.has('cluster') === true ? args.string('cluster') : undefined;
  // First, because the read may take long, and a later redraw could take the row from the user's next right-click.
  if (call.by === 'user') tree.redrawAll();
  const core = await operator.get();
  await core.refresh(given === undefined ? undefined : (operator.find(given)?.id ?? given));
};
