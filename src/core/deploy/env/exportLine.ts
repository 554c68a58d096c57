/** Writes a variable so that config:set, a shell and Node's --env-file read the same, where one spelling can serve them all. */
import { formatEnvFile } from '../../parse/envFile';
import { parseConfigLines, type VariableRules } from './configLines';

/** Who is sure to read a line as the value. */
export type Readers = 'all' | 'configSet' | 'none';

/** A shell or Node would change these within double quotes. */
const SPECIAL_IN_DOUBLE_QUOTES = /["`]|\$[^\s%&')+,./:;<=>\]^|}~]|\\(?:[$\\n\n]|$)/;

const withLineFeed = (escape: string): string => (escape === '\\n' ? '\n' : escape);

/** A shell runs nothing of the line, whoever its readers are. */
export function exportLine(rules: VariableRules, name: string, value: string): { line: string; readers: Readers } {
  const isReadBack = (line: string): boolean => {
    const read = parseConfigLines(rules, line);
    return 'values' in read && read.values[name] === value;
  };
  // Node knows no escape for a quote, so only a value without any escape serves all.
  const plain = [
    ...(value.includes("'") ? [] : [`${name}='${value}'\n`]),
    ...(SPECIAL_IN_DOUBLE_QUOTES.test(value) ? [] : [`${name}="${value}"\n`]),
  ].find(isReadBack);
  if (plain !== undefined) return { line: plain, readers: 'all' };
  // One line is best, because a program that ends the value too early would take its further lines for variables.
  const escaped = formatEnvFile({ [name]: value });
  const line = [escaped, escaped.replaceAll(/\\./g, withLineFeed)].find(isReadBack);
  return line === undefined ? { line: escaped, readers: 'none' } : { line, readers: 'configSet' };
}
