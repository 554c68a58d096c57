import type { IncidentKind } from '../../core/model/apps/health';
import type { Container } from '../../protocol';
import { APPS, BUILD_GROUP, Group } from './groups';

export type AppProcess = Pick<Container, 'id' | 'app' | 'type' | 'number' | 'version'>;

/** A process of an app, a one-off command, or the running build. */
export interface Workload {
  /** The short id of its container, or `BUILD`. */
  readonly id: string;
  readonly group: Group;
  /** When it was found. */
  readonly memory: ReturnType<Group['memory']>;
  readonly process?: AppProcess | undefined;
  /** False while Docker still runs without the limits. The user has not agreed to them yet, so they kill nothing. */
  readonly isConfined: boolean;
}

export type Report = (process: AppProcess | undefined, kind: IncidentKind, detail: string) => void;

export const BUILD = 'build';
/** Where Docker puts containers by default, with each of its two drivers. */
const DEFAULT_PARENTS = [new Group('system.slice'), new Group('docker')];

const containersIn = (parent: Group): { id: string; group: Group }[] =>
  parent.children().flatMap((group) => {
    const id = /[\da-f]{64}/.exec(group.path)?.[0].slice(0, 12);
    return id === undefined ? [] : { id, group };
  });

/** The user's own containers are never among them. */
export function findWorkloads(processes: readonly AppProcess[]): Workload[] {
  const processOf = (id: string) => processes.find((process) => process.id === id);
  const confined = containersIn(APPS);
  const areAllConfined = processes.every(({ id }) => confined.some((each) => each.id === id));
  const others = areAllConfined ? [] : DEFAULT_PARENTS.flatMap(containersIn).filter(({ id }) => processOf(id));
  const build = new Group(BUILD_GROUP);
  return [
    ...confined.map((each) => ({ ...each, process: processOf(each.id), isConfined: true })),
    ...others.map((each) => ({ ...each, process: processOf(each.id), isConfined: false })),
    ...(Number(build.read('pids.current')) > 0 ? [{ id: BUILD, group: build, isConfined: true }] : []),
  ].map((each) => ({ ...each, memory: each.group.memory() }));
}
