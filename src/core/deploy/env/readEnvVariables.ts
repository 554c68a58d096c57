/** Reads the variables of a file such as `.env`. */
import { invalidInput } from '../../model/errors';
import { parseEnvFile, PLAIN_DOLLAR } from '../../parse/envFile';
import { interpolate, UNSET, type Variables } from './interpolate';

export const EXAMPLE_FILE =
  /^(?:\.?env[.-](?:local\.|production\.)?(?:example|sample|template|dist)|\.?(?:example|sample)\.env)$/;
export const MAX_VARIABLES = 1000;
const LONE_DOLLAR = /\$(?!\{\w+(?:\}|:?-[^{}]*\}))/g;
/** Compose would drop what follows it in a hash such as `$2b$10$AbC`. */
const IN_WORD = /(?<=\w)\$(?=(\w+))/g;

/**
 * Compose fills in `$NAME` from the lines above and from `outer`. Without `outer`, the file is for a library such as dotenv, which
 * leaves a lone dollar sign alone. @throws ClusterError invalidInput
 */
export function readEnvVariables(file: string, text: string, outer?: Variables): Map<string, string> {
  const parsed = parseEnvFile(text, { skipsBareNames: true });
  if ('problem' in parsed) throw invalidInput(`${file} can't be read. ${parsed.problem}`);
  if (parsed.lines.length > MAX_VARIABLES) throw invalidInput(`${file} has more than ${MAX_VARIABLES} variables.`);
  const values = new Map<string, string>();
  const known = new Map(outer);
  for (const { name, template: written } of parsed.lines) {
    const marked =
      outer === undefined
        ? written.replaceAll(LONE_DOLLAR, PLAIN_DOLLAR)
        : written.replaceAll(IN_WORD, (sign, next: string) => (known.has(next) ? sign : PLAIN_DOLLAR));
    const template = marked.replaceAll(PLAIN_DOLLAR, () => '$$');
    values.set(name, interpolate(template, known).replaceAll(UNSET, outer === undefined ? '$${$2}' : ''));
    known.set(name, values.get(name) ?? '');
  }
  return values;
}
