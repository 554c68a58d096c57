import { describePaths, pathsProblem, type AppPath } from '../../core/model/apps/appPaths';
import { choose, chooseOrAdd, showInfo, showInputBox } from '../dialogs';

/** Adds, changes or removes one path. Undefined: the user cancelled. */
export async function askForPaths(
  app: string,
  paths: readonly AppPath[],
  otherApps: readonly string[],
): Promise<AppPath[] | undefined> {
  if (otherApps.length === 0 && paths.length === 0) {
    void showInfo(`A path leads to another app, but the cluster has only ${app}. Deploy the other app first.`);
    return undefined;
  }
  const title = `Paths of ${app}`;
  const add = { label: '$(add) Add a path…', typed: 'new path' };
  const items = paths.map((path) => ({ label: describePaths([path]), prefix: path.prefix }));
  const old = paths.length === 0 ? '' : await chooseOrAdd<(typeof items)[number]>([...items, add], { title });
  if (old === undefined) return undefined;

  const value = typeof old === 'string' ? old : old.prefix;
  const kept = paths.filter(({ prefix }) => typeof old === 'string' || prefix !== old.prefix);
  const removal = typeof old === 'string' ? '' : ' Leave it empty to remove the path.';
  const answer = await showInputBox({
    title,
    prompt: `Enter the path that another app should answer, such as /api.${removal}`,
    value,
    ignoreFocusOut: true,
    validateInput: (text) => (text.trim() === '' ? undefined : pathsProblem([...kept, { prefix: text.trim(), app }])),
  });
  const prefix = answer?.trim();
  if (prefix === undefined) return undefined;
  if (prefix === '') return kept;

  const target = await choose(
    otherApps.map((label) => ({
      label,
      detail: `Every visitor of ${app} can then reach ${label} through this path, even if it is private.`,
    })),
    { title: `Which app should answer ${prefix}?` },
  );
  if (target === undefined) return undefined;
  const how = await choose(
    [
      { label: 'Keep the prefix', detail: `${target.label} gets ${prefix}/notes as ${prefix}/notes.`, path: {} },
      {
        label: 'Remove the prefix',
        detail: `${target.label} gets ${prefix}/notes as /notes.`,
        path: { strip: true } as const,
      },
    ],
    { title: `Do the routes of ${target.label} begin with ${prefix}?` },
  );
  return how && [...kept, { prefix, app: target.label, ...how.path }];
}
