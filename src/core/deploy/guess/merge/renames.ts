/** A service that was renamed keeps its app, and with it its database and its address. */
import { plannedApp, type KeptPlan } from '../../../model/keptPlan';
import { buildOf } from './fields';
import { situationOf } from '../plan/earlierPlans';
import { makePlan } from '../plan/makePlan';
import type { Line } from '../plan/plan';
import type { Facts } from '../plan/readFacts';
import { appNameOf } from '../../file/appFile';

type Renamed = NonNullable<KeptPlan['renamed']>;

export interface Renames {
  readonly renamed: Renamed;
  /** One service has gone, and one with another build has come. Only the user knows whether they are the same. */
  readonly doubtful?: { readonly app: string; readonly service: string; readonly renamed: Renamed };
}

const keyOfLine = (id: string): string | undefined => /^(.+)\/app$/.exec(id)?.[1];

export function findRenames(
  facts: Facts,
  kept: KeptPlan | undefined,
  { existing }: { readonly existing: Pick<ReadonlySet<string>, 'has'> },
): Renames {
  if (kept === undefined) return { renamed: {} };
  const renamed = { ...kept.renamed };
  const { lines } = makePlan(facts, { app: kept.app, existing: new Map(), renamed, ...situationOf(kept) });
  const apps = lines.filter((line): line is Line & { kind: 'app' } => line.kind === 'app' && line.app !== kept.app);
  const added = new Set(apps.filter(({ id, app }) => kept.choices[id] === undefined && !existing.has(app)));
  const gone = Object.keys(kept.choices)
    .flatMap((id) => keyOfLine(id) ?? [])
    .map((key) => ({ key, app: appNameOf(kept.app, key) }))
    .filter(({ app }) => plannedApp(kept, app) && existing.has(app) && !apps.some((line) => line.app === app));

  const unmatched = gone.filter(({ key, app }) => {
    const old = plannedApp(kept, app)?.build;
    const same = [...added].find((line) => {
      const build = buildOf(facts, line);
      return old !== undefined && build?.place === old.place && build.dockerfile === old.dockerfile;
    });
    if (same === undefined) return true;
    added.delete(same);
    renamed[keyOfLine(same.id) ?? ''] = key;
    return false;
  });
  const [old] = unmatched;
  const [line] = added;
  if (old === undefined || line === undefined || unmatched.length + added.size > 2) return { renamed };
  const service = keyOfLine(line.id) ?? '';
  return { renamed, doubtful: { app: old.app, service, renamed: { ...renamed, [service]: old.key } } };
}
