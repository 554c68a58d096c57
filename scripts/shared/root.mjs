import path from 'node:path';
import { fileURLToPath } from 'node:url';

/** The folder of this checkout. */
export const ROOT = path.resolve(fileURLToPath(import.meta.url), '..', '..', '..');
export const relativePath = (file) => path.relative(ROOT, file).replaceAll(path.sep, '/');
