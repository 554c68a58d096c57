import type { App, AppProcess } from '../../../core/model/apps';

type Process = Pick<AppProcess, 'type' | 'number' | 'release' | 'state'>;

const versionOf = ({ release }: Process): number => Number(release.slice(1));

/** `2 of 4 processes are up`. During a release the controller also lists the old processes, which do not count. */
export function describeRunning(all: readonly Process[], wanted?: App['structure']): string {
  const processes = wanted === undefined ? all : all.filter(({ type, number }) => number <= (wanted[type] ?? 0));
  const newest = Math.max(...processes.map(versionOf));
  const up = processes.filter((process) => process.state === 'up' && versionOf(process) === newest).length;
  const total =
    wanted === undefined
      ? new Set(processes.map(({ type, number }) => `${type}.${number}`)).size
      : Object.values(wanted).reduce((sum, number) => sum + number, 0);
  return total === 0 ? 'stopping the processes' : `${up} of ${total} processes are up`;
}
