import * as v from 'valibot';
import { ClusterError } from '../model/errors';

/** The error for output in an unexpected format. Parsers in this folder throw no other. */
export function badReply(what: string, detail: string, cause?: unknown): ClusterError {
  return new ClusterError(`Can't read ${what}: ${detail}.`, {
    code: 'badReply',
    cause,
  });
}

/** Parses and validates JSON. `what` is used in the error message, such as "the list of machines". */
export function parseReply<const S extends v.GenericSchema>(schema: S, text: string, what: string): v.InferOutput<S> {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw badReply(what, `it is not JSON (${excerpt(text)})`, error);
  }
  const result = v.safeParse(schema, value);
  if (result.success) {
    return result.output;
  }
  const issue = result.issues[0];
  const path = v.getDotPath(issue);
  throw badReply(what, path === null ? issue.message : `${path}: ${issue.message}`);
}

/** The beginning of a text for an error message: one line without control characters. */
export function excerpt(text: string, length = 60): string {
  const line = text
    .slice(0, length * 2)
    .replaceAll(/[\p{Cc}\p{Cf}\s]+/gu, ' ')
    .trim();
  if (line === '') {
    return 'nothing';
  }
  return line.length > length ? `"${line.slice(0, length)}…"` : `"${line}"`;
}

/** Undefined if the text is not JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
