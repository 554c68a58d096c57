/** What a `git push` applies of the file. It decides for one app, and does no I/O. */
import { APP_FILE, type FieldKind } from '../../model/apps/appFile';
import { refuse } from '../../model/apps/appRules';
import type { AppChanges } from '../../ports/apps';
import { changesOf } from './changes';
import { compareApp, type Difference, type FileSide } from './compare';
import { describeChange, describeLeft, describePostponed } from './describe';
import { describeUnappliedRestrictions, type UnappliedApp } from './accessRestrictions';
import type { LiveApp } from './fields';
import { closedBy, exposedBy, startsWebByDefault } from './risks';
import { mayHaveMoved } from './stranded';

/** A git key can already replace the code, which can do all that these do. */
const APPLIED: readonly FieldKind[] = ['value', 'buildValue', 'command', 'count', 'stop', 'health', 'init'];
const STORES: readonly FieldKind[] = ['database', 'vector', 'redis', 'uploads'];

/** An app that Create App has made is public, and its first release must not be. */
const hidesNewApp = ({ isReleased }: LiveApp, { kind, wanted }: Difference): boolean =>
  kind === 'public' && wanted === 'false' && !isReleased;

function needsEditor(app: string, live: LiveApp, difference: Difference): boolean {
  const { kind, text, verdict } = difference;
  if (closedBy(app, difference) !== undefined) return verdict !== 'change' || !hidesNewApp(live, difference);
  if (verdict !== 'change') return false;
  if (kind === 'secret') return text !== 'optional';
  return STORES.includes(kind) || exposedBy(app, difference) !== undefined;
}

interface Pushed extends FileSide {
  readonly live: LiveApp;
  /** The apps of the file that the cluster does not know as a part of this site. */
  readonly newApps: readonly { readonly name: string; readonly exists: boolean }[];
  /** The other apps of the file whose paths lead to this one. */
  readonly fronts: readonly UnappliedApp[];
}

function refuseNeeds(pushed: Pushed, differences: readonly Difference[]): void {
  const { declared, live, newApps } = pushed;
  const needed = differences.filter((each) => needsEditor(declared.name, live, each));
  const values = needed.filter(({ kind, text }) => kind === 'secret' && text === 'ask');
  const needs = [
    ...newApps.map(({ name, exists }) =>
      exists ? `Add the existing app ${name} to the site, which no deploy has completed` : `Create the app ${name}`,
    ),
    ...needed.map(describeChange),
    ...describeUnappliedRestrictions(declared.name, pushed.named, pushed.fronts),
  ];
  if (needs.length === 0) return;
  const advice =
    values.length === needs.length
      ? 'Set each variable with Set App Configuration, then push again.'
      : 'Run Deploy This Folder in VS Code once. After that, pushes work again.';
  refuse(
    `Nothing was built, because ${APP_FILE} asks for changes that a push can't make: ${needs.join('; ')}. ${advice}`,
  );
}

/** @throws ClusterError invalidInput if the code would run without something that the file says it needs, or without an access restriction of the file */
export function decidePush(pushed: Pushed) {
  const { declared: app, live } = pushed;
  const differences = compareApp(pushed, live);
  refuseNeeds(pushed, differences);
  const open = differences.filter(({ verdict }) => verdict !== 'left');
  const applied = open.filter(
    (each) =>
      each.verdict === 'change' &&
      (APPLIED.includes(each.kind) || hidesNewApp(live, each)) &&
      !startsWebByDefault(app, live, each),
  );
  const postponed = open.filter((each) => !applied.includes(each));
  return {
    changes: changesOf(pushed, live, { applied, postponed }) satisfies AppChanges,
    applied: applied.map(describeChange),
    warnings: [
      ...describePostponed(app.name, postponed),
      ...differences
        .filter(({ verdict }) => verdict === 'left')
        .map((each) => describeLeft(app.name, each, mayHaveMoved(app, pushed.named, live))),
    ],
  };
}
