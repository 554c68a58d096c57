import { parse as parseJsonc, type ParseError } from 'jsonc-parser';
import { parse as parseToml } from 'smol-toml';
import { parse as parseYaml } from 'yaml';

const MAX_LENGTH = 256_000;

/** The content of a JSON, YAML or TOML file. Undefined: it is invalid or too large. */
export function parseDocument(file: string, text: string): unknown {
  try {
    if (text.length > MAX_LENGTH) return undefined;
    if (/\.ya?ml$/.test(file)) return parseYaml(text, { merge: true, uniqueKeys: false, logLevel: 'error' });
    if (!file.endsWith('.json')) return parseToml(text);
    const errors: ParseError[] = [];
    const value: unknown = parseJsonc(text, errors, { allowTrailingComma: true });
    return errors.length === 0 ? value : undefined;
  } catch {
    return undefined;
  }
}

/** The line at which a JSON file stops being valid. */
export function findInvalidLine(text: string): number | undefined {
  const errors: ParseError[] = [];
  try {
    parseJsonc(text.slice(0, MAX_LENGTH), errors, { allowTrailingComma: true });
  } catch {
    // It is nested too deeply.
    return undefined;
  }
  return errors[0] && text.slice(0, errors[0].offset).split('\n').length;
}

export const entriesOf = (value: unknown): [string, unknown][] =>
  typeof value === 'object' && value !== null ? Object.entries(value) : [];

/** The values at a path such as `tool.*.dependencies`, in which `*` is any key or any item of a list. */
export const valuesAt = (document: unknown, path: string): unknown[] =>
  path
    .split('.')
    .reduce(
      (values, step) =>
        values.flatMap(entriesOf).flatMap(([key, value]) => (step === '*' || step === key ? [value] : [])),
      [document],
    );

export const textsAt = (document: unknown, path: string): string[] =>
  valuesAt(document, path)
    .flat()
    .filter((value) => typeof value === 'string');
