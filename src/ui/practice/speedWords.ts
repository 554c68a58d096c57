import type { Speed } from '../../core/ports/provider';

/** Such as "60 times real time". */
export function describeSpeed(speed: Speed): string {
  if (speed === 'max') return 'as fast as possible';
  return speed === 1 ? 'real time' : `${speed} times real time`;
}

/** Such as "slowed to 10× by a busy computer". Undefined while the practice cloud keeps its speed. */
export function describeSlowdown(slowedTo: number | undefined): string | undefined {
  if (slowedTo === undefined) return undefined;
  return `${slowedTo === 0 ? 'paused' : `slowed to ${slowedTo}×`} by a busy computer`;
}
