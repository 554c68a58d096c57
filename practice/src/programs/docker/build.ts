import { build as buildImage } from '../../daemons/docker/build/build';
import { withoutIgnored } from '../../daemons/docker/build/withoutIgnored';
import { ContextError, readContext, type ReceivedContext } from '../../daemons/docker/build/readContext';
import { referenceProblem } from '../../daemons/docker/images';
import { insideOf } from '../../node/inside';
import type { ProgramContext } from '../program';
import { type OptionTable, parseOptions } from '../system/options';
import { DAEMON_ERROR, humanSize } from './client';
import { folderContext } from './folderContext';
import { ignoredOptions } from './ignoredOptions';

const OPTIONS: OptionTable = {
  flags: {
    '--no-cache': 'no-cache',
    '--pull': 'pull',
    '-q': 'quiet',
    '--quiet': 'quiet',
    ...ignoredOptions('--rm', '--rm=true', '--force-rm', '--compress'),
  },
  values: {
    '-t': 'tag',
    '--tag': 'tag',
    '-f': 'file',
    '--file': 'file',
    '--build-arg': 'build-arg',
    ...ignoredOptions('-m', '--memory', '--memory-swap', '-c', '--cpu-shares', '--network', '--label', '--ulimit'),
  },
};

/** `docker build [-t NAME] PATH` or `-`, with a Dockerfile or an archive on standard input. */
export async function build(context: ProgramContext, args: readonly string[]): Promise<number> {
  const { words, values, flags, unknown } = parseOptions(args, OPTIONS);
  const [source = ''] = words;
  const tags = values.get('tag') ?? [];
  const problem =
    unknown !== undefined
      ? `unknown option '${unknown}'.\nSee 'docker build --help'.`
      : words.length === 1
        ? tags.map(referenceProblem).find((each) => each !== undefined)
        : 'docker: "build" requires 1 argument.\nSee \'docker build --help\'.';
  if (problem !== undefined) return complain(context, problem, unknown === undefined ? 1 : DAEMON_ERROR);
  const isFolder = source !== '-';
  const root = isFolder ? context.host.files.resolvePath(context.workingDirectory, source).replace(/(.)\/$/, '$1') : '';
  const dockerfile = pathInContext(
    values.get('file')?.at(-1) ?? 'Dockerfile',
    isFolder ? { context, root } : undefined,
  );
  const isWanted = (path: string): boolean => path === dockerfile || path === '.dockerignore';
  let received: ReceivedContext;
  try {
    received = isFolder ? readFolder(context, root, dockerfile) : await readContext(inputOf(context), isWanted);
  } catch (error) {
    if (error instanceof ContextError) return complain(context, error.message, 1);
    throw error;
  }
  context.stdout(`Sending build context to Docker daemon ${humanSize(received.bytes / 1e6)}\n`);
  const request = {
    context: received.context,
    dockerfile,
    tags,
    buildArguments: argumentsOf(values.get('build-arg') ?? [], context.environment),
    usesCache: !flags.has('no-cache'),
    pullsAlways: flags.has('pull'),
  };
  const isQuiet = flags.has('quiet');
  const output = isQuiet ? { stdout: () => undefined, stderr: context.stderr.bind(context) } : context;
  const result = await buildImage(insideOf(context.host), request, { output, signal: context.signal });
  if ('problem' in result) return complain(context, result.problem, result.exitCode);
  if (isQuiet) context.stdout(`sha256:${result.id}\n`);
  return 0;
}

function complain(context: ProgramContext, problem: string, exitCode: number): number {
  context.stderr(`${problem}\n`);
  return exitCode;
}

/** `-f` is told from the client's own folder, as far as there is one. */
function pathInContext(
  file: string,
  folder: { readonly context: ProgramContext; readonly root: string } | undefined,
): string {
  if (folder === undefined) return file.replace(/^\.\//, '');
  const { context, root } = folder;
  const isGiven = file !== 'Dockerfile';
  const full = context.host.files.resolvePath(isGiven ? context.workingDirectory : root, file);
  return full.startsWith(`${root}/`) ? full.slice(root.length + 1) : file;
}

/** @throws ContextError in the words of Docker's client. */
function readFolder({ host }: ProgramContext, root: string, dockerfile: string): ReceivedContext {
  const inside = insideOf(host);
  if (inside.tree.find(root)?.kind !== 'directory') {
    throw new ContextError(`unable to prepare context: path "${root}" not found`);
  }
  if (inside.tree.find(`${root}/${dockerfile}`) === undefined) {
    throw new ContextError(
      `unable to prepare context: unable to evaluate symlinks in Dockerfile path: lstat ${root}/${dockerfile}: no such file or directory`,
    );
  }
  const { context, bytes } = folderContext(inside, root, (path) => path === dockerfile || path === '.dockerignore');
  const sent = withoutIgnored(context, dockerfile);
  return {
    context: sent,
    bytes: context === sent ? bytes : [...sent.files.values()].reduce((sum, { size }) => sum + size, 0),
  };
}

export async function* inputOf({ session, stdin, signal }: ProgramContext): AsyncGenerator<Uint8Array> {
  if (session === undefined) {
    yield Buffer.from(stdin);
    return;
  }
  for (let piece = await session.readSome(signal); piece !== undefined; piece = await session.readSome(signal)) {
    yield piece;
  }
}

/** `--build-arg NAME` passes on what the client has. */
const argumentsOf = (
  given: readonly string[],
  client: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> =>
  Object.fromEntries(
    given.map((each) => {
      const [name = '', ...value] = each.split('=');
      return [name, value.length === 0 ? (client[name] ?? '') : value.join('=')];
    }),
  );
