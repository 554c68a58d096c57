import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Duplex } from 'node:stream';
import type { ContainerContext } from '../deis/context';
import { follow } from '../../programs/shell/followingSignal';
import { hostKeys } from './builderKeys';
import { deployPush } from './deployPush';
import { ended, GitMissing, startGit } from './git';
import { type Command, createGitServer } from './gitServer';
import { receivePack } from './receivePack';
import { forgetNodes, Repositories, type Repository } from './repositories';
import { reportIfUnexpected } from '../../unexpected';

const PRUNE_MS = 10_000;

/** `git push` over SSH: how a connection to the builder's port is served. */
export async function startBuilder(context: ContainerContext): Promise<(stream: Duplex) => void> {
  const { etcd, simulation, host, isResumed } = context;
  const root = path.join(simulation.state.folder ?? path.join(tmpdir(), `deis-practice-${process.pid}`), 'git');
  const repositories = new Repositories(path.join(root, String(host.dropletId)));
  const release = simulation.timeline.hold(); // To delete files takes real time.
  try {
    if (!isResumed) await repositories.clear();
    await forgetNodes(root, (dropletId) => simulation.host(dropletId) !== undefined);
  } finally {
    release();
  }
  const known = new Set<string>();
  // An app that is made again under an old name begins without a history.
  context.every(PRUNE_MS, () => {
    const apps = known.size === 0 ? [] : etcd.names('/deis/services');
    for (const app of [...known].filter((name) => !apps.includes(name))) {
      known.delete(app);
      repositories.remove(app).catch(reportIfUnexpected);
    }
  });
  const keys = await hostKeys(etcd, simulation.timeline);
  const server = createGitServer({
    etcd,
    hostKeys: keys,
    power: host.power,
    run: (command) => runCommand(context, { command, repositories, known }),
  });
  context.onEnd(() => server.dispose());
  return (stream) => server.accept(stream);
}

interface Call {
  readonly command: Command;
  readonly repositories: Repositories;
  readonly known: Set<string>;
}

function runCommand(context: ContainerContext, call: Call): Promise<number> | undefined {
  const { line, channel } = call.command;
  if (line === 'ping') {
    channel.write('pong');
    return Promise.resolve(0);
  }
  const [, operation, name = ''] = /^git-(receive-pack|upload-pack)\s+'?\/?([^']*?)(?:\.git)?\/?'?$/.exec(line) ?? [];
  if (operation === undefined) return undefined;
  return serveRepository(context, { ...call, operation, app: name });
}

async function serveRepository(
  context: ContainerContext,
  { command, repositories, known, operation, app }: Call & { readonly operation: string; readonly app: string },
): Promise<number> {
  const { channel } = command;
  const refuse = (text: string): number => {
    channel.stderr.write(`${text}\n`);
    return 1;
  };
  if (!/^[a-z0-9-]{1,64}$/.test(app)) {
    return refuse('No app has this name. Push to ssh://git@ADDRESS:2222/APP.git, with the name of your app for APP.');
  }
  let repository: Repository | undefined;
  try {
    if (operation === 'upload-pack') {
      const folder = await repositories.readable(app);
      known.add(app);
      return await sendPack(folder, command);
    }
    repository = await repositories.open(app);
    if (repository === undefined) return refuse('Another git push is ongoing. Aborting...');
    known.add(app);
    return await receive(context, { repository, command, app });
  } catch (error) {
    if (error instanceof GitMissing) return refuse(error.message);
    throw error;
  } finally {
    repository?.close();
  }
}

async function receive(
  context: ContainerContext,
  { repository, command, app }: { readonly repository: Repository; readonly command: Command; readonly app: string },
): Promise<number> {
  const { channel, pusher, line } = command;
  const gone = new AbortController();
  const followed = follow([context.signal, gone.signal]);
  channel.once('close', () => {
    gone.abort(); // Ctrl-C ends the build.
    followed.release();
  });
  const own = { ...context, signal: followed.signal };
  return await receivePack(
    repository,
    { input: channel, output: channel, errors: channel.stderr },
    {
      power: context.host.power,
      hold: () => context.simulation.timeline.hold(),
      onPush: ({ after }, say) => deployPush(own, { app, commit: after, pusher, repository, command: line }, say),
    },
  );
}

async function sendPack(folder: string, { channel }: Command): Promise<number> {
  const child = startGit(folder, ['upload-pack', '.']);
  channel.pipe(child.stdin.on('error', () => undefined));
  child.stdout.pipe(channel, { end: false });
  child.stderr.pipe(channel.stderr, { end: false });
  channel.once('close', () => child.kill());
  return await ended(child);
}
