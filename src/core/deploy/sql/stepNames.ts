/** What the name of a step says, such as `002_phone.sql`, `V2__phone.sql` or `002_phone/up.sql`. */

const STEP = /(?:^|\/)v?(\d+(?:[._-]\d+)*(?![a-z\d])|\d{2,}[a-z]?)[._-]*([^/]*?)(?:\/(?:up|migration))?\.\w*sql$/i;

/** Without leading zeros. Undefined if the file has none, which is also true of `2fa.sql`. */
export const stepNumberOf = (file: string): string | undefined => STEP.exec(file)?.[1]?.replace(/^0+(?=\d)/, '');

/** What stays the same when the step is renumbered. */
export const stepTitleOf = (file: string): string | undefined =>
  STEP.exec(file)?.[2]?.replace(/(?:^|\.)(?:up|do)$/, '');
