/** What the files of a folder say about configuration values. */
import * as v from 'valibot';
import { invalidInput } from '../../../model/errors';
import { parseEnvFile } from '../../../parse/envFile';
import { parseDocument } from '../../facts/documents';
import type { Read } from '../../facts/reads';
import type { Secret } from '../../frameworks/framework';
import { interpolate, UNSET, type Variables } from './interpolate';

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

export const EXAMPLE_FILE =
  /^(?:\.?env[.-](?:local\.|production\.)?(?:example|sample|template|dist)|\.?(?:example|sample)\.env)$/;
const MAX_VALUES = 1000;

/**
 * Compose fills in `$NAME` from the lines above and from `outer`. Without `outer`, the file is for a library such as dotenv, which
 * leaves a lone dollar sign alone. @throws ClusterError invalidInput
 */
export function readValues(file: string, text: string, outer?: Variables): Map<string, string> {
  const plain = outer === undefined ? /\$(?!\{\w+(?:\}|:?-[^{}]*\}))/g : /\0/g;
  const parsed = parseEnvFile(text, { plain, skipsBareNames: true });
  if ('problem' in parsed) throw invalidInput(`${file} can't be read. ${parsed.problem}`);
  if (parsed.values.size > MAX_VALUES) throw invalidInput(`${file} has more than ${MAX_VALUES} values.`);
  const values = new Map<string, string>();
  const known = new Map(outer);
  for (const [name, template] of parsed.values) {
    values.set(name, interpolate(template, known).replaceAll(UNSET, outer === undefined ? '$${$2}' : ''));
    known.set(name, values.get(name) ?? '');
  }
  return values;
}

export const ownVariables = (source: string, values: Variables): Variable[] =>
  [...values].map(([name, value]) => ({ name, source, own: { value, source } }));

/** The comment above a line often says whether the value is required, and how to generate it. */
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
  return [...readValues(source, text)].map(([name, example]) => {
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
const AppJson = v.object({
  addons: v.optional(v.array(v.union([v.string(), v.object({ plan: v.string() })])), []),
  env: v.optional(v.pipe(v.record(v.string(), v.union([Scalar, Setting])), v.maxEntries(MAX_VALUES)), {}),
  formation: v.optional(
    v.record(v.string(), v.object({ quantity: v.optional(v.pipe(Scalar, v.transform(Number), v.integer())) })),
    {},
  ),
});

/** Heroku's manifest. @throws ClusterError invalidInput */
export function readAppJson(source: string, text: string) {
  const parsed = v.safeParse(AppJson, text.trim() === '' ? {} : parseDocument('app.json', text));
  if (!parsed.success) {
    const where = v.getDotPath(parsed.issues[0]);
    throw invalidInput(`${source} ${where === null ? 'is not a valid JSON object' : `has an invalid "${where}"`}.`);
  }
  const { addons, env, formation } = parsed.output;
  return {
    addons: addons.map((addon) => (typeof addon === 'string' ? addon : addon.plan).replace(/:.*/s, '')),
    counts: new Map(Object.entries(formation).map(([type, { quantity }]) => [type, quantity])),
    variables: Object.entries(env).map(([name, given]): Variable => {
      if (typeof given === 'string') return { name, source, value: given };
      const secret = given.generator === 'secret' ? ({ bytes: 32, encoding: 'hex' } as const) : undefined;
      return { name, source, value: given.value, isRequired: given.required && given.value === undefined, secret };
    }),
  };
}
