/** Hands an app's variables to `docker buildx build`. They travel in its environment, so they reach no command line and no file. */
import { createHmac, randomBytes } from 'node:crypto';
import { buildHider, proxyHider } from '../../core/hiding/hideInBuild';
import { resolvePublicVariables } from '../../core/deploy/source/publicVariables';
import { findUses, namesOf, namesWithDefault, secretsOf } from '../../core/deploy/dockerfile/buildVariables';
import { ALL_PUBLIC, isPublicName, mayReachBuild, type VariableUse } from '../../core/model/apps/buildVariables';
import { parseDockerfile, type Instruction } from '../../core/deploy/dockerfile/parse';
import { joinNames } from '../../core/model/format';
import { AgentError } from '../errors';
import { LIMITS } from '../../protocol/rules';
import { comparePublicVariables } from './keptPublicVariables';
import { buildsPage, withAddresses } from './undeclaredAddresses';

type Variables = Readonly<Record<string, string>>;

export interface AppVariables {
  readonly config: Variables;
  /** The app's setting. */
  readonly listed: readonly string[];
  readonly fromFiles: Variables;
  /** Those of the last build. */
  readonly publicHashes?: Variables | undefined;
}

export interface BuildInputs {
  /** Instructions keep their line numbers. */
  readonly dockerfile: string;
  readonly flags: readonly string[];
  readonly env: Variables;
  readonly publicHashes: Variables;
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

/** @throws AgentError invalidInput */
export function planBuildInputs(dockerfile: string, app: AppVariables): BuildInputs {
  const { config, listed, fromFiles } = app;
  const instructions = parseDockerfile(dockerfile);
  const values = { ...config, ...resolvePublicVariables(fromFiles, config, LIMITS.configValue) };
  const isConfigured = (name: string): boolean => Object.hasOwn(config, name);
  const all = findUses(
    instructions,
    Object.keys({ ...fromFiles, ...config })
      .concat(listed)
      .sort(),
  );
  const withDefault = namesWithDefault(all).filter((name) => !isConfigured(name));
  const allowed = all.filter(({ name }) => mayReachBuild(name, listed) && !withDefault.includes(name));
  const uses = allowed.filter(({ name }) => Object.hasOwn(values, name));
  const undeclared = Object.entries(config).filter(([name]) => listed.includes(name) && !namesOf(all).includes(name));
  const completed = withAddresses(dockerfile, instructions, undeclared);
  const passed = [...namesOf(uses), ...completed.names];

  const env: Record<string, string> = {};
  const flags = uses.map(({ name, by, id }) => {
    const variable = by === 'secret' ? `DEIS_SECRET_${name}` : name;
    if (RESERVED.test(variable))
      throw new AgentError(
        'invalidInput',
        `${name} can't be passed to an ARG, because Docker itself reads it. Rename it, or remove it from the build-time variables in App Settings.`,
      );
    env[variable] = values[name] ?? '';
    return by === 'secret' ? `--secret=id=${id},env=${variable}` : `--build-arg=${name}`;
  });

  const lacking = namesOf(allowed).filter((name) => !passed.includes(name));
  const { notes, warnings } = describe(instructions, app, all, passed, lacking);
  const inFrontEnd = Object.fromEntries(passed.filter(isPublicName).map((name) => [name, values[name] ?? '']));
  const compared = comparePublicVariables(inFrontEnd, app.publicHashes);
  return {
    dockerfile: withUses(completed.dockerfile, uses, values),
    flags: [...new Set(flags)],
    env,
    publicHashes: compared.hashes,
    notes,
    warnings: [...warnings, ...compared.warnings],
    redact: buildHider(passed.flatMap((name) => (isPublicName(name) ? [] : (values[name] ?? [])))),
  };
}

/** The docker command itself fetches the tokens of registries, so it needs the proxy too. A step may print the proxy's password. */
export function withProxy(inputs: BuildInputs, proxy: Variables): BuildInputs {
  const hide = proxyHider(Object.values(proxy));
  return {
    ...inputs,
    env: { ...proxy, ...inputs.env },
    redact: (line) => hide(inputs.redact(line)),
  };
}

/**
 * Keeps a git key for one app away from the others. Apps that mount a cache at the same path would share it, and a frontend from
 * `# syntax=` can mount any cache whose name it knows. Buildx would also run git as root, with variables such as GIT_TRACE in its environment.
 */
export function withIsolation(inputs: BuildInputs, app: string, clusterSecret: string): BuildInputs {
  const caches = createHmac('sha256', clusterSecret).update(`build cache ${app}`).digest('hex').slice(0, 32);
  return {
    ...inputs,
    flags: [...inputs.flags, `--build-arg=BUILDKIT_CACHE_MOUNT_NS=${caches}`],
    env: { ...inputs.env, BUILDX_GIT_INFO: 'false' },
  };
}

/** Says what the build gets, and why it does not get the rest. The `lacking` names are allowed, but have no value. */
function describe(
  instructions: readonly Instruction[],
  { config, listed, fromFiles }: AppVariables,
  all: readonly VariableUse[],
  passed: readonly string[],
  lacking: readonly string[],
): Pick<BuildInputs, 'notes' | 'warnings'> {
  const about = (names: readonly string[], start: string, advice = ''): string[] =>
    names.length === 0 ? [] : [`${start} ${joinNames([...new Set(names)])}. ${advice}`.trim()];
  const taken = [...namesOf(all), ...passed];
  const configured = passed.filter((name) => Object.hasOwn(config, name));
  const read = passed.filter((name) => !configured.includes(name));
  const unlisted = taken.filter((name) => !mayReachBuild(name, listed));
  const unknown = instructions.flatMap(secretsOf).flatMap(({ id }) => (all.some((use) => use.id === id) ? [] : id));
  const hasPage = instructions.some(buildsPage);
  const undeclared = Object.keys({ ...fromFiles, ...config }).filter(
    (name) => hasPage && isPublicName(name) && !taken.includes(name),
  );
  // The build may read the files itself, and servers read names such as PUBLIC_URL when they run.
  const lost = undeclared.filter((name) => Object.hasOwn(config, name) && !name.startsWith('PUBLIC_'));
  const perhapsLost = undeclared.filter((name) => !lost.includes(name));
  const declare = `To pass public variables, add the line "ARG ${ALL_PUBLIC}" before the step that builds the front end.`;
  return {
    notes: [
      ...about(configured, 'Build-time variables from the configuration:'),
      ...about(read, 'Build-time variables from .env files:'),
      ...about(unlisted, 'The build does not get', 'To change that, edit the build-time variables in App Settings.'),
      ...about(unknown, "The app's configuration has no value for the secret"),
      ...about(perhapsLost, 'The Dockerfile has no ARG for', declare),
    ],
    warnings: [
      ...about(lost, 'The Dockerfile has no ARG for', declare),
      ...about(
        lacking,
        'The build has no value for',
        `Run Set App Configuration. A variable in an .env file is used only if it is public, refers only to public variables that exist, and has at most ${LIMITS.configValue} characters.`,
      ),
    ],
  };
}

/**
 * Declares the public names. BuildKit's cache ignores the value of a secret but not its id, so a step with secrets also gets a mount
 * whose id follows their values. No secret has that id, so nothing is mounted.
 */
function withUses(dockerfile: string, uses: readonly VariableUse[], values: Variables): string {
  const lines = dockerfile.split('\n');
  for (const line of new Set(uses.map((use) => use.line))) {
    const namesBy = (by: VariableUse['by']): string[] =>
      namesOf(uses.filter((use) => use.line === line && use.by === by));
    const secrets = namesBy('secret').map((name) => [name, values[name]]);
    const stamp = createHmac('sha256', STAMP_KEY).update(JSON.stringify(secrets)).digest('hex').slice(0, 16);
    const words = secrets.length > 0 ? [`--mount=type=secret,id=cache-${stamp}`] : namesBy('public');
    lines[line - 1] = (lines[line - 1] ?? '').replace(/\w+/, (keyword) => [keyword, ...words].join(' '));
  }
  return lines.join('\n');
}
