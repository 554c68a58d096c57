/** What a `git push` applies of the file. It decides for one app, and does no I/O. */
import { APP_FILE, type FieldKind } from '../../model/appFile';
import { refuse } from '../../model/appRules';
import type { AppChanges } from '../../ports/apps';
import type { NamedApp } from './appFile';
import { changesOf } from './changes';
import { compareApp, type Difference } from './compare';
import { describeChange, describeLeft, describePostponed } from './describe';
import { declaredFields, type LiveApp } from './fields';
import { exposedBy, replacesData, startsWebByDefault } from './risks';

/** A git key can already replace the code, which can do all that these do. */
const APPLIED: readonly FieldKind[] = ['value', 'buildValue', 'command', 'count', 'stop', 'health', 'init'];
const STORES: readonly FieldKind[] = ['database', 'vector', 'redis', 'uploads'];

function needsWindow(app: string, difference: Difference): boolean {
  const { kind, text, verdict } = difference;
  if (verdict !== 'change') return false;
  if (kind === 'secret') return text !== 'optional';
  return STORES.includes(kind) || exposedBy(app, difference) !== undefined || replacesData(difference);
}

interface Pushed {
  readonly app: NamedApp;
  readonly apps: readonly NamedApp[];
  readonly live: LiveApp;
  /** The apps of the file that no deploy has created yet. */
  readonly newApps: readonly string[];
  readonly fillIn: (text: string) => string;
}

/** @throws ClusterError invalidInput if the code would run without something that the file says it needs */
export function decidePush({ app, apps, live, newApps, fillIn }: Pushed) {
  const fields = declaredFields(app, apps);
  const differences = compareApp(fields, live, fillIn);
  // An app that Create App has made is public, and its first release must not be.
  const isHidden = ({ kind, wanted }: Difference): boolean =>
    kind === 'public' && wanted === 'false' && !live.isReleased;
  const needs = [
    ...newApps.map((name) => `Create the app ${name}`),
    ...differences.filter((each) => needsWindow(app.name, each)).map(describeChange),
  ];
  if (needs.length > 0)
    refuse(
      `Nothing was built, because ${APP_FILE} asks for changes that a push can't make: ${needs.join('; ')}. Run Deploy This Folder in VS Code once. After that, pushes work again.`,
    );

  const open = differences.filter(({ verdict }) => verdict !== 'left');
  const applied = open.filter(
    (each) =>
      each.verdict === 'change' &&
      (APPLIED.includes(each.kind) || isHidden(each)) &&
      !startsWebByDefault(app, live, each),
  );
  const postponed = open.filter((each) => !applied.includes(each));
  const named = postponed.filter(({ kind }) => kind !== 'secret');
  const site = apps[0]?.name ?? app.name;
  return {
    changes: changesOf({ site, key: app.key, fields }, live, { applied, postponed }) satisfies AppChanges,
    applied: applied.map(describeChange),
    warnings: [
      ...(named.length === 0 ? [] : [describePostponed(app.name, named)]),
      ...differences.filter(({ verdict }) => verdict === 'left').map((each) => describeLeft(app.name, each)),
    ],
  };
}
