/** What the bench says of a row: "met", "MISSED", "INVALID", or nothing for a valid figure without a limit. */
export function verdictOf({ value, limit, outOf, isMinimum = false }) {
  // A measure that found nothing to measure gives 0, NaN or an infinity, which may be below any limit.
  // A count of failures may be 0: it says how many attempts it is `outOf`.
  if (!Number.isFinite(value) || (outOf ?? value) <= 0) return 'INVALID';
  if (limit === undefined) return '';
  return (isMinimum ? value >= limit : value <= limit) ? 'met' : 'MISSED';
}

export const isMet = (row) => ['met', ''].includes(verdictOf(row));
