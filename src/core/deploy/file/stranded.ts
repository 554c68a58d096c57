/** Data belongs to an app's name, and the name follows from its key. So code that gets another key leaves its data behind. */
import { fieldId } from '../../model/appFile';
import { plannedApp, type KeptPlan } from '../../model/keptPlan';
import { seenFrom, type Origin } from '../../model/origin';
import { buildOf, type NamedApp } from './appFile';
import { databasesOf, type LiveApp } from './fields';
import type { ProposedChange } from './proposal';

interface BuiltApp extends LiveApp {
  readonly origin: Origin | undefined;
  readonly image?: string | undefined;
}

export interface Stranded {
  /** The app that has the data. */
  readonly owner: string;
  /** The app of the file that is built from what `owner` runs. */
  readonly heir: string;
  /** How the file can give the code its data again. */
  readonly remedy: string;
  readonly isKeyGone: boolean;
  /** `heir` runs that code already. */
  readonly hasMoved: boolean;
}

export const hasData = ({ databases, hasRedis, uploads }: LiveApp): boolean =>
  databases.length > 0 || hasRedis || uploads !== undefined;

export const declaresStore = (app: NamedApp): boolean =>
  databasesOf(app).length > 0 || app.redis === true || app.uploads !== undefined;

/** The first app keeps its name under a new key, so its data may belong to code that has moved elsewhere. */
const hasNewKey = ({ key }: NamedApp, { record }: LiveApp): boolean => (record?.key ?? key) !== key;

/** Whether data that stays without its line may belong to code that now runs as another app of the file. */
export const mayHaveMoved = (app: NamedApp, named: readonly NamedApp[], live: LiveApp): boolean =>
  hasNewKey(app, live) || (hasData(live) && !declaresStore(app) && named.some(declaresStore));

/** Another stage or another tag is still the same program. */
const sourceOf = (build: Origin | undefined, image: string | undefined): string | undefined =>
  build === undefined ? image?.replace(/(?::[^:/@]+)?(?:@.*)?$/, '') : `./${build.place}${build.dockerfile}`;

/** Of two apps from one Dockerfile or image, the one with more of these signs continues what `live` runs. */
function countLikeness(app: NamedApp, live: BuiltApp): number {
  return [
    app.image === live.image && buildOf(app)?.stage === live.origin?.stage,
    app.processes?.['web']?.command?.trim() === live.record?.fields[fieldId('command', 'web')],
    live.databases.length > 0 && live.databases.every((name) => databasesOf(app).includes(name)),
    app.redis === true && live.hasRedis,
    app.uploads !== undefined && app.uploads === live.uploads,
  ].filter(Boolean).length;
}

/** `running` has the apps of the file and those of `kept`. `top` is the folder's place in its repository. */
export function findStranded(
  named: readonly NamedApp[],
  running: ReadonlyMap<string, BuiltApp>,
  kept: KeptPlan | undefined,
  top: string | undefined,
): Stranded[] {
  const site = named[0]?.name ?? '';
  const runningSourceOf = (app: string): string | undefined => {
    const { isReleased = false, image, origin = plannedApp(kept, app)?.build } = running.get(app) ?? {};
    return isReleased ? sourceOf(image === undefined && origin ? seenFrom(origin, top) : undefined, image) : undefined;
  };
  return [...running].flatMap(([owner, live]) => {
    const source = runningSourceOf(owner);
    const sameCode = named.filter((each) => sourceOf(buildOf(each), each.image) === source);
    const own = sameCode.find(({ name }) => name === owner);
    if (!hasData(live) || (own !== undefined && !hasNewKey(own, live))) return [];
    // If the owner keeps its Dockerfile, only the lines of the file tell that its code has moved.
    const toBeat = own !== undefined && declaresStore(own) ? countLikeness(own, live) : -1;
    const heirs = sameCode.filter(
      (each) => own === undefined || (declaresStore(each) && countLikeness(each, live) > toBeat),
    );
    const key = live.record?.key ?? (owner === site ? undefined : owner.slice(site.length + 1));
    const isKeyGone = key !== undefined && !named.some((each) => each.key === key);
    const remedy = owner === site ? 'put it first in the file' : `give it the key "${key ?? ''}" again`;
    return heirs.map(({ name: heir }) => ({
      owner,
      heir,
      remedy,
      isKeyGone,
      hasMoved: runningSourceOf(heir) === source,
    }));
  });
}

export const proposeStranded = ({ owner, heir, remedy, isKeyGone }: Stranded): ProposedChange => ({
  app: heir,
  kind: 'app',
  text: `It would start empty, because the data of its code stays with ${owner}. To keep using that data, ${remedy}`,
  isRefused: isKeyGone,
});

export const describeStranded = ({ owner, heir }: Stranded): string =>
  `${heir} starts empty, because the data of its code stays with ${owner}.`;
