import { lostCommand } from '../../../core/apps/runInTerminal';
import { commandFailed, invalidInput, type ClusterError } from '../../../core/model/errors';
import { isNodeFailure, nodesToAsk, withNode } from '../../../core/ssh/nodes';
import { splitLines } from '../../../core/parse/lines';
import { excerpt } from '../../../core/parse/reply';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { AppCommand, CommandOutput } from '../../../core/ports/apps';
import type { Run } from '../../../core/ports/step';
import type { Controller } from '../clients/controllerApi';
import { askController } from './askController';
import { runContainer, type Container } from './commandContainer';
import { findRegistry } from './registry';
import { readRunning } from './restore';
import { withController } from './withController';

/** As long as a process of an app may take to pull its image. */
const PULL_MS = 20 * 60_000;
/** The exit codes of `docker run` for a program that it can't start. */
const NO_PROGRAM = [126, 127];

type Wanted = AppCommand & { readonly image: CommandImage };

/**
 * Runs a command in a new container on a node. The controller's own way passes the command through a unit file, which changes quotes
 * and `%`, needs bash, and logs in with an SSH client that Debian refuses.
 */
export async function runInApp(run: Run, command: AppCommand): Promise<CommandOutput> {
  run.report(`Reading the release of ${command.app}`);
  const read = () => withController(run, (controller) => readCommandImage(controller, command.app));
  const wanted = { ...command, image: await askController(run, read) };
  const image = `${await findRegistry(run)}/${wanted.image.name}`;
  const progress = { isStarted: false };
  let failure: unknown;
  for (const name of nodesToRunOn(run, wanted)) {
    try {
      return await withNode(run, name, async (node) => {
        run.report(`Pulling ${wanted.image.name} on ${name}`);
        await pull(run, node, image, wanted);
        const container = await containerFor(run, node, image, wanted);
        run.report(`Running on ${name}`);
        progress.isStarted = true;
        return await runContainer(run, node, container);
      });
    } catch (error) {
      run.signal.throwIfAborted();
      if (!isNodeFailure(error)) throw error;
      if (progress.isStarted) throw lostCommand(wanted.app, error);
      failure = error;
    }
  }
  throw failure;
}

/** The nodes of the app's processes come first: they have most layers of the image. */
function nodesToRunOn(run: Run, { app, processes }: AppCommand): string[] {
  const own = processes.filter((process) => process.app === app && process.state === 'running');
  const hasImage = (name: string): number => Number(own.some(({ node }) => node === name));
  return nodesToAsk(run).sort((a, b) => hasImage(b) - hasImage(a));
}

/** Also if the node has the name: the controller gives the number of a withdrawn release to the next one. */
async function pull(run: Run, node: NodeConnection, image: string, { app, image: { release } }: Wanted): Promise<void> {
  const options = { signal: run.signal, timeoutMs: PULL_MS, onStdout: () => undefined };
  const { exitCode, stdout, stderr } = await node.exec(['docker', 'pull', image], options);
  if (exitCode === 0) return;
  throw commandFailed(
    `Can't pull ${release} of ${app} on ${node.endpoint.name}: ${lastLine(`${stdout}\n${stderr}`)}. Try again in a minute, or deploy the app again if that release has failed.`,
  );
}

async function containerFor(run: Run, node: NodeConnection, image: string, wanted: Wanted): Promise<Container> {
  const { app, command, terminal } = wanted;
  // The first process of a container ignores Ctrl+C. With a trap, the shell stays the first one, and the command is its child.
  const script = terminal === undefined ? command : `trap exit INT; ${command}`;
  // It sets the environment that the buildpack has made, and passes the command to bash.
  if (wanted.image.isFromBuildpack) return { image, words: ['/runner/init', script], terminal };
  const words = ['/bin/sh', '-c', 'command -v bash || echo /bin/sh'];
  const { exitCode, output } = await runContainer(run, node, { image, words });
  if (NO_PROGRAM.includes(exitCode)) {
    run.report(`The image of ${app} has no shell: starting the program itself`);
    return { image, words: commandWords(app, command), terminal };
  }
  // Docker may print warnings too.
  const shell = splitLines(output).find((line) => /^\/\S*sh$/.test(line));
  if (shell !== undefined) return { image, words: [shell, '-c', script], terminal };
  throw commandFailed(
    `Can't start a container of ${app} on ${node.endpoint.name} (exit code ${exitCode}): ${lastLine(output)}. Check the node's memory and disk in the dashboard.`,
  );
}

const lastLine = (text: string): string =>
  excerpt(splitLines(text).findLast((line) => !line.startsWith("See 'docker")) ?? 'no output', 200);

/** What a command runs in. */
interface CommandImage {
  /** `shop:v3`, in the platform's registry. It has the app's configuration as its environment. */
  readonly name: string;
  /** `v3` */
  readonly release: string;
  readonly isFromBuildpack: boolean;
}

/**
 * The image of the release that the app runs: a later one may have failed, and has no image then.
 * @throws ClusterError invalidInput before the first deploy
 */
async function readCommandImage(controller: Controller, app: string): Promise<CommandImage> {
  const [running, processes, builds] = await Promise.all([
    readRunning(controller, app),
    controller.listProcesses(app),
    controller.listBuilds(app),
  ]);
  const versions = processes.filter(({ state }) => state === 'up').map(({ release }) => Number(release.slice(1)));
  if (versions.length === 0 && !running.hasImage) {
    throw invalidInput(`${app} has no image to run a command in. Run Deploy App first.`);
  }
  const version = versions.length === 0 ? running.version : Math.max(...versions);
  const build = builds.find(({ releases }) => releases.includes(version));
  return {
    name: `${app}:v${version}`,
    release: `v${version}`,
    isFromBuildpack: build?.types.includes('cmd') === false,
  };
}

/** Quoted text, an escaped character, or one that means nothing to a shell. */
const PART = /'([^']*)'|"((?:[^"\\$`]|\\[^])*)"|\\([^])|([^\s'"\\$`|&;<>()*?])/gy;

/**
 * The program and the arguments of a command, for an image that has no shell to read it.
 * @throws ClusterError invalidInput if the command needs a shell
 */
export function commandWords(app: string, command: string): string[] {
  const words: string[] = [];
  for (let rest = command.trim(); rest !== '';) {
    const parts = [...rest.matchAll(PART)];
    if (parts.length === 0 || rest.startsWith('#') || (words.length === 0 && /^\w+=/.test(rest))) throw needsShell(app);
    words.push(
      parts
        .map(
          ([, single, double, escaped, plain]) => single ?? double?.replace(/\\(["\\$`])/g, '$1') ?? escaped ?? plain,
        )
        .join(''),
    );
    // A line break would begin another command.
    rest = rest.slice(parts.reduce((sum, [text]) => sum + text.length, 0)).replace(/^[ \t]+/, '');
  }
  return words;
}

const needsShell = (app: string): ClusterError =>
  invalidInput(
    `The image of ${app} has no shell (/bin/sh), so variables, patterns, pipes and redirections don't work. Enter one program of the image with its arguments, and put special characters in single quotes.`,
  );
