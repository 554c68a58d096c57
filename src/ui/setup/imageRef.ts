import type { ImageRef } from '../../core/model/cloud';

/** Converts a string of digits to a number: it is the id of a custom image, because slugs always contain letters. */
export function toImageRef(given: ImageRef): ImageRef {
  const text = String(given).trim();
  return /^\d{1,15}$/.test(text) ? Number(text) : text;
}
