/** Undefined unless it is in ISO 8601. A time without a zone is in UTC, as those of the log are. */
export function parseLogTime(text: string): number | undefined {
  const [, day, clock, zone] = /^(2\d{3}-\d\d-\d\d)(?:[T ]([\d:.]+))?(Z|[+-]\d\d:\d\d)?$/.exec(text.trim()) ?? [];
  const time = day === undefined ? NaN : Date.parse(`${day}T${clock ?? '00:00'}${zone ?? 'Z'}`);
  return Number.isNaN(time) ? undefined : time;
}
