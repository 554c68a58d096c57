/** The secrets that the file does not have: those that are generated, and those that the user has given. */
import { generateSecret, KEY, type Secret } from '../../model/deploys/generatedSecrets';
import type { NamedApp } from './appFile';
import type { Difference } from './compare';
import type { LiveApp } from './fields';
import type { GivenValues } from './proposal';

interface DecidedApp {
  readonly declared: NamedApp;
  readonly live: LiveApp;
  readonly applied: readonly Difference[];
}

function shapeOf({ env = {} }: NamedApp, name: string): Secret | undefined {
  const value = env[name];
  const generate = typeof value === 'object' ? value.generate : undefined;
  if (generate === undefined) return undefined;
  const { bytes = KEY.bytes, encoding = KEY.encoding, prefix = '', count = 1 } = generate === true ? {} : generate;
  return { bytes, encoding, prefix, count };
}

/** By app. The apps of a file share a generated value of the same name, even if only one of them has it, or was asked for it. */
export function secretsOf(
  apps: readonly DecidedApp[],
  given: GivenValues,
  fillIn: (text: string) => string,
  onGenerated: (app: string, name: string, value: string) => void,
): Map<string, Record<string, string>> {
  const givenTo = (declared: NamedApp) =>
    [...(given.get(declared.name) ?? [])].filter(
      ([name, text]) => text !== '' || shapeOf(declared, name) === undefined,
    );
  const shared = new Map(
    apps.flatMap(({ declared, live }) =>
      [...givenTo(declared), ...Object.entries(live.config)].filter(([name]) => shapeOf(declared, name) !== undefined),
    ),
  );
  return new Map(
    apps.map(({ declared, live, applied }) => {
      const values = new Map(givenTo(declared).map(([name, text]) => [name, fillIn(text)]));
      for (const { kind, name } of applied) {
        const shape = kind === 'secret' && !values.has(name) ? shapeOf(declared, name) : undefined;
        if (shape === undefined) continue;
        const secret = shared.get(name) ?? generateSecret(shape);
        if (!shared.has(name)) onGenerated(declared.name, name, secret);
        shared.set(name, secret);
        values.set(name, secret);
      }
      return [declared.name, Object.fromEntries([...values].filter(([name]) => !Object.hasOwn(live.config, name)))];
    }),
  );
}
