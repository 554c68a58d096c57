import * as v from 'valibot';
import { integer } from '../../../protocol/schemas';

export const TtySize = v.object({ rows: integer(0, 65_535), columns: integer(0, 65_535) });
export type TtySize = v.InferOutput<typeof TtySize>;

/** The input of a terminal has one of these on each line, as JSON. `keys` are in base64. */
export const TtyInput = v.union([v.object({ keys: v.string() }), TtySize]);
export type TtyInput = v.InferOutput<typeof TtyInput>;
