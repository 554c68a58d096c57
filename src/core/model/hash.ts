import { createHash } from 'node:crypto';

/** Short enough to be stored for every value and file. It only tells whether a text has changed. */
export const hashOf = (text: string): string => createHash('sha256').update(text).digest('base64url').slice(0, 8);
