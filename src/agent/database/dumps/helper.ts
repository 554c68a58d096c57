/** Creates and calls the procedures of helper.sql. */
import { totalmem } from 'node:os';
import procedures from './helper.sql';

export const HELPER_SCHEMA = 'deis_restore';

/** A call on one line. The arguments are SQL. */
export const call = (procedure: string, ...values: (string | number | boolean)[]): string =>
  `CALL ${HELPER_SCHEMA}.${procedure}(${values.join(', ')});`;

/** The memory for an index build. It leaves the apps of a 1 GB node theirs. */
const MAX_BUILD_MB = Math.min(1024, Math.round(totalmem() / 2 ** 30) * 256) || 128;

export const CREATE_HELPER = `\\set max_build_mb ${MAX_BUILD_MB}\n${procedures}`;
