/** Two runs on one computer differ by up to a fifth. */
const MARGIN = 1.3;

/** A row has either a `limit`, or the figure that performance.md has `recorded`, which it may not miss by more than its `margin`. */
export const limitOf = ({ limit, recorded, margin = MARGIN, isMinimum = false }) =>
  recorded === undefined ? limit : recorded * (isMinimum ? 1 / margin : margin);

/** What the bench says of a row: "met", "MISSED", "WORSE", "INVALID", or nothing for a valid figure without a limit. */
export function verdictOf(row) {
  const { value, recorded, outOf, isMinimum = false } = row;
  // A measure that found nothing to measure gives 0, NaN or an infinity, which may be below any limit.
  // A count of failures may be 0: it says how many attempts it is `outOf`.
  if (!Number.isFinite(value) || (outOf ?? value) <= 0) return 'INVALID';
  const limit = limitOf(row);
  if (limit === undefined) return '';
  if (isMinimum ? value >= limit : value <= limit) return 'met';
  return recorded === undefined ? 'MISSED' : 'WORSE';
}

export const isMet = (row) => ['met', ''].includes(verdictOf(row));
