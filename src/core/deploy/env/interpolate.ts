/** Compose's `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME:+other}` and `${NAME:?error}`, each also without the colon. */
import { invalidInput } from '../../model/errors';

export type Variables = ReadonlyMap<string, string>;

const TOKEN = /\$\$|\$\{([A-Za-z_]\w*)(:?[-+?]|(?=\}))|\$([A-Za-z_]\w*)|[^${}]+|./gs;
const MAX_LENGTH = 100_000;

/** What stands for a variable without a value. A `?` says that the file requires it. */
export const UNSET = /\0(\??)(\w+)\0/g;

interface Open {
  readonly name: string;
  readonly operator: string;
  text: string;
  braces: number;
}

function resolve({ name, operator, text }: Omit<Open, 'braces'>, variables: Variables): string {
  const given = variables.get(name);
  const value = given === '' && operator.startsWith(':') ? undefined : given;
  if (operator.endsWith('+')) return value === undefined ? '' : text;
  return value ?? (operator.endsWith('-') ? text : `\0${operator === '' ? '' : '?'}${name}\0`);
}

/** Only `variables` count, never the environment of this process. @throws ClusterError invalidInput */
export function interpolate(template: string, variables: Variables): string {
  const outer: Open[] = [];
  let open: Open = { name: '', operator: '', text: '', braces: 0 };
  for (const [token, braced, operator = '', plain] of template.replaceAll('\0', '').matchAll(TOKEN)) {
    const around = token === '}' && open.braces === 0 ? outer.pop() : undefined;
    if (around !== undefined) {
      around.text += resolve(open, variables);
      open = around;
    } else if (braced !== undefined) {
      outer.push(open);
      open = { name: braced, operator, text: '', braces: 0 };
    } else if (plain !== undefined) open.text += resolve({ name: plain, operator, text: '' }, variables);
    else {
      open.braces += Number(token === '{') - Number(token === '}');
      open.text += token === '$$' ? '$' : token;
    }
    if (open.text.length > MAX_LENGTH) throw invalidInput(`A value has more than ${MAX_LENGTH} characters.`);
  }
  if (outer.length > 0) throw invalidInput('A "${" is not closed. Add the "}", or write "$$" for a dollar sign.');
  return open.text;
}
