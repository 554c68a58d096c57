/** Fills in the variables of a Compose file, from the folder's `.env` or its example. */
import { invalidInput } from '../../../core/model/errors';
import { textOf } from './composeFiles';
import { interpolate, UNSET, type Variables } from '../../../core/deploy/env/interpolate';
import type { Variable } from './variables';

const MAX_CHARACTERS = 20_000_000;

/** The text, unless one of its variables has no value. */
const ifComplete = (text: string): string | undefined => (text.includes('\0') ? undefined : text);

export class ComposeVariables {
  /** Those of `.env`. Undefined: there is no such file. */
  readonly own: Variables | undefined;
  readonly #examples: Variables;
  #characters = 0;

  constructor(own: Variables | undefined, examples: Variables) {
    this.own = own;
    this.#examples = examples;
  }

  /** A short file can name a long value many times. @throws ClusterError invalidInput */
  spend(characters: number): void {
    this.#characters += characters;
    if (this.#characters > MAX_CHARACTERS) throw invalidInput('The values of the Compose file have more than 20 MB.');
  }

  /** For a field such as a path or a port. A variable without a value is empty. */
  fill(value: unknown): string {
    return this.#fillWith(textOf(value), this.own ?? this.#examples).replaceAll(UNSET, '');
  }

  /** What an environment variable is without `.env`, with it, and with its example. */
  variable(name: string, template: string, source: string): Variable {
    const plain = this.#fillWith(template, new Map());
    const withOwn = ifComplete(this.#fillWith(template, this.own ?? new Map()));
    const withExample = ifComplete(this.#fillWith(template, this.#examples));
    const value = ifComplete(plain);
    return {
      name,
      source,
      value,
      shape: this.fill(template),
      own: withOwn === undefined || withOwn === plain ? undefined : { value: withOwn, source: '.env' },
      example: value === undefined ? (withExample ?? '') : undefined,
      isRequired: [...plain.matchAll(UNSET)].some(([, mark]) => mark === '?') || undefined,
    };
  }

  #fillWith(template: string, variables: Variables): string {
    const text = interpolate(template, variables);
    this.spend(text.length + template.length + 10);
    return text;
  }
}
