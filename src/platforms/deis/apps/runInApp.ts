import { findRegistry } from './registry';
import { ClusterError } from '../../../core/model/errors';
import { isNodeFailure, nodesToAsk, withNode } from '../../../core/nodes/nodes';
import { parseProcessUnit } from '../../../core/model/apps';
import { lostCommand } from '../../../core/apps/runInTerminal';
import { splitLines } from '../../../core/parse/lines';
import { excerpt } from '../../../core/parse/reply';
import type { Run } from '../../../core/ports/step';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { AppCommand, CommandOutput } from '../../../core/ports/platformApps';
import { askController } from './askController';
import { withController } from './withController';
import { runContainer, type Container } from './commandContainer';
import { readCommandImage, type CommandImage } from './commandImage';
import { commandWords } from './commandWords';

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
function nodesToRunOn(run: Run, { app, units }: AppCommand): string[] {
  const own = units.filter(({ name, sub }) => parseProcessUnit(name)?.app === app && sub === 'running');
  const hasImage = (name: string): number => Number(own.some(({ node }) => node === name));
  return nodesToAsk(run).sort((a, b) => hasImage(b) - hasImage(a));
}

/** Also if the node has the name: the controller gives the number of a withdrawn release to the next one. */
async function pull(run: Run, node: NodeConnection, image: string, { app, image: { release } }: Wanted): Promise<void> {
  const options = { signal: run.signal, timeoutMs: PULL_MS, onStdout: () => undefined };
  const { exitCode, stdout, stderr } = await node.exec(['docker', 'pull', image], options);
  if (exitCode === 0) return;
  throw new ClusterError(
    `Can't pull ${release} of ${app} on ${node.endpoint.name}: ${lastLine(`${stdout}\n${stderr}`)}. Try again in a minute, or deploy the app again if that release has failed.`,
    { code: 'commandFailed' },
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
  throw new ClusterError(
    `Can't start a container of ${app} on ${node.endpoint.name} (exit code ${exitCode}): ${lastLine(output)}. Check the node's memory and disk in the dashboard.`,
    { code: 'commandFailed' },
  );
}

const lastLine = (text: string): string =>
  excerpt(splitLines(text).findLast((line) => !line.startsWith("See 'docker")) ?? 'no output', 200);
