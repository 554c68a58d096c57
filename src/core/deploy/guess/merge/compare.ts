/** Compares the three sides of a folder's apps: desired, last applied and live. It does no I/O, and writes no sentence. */
import { plannedApp, type KeptPlan, type PlannedApp } from '../../../model/keptPlan';
import type { AppChanges } from '../../../ports/apps';
import type { ExistingApp } from '../plan/plan';
import type { Desired, DesiredApp } from './desired';
import { findDifferences, findOtherBuild, type Difference, type LiveApp } from './differences';
import type { Field } from './fields';

/** What the cluster has now. */
export interface Live {
  readonly existing: ReadonlyMap<string, ExistingApp>;
  /** Each desired app. `isBuildable`: the folder has what it is built from. */
  readonly apps: ReadonlyMap<string, LiveApp & { readonly isBuildable: boolean }>;
  readonly fillInAddresses: (text: string) => string;
}

interface Sides {
  readonly desired: Desired;
  readonly lastApplied: KeptPlan | undefined;
  readonly live: Live;
  /** Present if the user has just agreed to the plan: what each app has yet to get of it. That counts as live. */
  readonly pending?: ReadonlyMap<string, AppChanges> | undefined;
}

export interface AppComparison {
  readonly app: string;
  readonly desired: DesiredApp;
  readonly lastApplied: PlannedApp | undefined;
  readonly live: LiveApp;
  readonly pending: AppChanges | undefined;
  readonly differences: readonly Difference[];
  /** Present if the files build something else. `isLost`: the folder can no longer build what is live. */
  readonly build:
    { readonly live: PlannedApp['build']; readonly isOffered: boolean; readonly isLost: boolean } | undefined;
  /** The user has just seen the plan of this new app, so nothing about it is news. */
  readonly isNew: boolean;
}

export interface Comparison extends Sides {
  readonly apps: readonly AppComparison[];
  /** The apps that exist, but that the files no longer have. */
  readonly dropped: ReadonlyMap<string, PlannedApp>;
}

/** Only the cluster knows whether the name of a service is free. An app that has not got that name stays with its own. */
function internalNameOf({ line }: DesiredApp, { settings }: LiveApp): Field[] {
  if (line.internalName === undefined || settings.internalName === line.app) return [];
  return [{ kind: 'host', name: '', text: line.internalName, source: line.source, isChosen: true }];
}

function compareApp(desired: DesiredApp, sides: Sides): AppComparison {
  const { app } = desired.line;
  const found = sides.live.apps.get(app);
  if (found === undefined) throw new Error(`${app} was not read.`);
  const lastApplied = plannedApp(sides.lastApplied, app);
  const pending = sides.pending?.get(app);
  const live = {
    ...found,
    config: { ...found.config, ...pending?.values },
    settings: { ...found.settings, ...pending?.settings },
  };
  const fields = [...desired.fields, ...internalNameOf(desired, live)];
  const differences = findDifferences(app, fields, lastApplied, live, sides.live.fillInAddresses);

  const isReleased = sides.live.existing.get(app)?.isReleased === true;
  const other = isReleased
    ? findOtherBuild(desired.planned.build, sides.desired.top, lastApplied, live.origin)
    : undefined;
  const isLost = !live.isBuildable;
  const build = other && { live: other.live, isLost, isOffered: isLost || !other.isDeclined };
  return {
    app,
    desired,
    lastApplied,
    live,
    pending,
    differences,
    build,
    isNew: lastApplied === undefined && !isReleased,
  };
}

export function compare(sides: Sides): Comparison {
  const { desired, lastApplied, live } = sides;
  const dropped = Object.entries(lastApplied?.apps ?? {}).filter(
    ([app]) => plannedApp(desired.plan, app) === undefined && live.existing.has(app),
  );
  return { ...sides, apps: desired.apps.map((app) => compareApp(app, sides)), dropped: new Map(dropped) };
}

export const offersOf = ({ differences }: AppComparison): Difference[] =>
  differences.filter(({ verdict }) => verdict === 'offer');
