/** Hands an app's values to `docker buildx build`. They travel in its environment, so they reach no command line and no file. */
import { createHmac, randomBytes } from 'node:crypto';
import { ALL_PUBLIC, findUses, isPublicName, mayReachBuild, namesOf, type ValueUse } from '../../core/apps/buildValues';
import { parseDockerfile } from '../../core/apps/dockerfile';
import { resolvePublicValues } from '../../core/apps/publicValues';
import { joinNames } from '../../core/model/joinNames';
import { AgentError } from '../errors';
import { LIMITS } from '../rules';

type Values = Readonly<Record<string, string>>;

export interface AppValues {
  readonly config: Values;
  /** The app's setting. */
  readonly listed: readonly string[];
  readonly fromFiles: Values;
}

export interface BuildInputs {
  /** Instructions keep their line numbers. */
  readonly dockerfile: string;
  readonly flags: readonly string[];
  readonly env: Values;
  /** For the build's output. They show no value. */
  readonly notes: readonly string[];
  readonly warnings: readonly string[];
  /** Hides the values that are not public in a line of output. */
  readonly redact: (line: string) => string;
}

/** An ARG has its own name in the environment, where these would change what the docker command does. */
const RESERVED =
  /^(?:PATH|HOME|TMPDIR|GODEBUG|(?:LD|BUILDX|BUILDKIT)_\w+|DOCKER_(?:HOST|CONTEXT|CONFIG|TLS\w*|CERT_PATH|API_VERSION|DEFAULT_PLATFORM))$/;
/** Without the key, a stamp does not help to guess a secret. */
const STAMP_KEY = randomBytes(32);
/** Long lines of output are split, so a value is looked for in pieces. Shorter ones would match all over the output. */
const PIECE = /.{4,64}(?:.{1,3}$|)/g;

/** @throws AgentError invalidInput */
export function planBuildInputs(dockerfile: string, { config, listed, fromFiles }: AppValues): BuildInputs {
  const instructions = parseDockerfile(dockerfile);
  const values = { ...config, ...resolvePublicValues(fromFiles, config, LIMITS.configValue) };
  const isConfigured = (name: string): boolean => Object.hasOwn(config, name);
  const all = findUses(
    instructions,
    Object.keys({ ...fromFiles, ...config })
      .concat(listed)
      .sort(),
  );
  // A file may be meant for the developer's computer, so it does not replace the default of an ARG.
  const withDefault = namesOf(all.filter(({ name, hasDefault }) => hasDefault === true && !isConfigured(name)));
  const allowed = all.filter(({ name }) => mayReachBuild(name, listed) && !withDefault.includes(name));
  const uses = allowed.filter(({ name }) => Object.hasOwn(values, name));
  const passed = namesOf(uses);

  const env: Record<string, string> = {};
  const flags = uses.map(({ name, by, id }) => {
    const variable = by === 'secret' ? `DEIS_SECRET_${name}` : name;
    if (RESERVED.test(variable))
      throw new AgentError(
        'invalidInput',
        `${name} can't be passed to an ARG, because Docker itself reads it. Rename it, or remove it from the build values in App Settings.`,
      );
    env[variable] = values[name] ?? '';
    return by === 'secret' ? `--secret=id=${id},env=${variable}` : `--build-arg=${name}`;
  });

  const lacking = namesOf(allowed).filter((name) => !passed.includes(name));
  const buildsPage = instructions.some(({ name, rest }) => name === 'RUN' && /\b(?:build|generate)(?!-)\b/.test(rest));
  const taken = namesOf(all);
  const undeclared = Object.keys(values).filter((name) => buildsPage && isPublicName(name) && !taken.includes(name));
  return {
    dockerfile: withUses(dockerfile, uses, values),
    flags: [...new Set(flags)],
    env,
    notes: [
      about(passed.filter(isConfigured), (names) => `Build values from the configuration: ${names}.`),
      about(
        passed.filter((name) => !isConfigured(name)),
        (names) => `Build values from .env files: ${names}.`,
      ),
      about(
        taken.filter((name) => !mayReachBuild(name, listed)),
        (names) => `The build does not get ${names}. To change that, edit the build values in App Settings.`,
      ),
      about(
        undeclared.filter((name) => !isConfigured(name)),
        (names) => `The Dockerfile has no ARG for ${names}, which the build sees only in .env files that it copies.`,
      ),
    ].flat(),
    warnings: [
      about(
        lacking.filter((name) => Object.hasOwn(fromFiles, name)),
        (names) =>
          `The build does not get ${names}. A value in an .env file may refer only to public values that exist, and may have at most ${LIMITS.configValue} characters. Write the value out, or set it in the app's configuration.`,
      ),
      about(
        lacking.filter((name) => !Object.hasOwn(fromFiles, name)),
        (names) => `The build does not get ${names}, which the app's configuration lacks. Run Set App Configuration.`,
      ),
      about(
        undeclared.filter(isConfigured),
        (names) =>
          `The Dockerfile has no ARG for ${names} of the configuration. Add the line "ARG ${ALL_PUBLIC}" before the step that builds the page.`,
      ),
    ].flat(),
    redact: redacting(passed.flatMap((name) => (isPublicName(name) ? [] : (values[name] ?? [])))),
  };
}

const about = (names: readonly string[], sentence: (names: string) => string): string[] =>
  names.length === 0 ? [] : [sentence(joinNames(names))];

/**
 * Declares the public names. BuildKit's cache ignores the value of a secret but not its id, so a step with secrets also gets a mount
 * whose id follows their values. No secret has that id, so nothing is mounted.
 */
function withUses(dockerfile: string, uses: readonly ValueUse[], values: Values): string {
  const lines = dockerfile.split('\n');
  for (const line of new Set(uses.map((use) => use.line))) {
    const namesBy = (by: ValueUse['by']): string[] => namesOf(uses.filter((use) => use.line === line && use.by === by));
    const secrets = namesBy('secret').map((name) => [name, values[name]]);
    const stamp = createHmac('sha256', STAMP_KEY).update(JSON.stringify(secrets)).digest('hex').slice(0, 16);
    const words = secrets.length > 0 ? [`--mount=type=secret,id=cache-${stamp}`] : namesBy('public');
    lines[line - 1] = (lines[line - 1] ?? '').replace(/\w+/, (keyword) => [keyword, ...words].join(' '));
  }
  return lines.join('\n');
}

function redacting(secrets: readonly string[]): (line: string) => string {
  const pieces = secrets
    .flatMap((secret) => secret.split(/[\r\n]/))
    .flatMap((line) => line.trim().match(PIECE) ?? [])
    .sort((a, b) => b.length - a.length);
  return (line) => pieces.reduce((text, piece) => text.replaceAll(piece, '***'), line);
}
