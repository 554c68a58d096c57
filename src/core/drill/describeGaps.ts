import { formatDuration } from '../model/format';
import type { OutageWords } from '../model/machines/outage';
import type { DrillMeasurement } from './measurement';
import { SLOW_MS, type WriteGap } from './rowWriter';

type Times = Pick<DrillMeasurement, 'offAt' | 'onAt'>;

const SHARED_PROCESSORS =
  'If the nodes run on one computer, they share its processors, so nodes that are starting can slow down the writes on the others.';

export const formatGap = (seconds: number): string => (seconds < 1 ? 'under 1 s' : formatDuration(seconds * 1000));

/** Paragraphs of Markdown that name each gap in the writes that the timeline shows. */
export function describeGaps(gaps: readonly WriteGap[], times: Times, words: OutageWords): string[] {
  if (gaps.length === 0) return [];
  const items = gaps.map((gap) => {
    const duration = formatGap((gap.to - gap.from) / 1000);
    const what = gap.hasFailed ? `writes failed for ${duration}` : `writes were slow for ${duration}, but none failed`;
    return `- ${describeStart(gap, times, words)}, ${what}.`;
  });
  return [
    `The seconds without writes count each write that failed or took more than about ${SLOW_MS / 1000} s:`,
    items.join('\n'),
    ...(gaps.some(({ from, hasFailed }) => from >= times.onAt && !hasFailed) ? [SHARED_PROCESSORS] : []),
  ];
}

function describeStart({ from, to }: WriteGap, { offAt, onAt }: Times, words: OutageWords): string {
  if (from >= onAt) return `Beginning ${formatGap((from - onAt) / 1000)} after the ${words.start}`;
  if (from >= offAt + 1000) return `Beginning ${formatDuration(from - offAt)} after the ${words.stop}`;
  return to > offAt ? `Beginning at the ${words.stop}` : `Before the ${words.stop}`;
}
