import { hostAddress } from '../deis/boot';
import type { ContainerContext } from '../deis/context';
import { build } from '../docker/build/build';
import type { BuildContext } from '../docker/build/buildContext';
import { withoutIgnored } from '../docker/build/withoutIgnored';
import { ContextError, readContext } from '../docker/build/readContext';
import { dockerOf } from '../docker/dockerOf';
import { buildpackFor, CUSTOM_BUILDPACK } from './buildpacks';
import type { Pusher } from './builderKeys';
import { callHook, hasOwnBuildpack, HookError, releaseOf } from './controllerHooks';
import { parseProcfile, ProcfileError } from './procfile';
import type { Repository } from './repositories';
import { reportIfUnexpected } from '../../unexpected';

export interface Push {
  readonly app: string;
  readonly commit: string;
  readonly pusher: Pusher;
  readonly repository: Repository;
  readonly command: string;
}

type Processes = Readonly<Record<string, string>>;

/** Ends the push with this text, which is shown to who pushes. */
class BuildError extends Error {}

const COMPILE_MS = 20_000;
const MEGABYTE = 1_000_000;

/** Builds and releases a commit as Deis' builder does. False: it has said what is wrong. */
export async function deployPush(
  context: ContainerContext,
  push: Push,
  write: (text: string) => void,
): Promise<boolean> {
  // Each line begins at the left edge, over git's own `remote: `.
  const say = (text: string): void => write(`${text.replace(/^/gm, '\u001B[1G')}\n`);
  const { app, commit, pusher } = push;
  const caller = { receive_user: pusher.user, receive_repo: app };
  try {
    await callHook(context, 'push', {
      ...caller,
      sha: commit,
      fingerprint: pusher.fingerprint,
      ssh_connection: `127.0.0.1 40000 ${hostAddress(context)} 2223`,
      ssh_original_command: push.command,
    }).catch((error: unknown) => {
      throw new BuildError(`${denialOf(error, app)}\n      ERROR: failed on rev ${commit} - push denied`);
    });
    const files = await filesOf(context, push);
    const isCustom = hasOwnBuildpack(await callHook(context, 'config', caller));
    const { image, processes, usesDockerfile } = await buildImage(context, { push, files, isCustom }, say);
    say('-----> Pushing image to private registry');
    await pushImage(context, image);
    say('-----> Launching... ');
    const reply = await callHook(context, 'build', {
      ...caller,
      sha: commit.slice(0, 8),
      image: app,
      procfile: processes,
      dockerfile: usesDockerfile ? 'true' : '',
    }).catch((error: unknown) => {
      throw new BuildError(` !     ERROR: Failed to launch container\n !     ${wordsOf(error)}`);
    });
    const { release, domains } = releaseOf(reply);
    say(`       done, ${app}:v${release.version} deployed to Deis\n\n       http://${domains[0] ?? app}`);
    say('\n       To learn more, use `deis help` or visit http://deis.io\n');
    return true;
  } catch (error) {
    reportIfUnexpected(error);
    if (context.signal.aborted) return false;
    context.log(`${app}: ${wordsOf(error)}`);
    say(error instanceof BuildError ? error.message : ` !     ${wordsOf(error)}`);
    return false;
  }
}

function denialOf(error: unknown, app: string): string {
  const status = error instanceof HookError ? error.status : undefined;
  if (status === 404) return ` !     There is no app "${app}". Create it first, or push to another one.`;
  return status === 403
    ? ` !     You may not push to "${app}". Ask its owner for permission.`
    : ` !     ${wordsOf(error)}`;
}

const wordsOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** What `git archive` gives of the commit. */
async function filesOf({ simulation }: ContainerContext, { repository, commit }: Push): Promise<BuildContext> {
  const release = simulation.timeline.hold();
  const { files, done } = repository.archive(commit);
  try {
    const [{ context }, code] = await Promise.all([
      readContext(files, (path) => ['Dockerfile', 'Procfile', '.dockerignore'].includes(path)),
      done,
    ]);
    if (code !== 0) throw new BuildError(` !     git archive failed for ${commit}`);
    return context;
  } catch (error) {
    files.destroy();
    throw error instanceof ContextError ? new BuildError(` !     ${error.message}`) : error;
  } finally {
    release();
  }
}

interface Source {
  readonly push: Push;
  readonly files: BuildContext;
  /** The app names a buildpack of its own. */
  readonly isCustom: boolean;
}

interface Built {
  readonly image: string;
  readonly processes: Processes;
  readonly usesDockerfile: boolean;
}

async function buildImage(
  context: ContainerContext,
  { push, files, isCustom }: Source,
  say: (text: string) => void,
): Promise<Built> {
  const { etcd, inside, signal } = context;
  const procfile = files.texts.get('Procfile');
  const declared = procfile === undefined ? undefined : processesIn(procfile);
  const own = files.texts.get('Dockerfile');
  const defaults = own === undefined ? await compile(context, { files, isCustom, declared }, say) : {};
  const dockerfile = `${own ?? 'FROM deis/slugrunner'}\nENV GIT_SHA ${push.commit}\n`;
  const host = etcd.peek('/deis/registry/host');
  if (host === undefined) throw new BuildError(' !     The registry is not running.');
  const registry = `${host}:${etcd.peek('/deis/registry/port') ?? '5000'}`;
  const image = `${registry}/${push.app}:git-${push.commit.slice(0, 8)}`;
  say('\n-----> Building Docker image');
  const text = lineWriter(say);
  const result = await build(
    inside,
    {
      context: withoutIgnored({ ...files, texts: new Map([...files.texts, ['Dockerfile', dockerfile]]) }, 'Dockerfile'),
      dockerfile: 'Dockerfile',
      tags: [image],
      buildArguments: {},
      usesCache: true,
      pullsAlways: false,
      // The builder's own Docker is 1.8, which counts from 0.
      nameStep: (step) => `Step ${step - 1}`,
    },
    { output: { stdout: text, stderr: text }, signal },
  );
  if ('problem' in result) throw new BuildError(result.problem);
  return { image, processes: declared ?? defaults, usesDockerfile: own !== undefined };
}

function processesIn(text: string): Processes {
  try {
    return parseProcfile(text);
  } catch (error) {
    throw error instanceof ProcfileError ? new BuildError(` !     ${error.message}`) : error;
  }
}

/** An app without a Dockerfile: by its own buildpack or that of its language. The processes that this one starts by default. */
async function compile(
  { simulation, host, inside, signal }: ContainerContext,
  { files, isCustom, declared }: Omit<Source, 'push'> & { readonly declared: Processes | undefined },
  say: (text: string) => void,
): Promise<Processes> {
  const buildpack = isCustom ? CUSTOM_BUILDPACK : buildpackFor(files);
  if (buildpack === undefined) throw new BuildError('-----> Unable to select a buildpack');
  say(isCustom ? '-----> Fetching custom buildpack' : `-----> ${buildpack.name} app detected`);
  say('       Practice cloud: the buildpack is not run. No code of yours runs on a practice node.');
  await simulation.ledger.delay('build', `${host.name} ${buildpack.name}`, COMPILE_MS, signal);
  const defaults = buildpack.processes ?? {};
  say('-----> Discovering process types');
  if (declared !== undefined) say(`       Procfile declares types -> ${Object.keys(declared).join(', ')}`);
  const names = Object.keys(defaults).join(', ');
  if (names !== '') say(`       Default process types for ${buildpack.name} -> ${names}`);
  const bytes = [...files.files.values()].reduce((sum, { size }) => sum + size, 0);
  say(`-----> Compiled slug size is ${Math.max(1, Math.ceil(bytes / MEGABYTE))}M`);
  let problem = '';
  const output = { stdout: () => undefined, stderr: (text: string) => void (problem += text) };
  const docker = dockerOf(inside.host);
  const isThere = docker.image('deis/slugrunner') !== undefined;
  if (!isThere && !(await docker.pull('deis/slugrunner', output, signal)))
    throw new BuildError(` !     ${problem.trim()}`);
  return defaults;
}

async function pushImage({ inside, signal }: ContainerContext, image: string): Promise<void> {
  let problem = '';
  const output = { stdout: () => undefined, stderr: (text: string) => void (problem += text) };
  const docker = dockerOf(inside.host);
  const isPushed = await docker.push(image, output, signal);
  docker.removeImage(image);
  if (!isPushed) throw new BuildError(` !     The registry does not take the image: ${problem.trim()}`);
}

/** Docker writes pieces, which end with a line each. */
const lineWriter =
  (say: (text: string) => void) =>
  (text: string): void =>
    say(text.replace(/\n$/, ''));
