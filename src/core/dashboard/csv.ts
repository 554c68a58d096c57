import type { Sample } from './sample';

const HEADER = [
  'time',
  'kind',
  'name',
  'state',
  'covers_seconds',
  'memory_used_mb',
  'memory_total_mb',
  'swap_used_mb',
  'swap_total_mb',
  'disk_used_mb',
  'disk_total_mb',
  'load',
];
/** Excel reads a file as UTF-8 only if it begins with this. */
const BYTE_ORDER_MARK = '\uFEFF';

/**
 * The samples as CSV (RFC 4180), oldest first: one row for each node, router and app. Times are in UTC. Spreadsheets run text that
 * begins like a formula, so an apostrophe is put before it.
 */
export function toCsv(samples: readonly Sample[]): string {
  const rows = samples.flatMap(({ at, coversMs, nodes, up, down }) => {
    const time = new Date(at).toISOString();
    const covers = Math.round(coversMs / 1000);
    const targetRow = (state: string) => (target: string) => {
      const [kind = '', name = ''] = target.split(/\/(.*)/s);
      return [time, kind, name, state, covers];
    };
    return [
      ...Object.entries(nodes).map(([name, node]) => [
        time,
        'node',
        name,
        'up',
        covers,
        node.memoryUsedMb,
        node.memoryTotalMb,
        node.swapUsedMb,
        node.swapTotalMb,
        node.diskUsedMb,
        node.diskTotalMb,
        node.load ?? '',
      ]),
      ...up.map(targetRow('up')),
      ...down.map(targetRow('down')),
    ];
  });
  const lines = [HEADER, ...rows].map((row) => HEADER.map((_, i) => toCell(row[i] ?? '')).join(','));
  return `${BYTE_ORDER_MARK}${lines.join('\r\n')}\r\n`;
}

export function toCell(value: string | number): string {
  if (typeof value === 'number') return String(value);
  const text = /^[=+\-@\t\r\n]/.test(value) ? `'${value}` : value;
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
