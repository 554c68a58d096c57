import { Cron } from 'croner';
import { quoted } from '../../../core/model/nameRules';

const MAX_LENGTH = 200;

function parse(schedule: string): Cron {
  const [, , day = '', , weekday = ''] = schedule.split(' ');
  // Dokku uses the system's cron, where either day field may match, unless one of them begins with a star.
  const domAndDow = day.startsWith('*') || weekday.startsWith('*');
  return new Cron(schedule, { utcOffset: 0, mode: '5-part', sloppyRanges: true, domAndDow });
}

/** The first due time that is later than `after`. */
export function nextDue(schedules: readonly string[], after: number): number | undefined {
  const times = schedules.flatMap((schedule) => parse(schedule).nextRun(new Date(after))?.getTime() ?? []);
  return times.length === 0 ? undefined : Math.min(...times);
}

export function scheduleProblem(schedule: string): string | undefined {
  if (schedule.length > MAX_LENGTH) return `The schedule is longer than ${MAX_LENGTH} characters.`;
  const invalid = `${quoted(schedule)} is not a schedule. Write minute, hour, day, month and weekday in UTC, such as "30 3 * * *", or @hourly, @daily, @weekly, @monthly or @yearly.`;
  // The library would read text with a colon as a single date.
  if (schedule.includes(':')) return invalid;
  try {
    const isEverDue = nextDue([schedule], Date.now()) !== undefined;
    return isEverDue ? undefined : `${quoted(schedule)} is never due. Check its day and month.`;
    // eslint-disable-next-line no-restricted-syntax -- the user is told that the schedule is not valid
  } catch {
    return invalid;
  }
}
