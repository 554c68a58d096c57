/** What the files of a folder say about environment variables. */
import * as v from 'valibot';
import { invalidInput } from '../../../core/model/errors';
import type { Variables } from '../../../core/deploy/env/interpolate';
import { MAX_VARIABLES, readEnvVariables } from '../../../core/deploy/env/readEnvVariables';
import { entriesOf, findInvalidLine, parseDocument, valuesAt } from '../../../core/deploy/project/facts/documents';
import type { Read } from '../../../core/deploy/project/facts/reads';
import type { Secret } from '../../../core/deploy/project/frameworks/framework';

export interface Variable extends Read {
  /** From a file that is meant to be shared, such as a Compose file. */
  readonly value?: string | undefined;
  /** From a file such as `.env`. It is sent only if the user agrees. */
  readonly own?: { readonly value: string; readonly source: string } | undefined;
  /** From a file such as `.env.example`. Empty if the file only lists the name. */
  readonly example?: string | undefined;
  /** The value as far as it is known, as in `postgres://:@db/`. It only tells where the value points. */
  readonly shape?: string | undefined;
  readonly secret?: Secret | undefined;
  readonly isForBuild?: boolean;

  /** The app's code or its framework reads it. */
  readonly isRead?: boolean;
}

export const ownVariables = (source: string, values: Variables): Variable[] =>
  [...values].map(([name, value]) => ({ name, source, own: { value, source } }));

/** The comment above a line often says whether the variable is required, and how to generate it. */
export function exampleVariables(source: string, text: string): Variable[] {
  const comments = new Map<string, string>();
  let comment = '';
  let isUsed = false;
  for (const line of text.split(/\r\n?|\n/).map((each) => each.trim())) {
    const name = /^(?:export )?(\w+) ?=/.exec(line)?.[1];
    if (name !== undefined) comments.set(name, `${comment} ${line}`);
    else comment = line === '' ? '' : `${isUsed ? '' : comment} ${line}`.slice(-1000);
    isUsed = name !== undefined;
  }
  return [...readEnvVariables(source, text)].map(([name, example]) => {
    const said = comments.get(name) ?? '';
    const [, encoding, bytes] = /openssl rand -(hex|base64) ([1-9]\d{0,2})\b/.exec(said) ?? [];
    const isOptional = /optional|not required|at least one|\b(?:if|only|when|unless|leave)\b/i.test(said);
    return {
      name,
      source,
      example,
      isRequired: isOptional ? false : /\b(?:required|mandatory)\b/i.test(said) || undefined,
      ...(/SECRET|KEY|SALT/.test(name) &&
        bytes !== undefined && { secret: { bytes: Number(bytes), encoding: encoding === 'hex' ? 'hex' : 'base64' } }),
    };
  });
}

const Scalar = v.pipe(v.union([v.string(), v.number(), v.boolean()]), v.transform(String));
const Setting = v.object({
  value: v.optional(Scalar),
  required: v.optional(v.boolean(), true),
  generator: v.optional(v.string()),
});
const Quantity = v.optional(v.pipe(Scalar, v.transform(Number), v.integer()));
const Addon = v.union([v.string(), v.object({ plan: v.string() })]);
/** Heroku's API lists the processes, and its manifest has them by name. */
const Process = v.object({ process: v.optional(v.string()), type: v.optional(v.string()), quantity: Quantity });

/** Heroku's manifest. `invalid` are the entries that are left out. @throws ClusterError invalidInput */
export function readAppJson(source: string, text: string) {
  const document = text.trim() === '' ? {} : parseDocument('app.json', text);
  if (typeof document !== 'object' || document === null || Array.isArray(document)) {
    const line = findInvalidLine(text);
    throw invalidInput(
      `${source} is not a valid JSON object.${line === undefined ? '' : ` Check line ${line} and the one before it.`}`,
    );
  }
  const invalid: string[] = [];
  function entriesAt<Entry>(key: string, schema: v.GenericSchema<unknown, Entry>): [string, Entry][] {
    const [given = {}] = valuesAt(document, key);
    if (typeof given !== 'object') invalid.push(key);
    if (entriesOf(given).length > MAX_VARIABLES)
      throw invalidInput(`${source} has more than ${MAX_VARIABLES} entries in "${key}".`);
    return entriesOf(given).flatMap(([name, entry]): [string, Entry][] => {
      const parsed = v.safeParse(schema, entry);
      if (!parsed.success) invalid.push(`${key}.${name}`);
      return parsed.success ? [[name, parsed.output]] : [];
    });
  }
  const found = {
    addons: entriesAt('addons', Addon).map(([, addon]) =>
      (typeof addon === 'string' ? addon : addon.plan).replace(/:.*/s, ''),
    ),
    counts: new Map(
      entriesAt('formation', Process).map(([name, { process, type, quantity }]) => [process ?? type ?? name, quantity]),
    ),
    variables: entriesAt('env', v.union([Scalar, Setting])).map(([name, given]): Variable => {
      if (typeof given === 'string') return { name, source, value: given };
      const secret = given.generator === 'secret' ? ({ bytes: 32, encoding: 'hex' } as const) : undefined;
      return { name, source, value: given.value, isRequired: given.required && given.value === undefined, secret };
    }),
  };

  return {
    ...found,

    invalid: invalid.map((entry) => ({ text: `"${entry}" in ${source}, which is not valid`, source })),
  };
}
