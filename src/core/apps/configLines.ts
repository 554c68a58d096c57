import type { AppRules } from '../model/appRules';
import { parseEnvFile } from '../parse/envFile';

export type ParsedConfig = { readonly values: Readonly<Record<string, string>> } | { readonly problem: string };

/** Reads the lines of an .env file, and checks that the platform can pass each value to an app. */
export function parseConfigLines(rules: AppRules, text: string): ParsedConfig {
  const parsed = parseEnvFile(text);
  if ('problem' in parsed) return parsed;
  const { values } = parsed;
  for (const [key, value] of values) {
    const problem = rules.configKeyProblem(key) ?? rules.configValueProblem(value, key);
    if (problem !== undefined) return { problem };
  }
  return values.size === 0 ? { problem: 'Enter NAME=value.' } : { values: Object.fromEntries(values) };
}
