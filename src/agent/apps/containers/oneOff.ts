/** Commands in a new container of a release. Such a container is on Docker's bridge like every process, behind the same firewall. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import * as v from 'valibot';
import { LastLines } from '../../../core/deploy/diagnosis/lastLines';
import { readApp, type AppRecord } from '../../cluster/appRecord';
import { readRelease, type ReleaseData } from '../../cluster/releaseRecord';
import { readState } from '../../cluster/state';
import { urlsOf } from '../../cluster/databaseLinks';
import { withSpareLogins } from '../variables/spareLogin';
import { patiently, readDocker } from '../../docker/api';
import { BUSYBOX_MOUNT, KILLED, LABEL, listContainers, removeContainer } from '../../docker/containers';
import { hasImage, pullImage } from '../../docker/images';
import { AgentError, hasCode } from '../../errors';
import { imageName } from '../../deploy/registry';
import type { Stream } from '../../stream';
import { LIMITS } from '../../../protocol/rules';
import { lines } from '../../system/lines';
import { log, MINUTE, now, SECOND, sleep, within } from '../../system/timing';
import { attach, type Attachment } from './attach';
import { withDatabase } from '../variables/databaseVariables';
import { explainMissingFolder, folderLabel, folderMounts, withFolder, type RunData } from './folderMount';
import { findOnlyChange } from '../releases/onlyChange';
import { hideInError, HidingQueue, printerOf } from '../variables/hideOutput';
import { environment, shellCommand } from './serviceSpec';
import { reportIfUnexpected } from '../../system/unexpected';
import { releaseScriptOf } from './releaseScript';
import { isStartFailure } from './secondTries';
import { inFrames, withWholeInput } from './wholeInput';

/** How long a release command waits for its reader at once, and in all. */
const STALLED_MS = 5 * SECOND;
const PATIENCE_MS = 30 * SECOND;
const describeEnd = (code: number): string =>
  `exited with code ${code}${code === KILLED ? ', probably because it ran out of memory or filled the disk' : ''}`;

interface ContainerOptions {
  readonly name?: string;
  readonly entrypoint: readonly string[];
  readonly env?: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly input?: 'terminal' | 'pipe' | undefined;
  readonly hostConfig: object;
}

/** Returns the container's id. The configuration is passed through Docker's API: on a command line, every user of the node could read it. */
export async function createFromImage(
  image: string,
  { name = '', entrypoint, env = [], labels, input, hostConfig }: ContainerOptions,
): Promise<string> {
  const json = {
    Image: image,
    Entrypoint: entrypoint,
    Env: env,
    Labels: labels,
    Healthcheck: { Test: ['NONE'] },
    AttachStdout: true,
    AttachStderr: true,
    Tty: input === 'terminal',
    OpenStdin: input !== undefined,
    AttachStdin: input !== undefined,
    StdinOnce: input !== undefined,
    HostConfig: { Init: true, ...hostConfig },
  };
  const ask = { json, query: { name }, idleMs: MINUTE };
  return (await readDocker(v.object({ Id: v.string() }), '/containers/create', ask)).Id;
}

/** The same with the image, the variables and the shared folder of a release. */
export async function createContainer(
  { app = '', config, build, folder }: RunData,
  options: ContainerOptions,
): Promise<string> {
  if (build === undefined) throw new AgentError('notFound', 'The app has no image yet. Deploy it first.');
  const image = imageName(build.tag);
  if (!(await hasImage(image))) await pullImage(image);
  return await createFromImage(image, {
    ...options,
    env: [...environment(config, build), ...(options.env ?? [])],
    // The router believes this label, so the image's own must never show through.
    labels: { ...options.labels, [LABEL.app]: app, ...folderLabel(folder) },
    hostConfig: { Mounts: [BUSYBOX_MOUNT, ...folderMounts(folder)], ...options.hostConfig },
  }).catch(explainMissingFolder);
}

export type Create = (options: ContainerOptions) => Promise<string>;

/** The container is removed after `work`, or when this process is gone. */
export async function withOwnContainer<T>(
  create: Create,
  { entrypoint, input, hostConfig }: Pick<ContainerOptions, 'entrypoint' | 'input' | 'hostConfig'>,
  work: (id: string) => Promise<T>,
): Promise<T> {
  const id = await create({
    entrypoint: input === 'pipe' ? withWholeInput(entrypoint) : entrypoint,
    labels: { [LABEL.owner]: `${process.pid}` },
    input,
    hostConfig: { LogConfig: { Type: 'none' }, ...hostConfig },
  });
  try {
    return await work(id);
  } finally {
    await removeContainer(id);
  }
}

const withContainer = <T>(
  data: RunData,
  command: string,
  input: ContainerOptions['input'],
  work: (id: string) => Promise<T>,
): Promise<T> =>
  withOwnContainer(
    (options) => createContainer(data, options),
    { entrypoint: shellCommand(command), input, hostConfig: {} },
    work,
  );

export const withLogins = async (app: AppRecord) =>
  urlsOf(app).size === 0 ? app : await withSpareLogins(app, (await patiently(readState)).cluster?.secret);

/** The current release, or the one that a deploy has prepared under this id. */
export async function readRunData(name: string, prepared?: string): Promise<RunData> {
  const app = await readApp(name);
  if (prepared !== undefined && app.prepared?.id !== prepared)
    throw new AgentError('notFound', `The new image of ${name} was discarded. Deploy again.`);
  const data = await readRelease(prepared === undefined ? app.releases[0] : app.prepared);
  return withFolder(app, withDatabase(await withLogins(app), data));
}

const inLines =
  ({ drained }: Pick<Stream, 'drained'>, onLine: (text: string) => void): Attachment['read'] =>
  async (output) => {
    for await (const text of lines(output)) {
      onLine(text);
      await drained();
    }
  };

/** Runs a command in a new container of the current release, and resolves with its exit code. */
export async function runInContainer(app: string, command: string, attachment: Attachment): Promise<number> {
  const { stdin } = attachment;
  return await withContainer(await readRunData(app), command, stdin && 'pipe', (id) =>
    attach(id, { ...attachment, ...(stdin && { stdin: inFrames(stdin) }) }),
  );
}

export async function runCommand(stream: Stream, app: string, command: string): Promise<{ exitCode: number }> {
  const read = inLines(stream, (text) => stream.send({ event: 'output', text }));
  return { exitCode: await runInContainer(app, command, { signal: stream.signal, read }) };
}

/** Output that its client can't block. A dead connection may stay open for minutes, so lines are dropped while they are not read. */
function detach(stream: Stream, title: string) {
  let isStalled = false;
  let dropped = 0;
  let waitedMs = 0;
  const reportDropped = (): void => {
    if (dropped > 0)
      stream.send({
        event: 'warning',
        text: `The output of the ${title} was not read in time, so ${dropped} of its lines are left out here. The app's log has the last ones.`,
      });
    dropped = 0;
  };
  /** Whether the next line is left out. Ask before hiding it, which takes about a second for each megabyte. */
  const dropsLine = (): boolean => {
    const isUnread = isStalled || stream.signal.aborted;
    if (isUnread) dropped += 1;
    return isUnread;
  };
  return {
    reportDropped,
    dropsLine,
    send({ text }: { readonly text: string }): void {
      if (dropsLine()) return;
      reportDropped();
      stream.send({ event: 'output', text });
    },
    drained: async (): Promise<void> => {
      if (isStalled) return;
      const start = now();
      await new Promise<void>((resolve) => {
        const goOn = (stalled: boolean): void => {
          clearTimeout(timer);
          isStalled = stalled;
          resolve();
        };
        const timer = setTimeout(() => goOn(true), waitedMs > PATIENCE_MS ? 0 : STALLED_MS);
        void stream.drained().then(() => goOn(false));
      });
      waitedMs += now() - start;
    },
  };
}

export interface ReleaseWatch {
  /** Gets the container's id before the start, and undefined after a success. */
  readonly noteContainer: (id: string | undefined) => Promise<unknown>;
  readonly isStopRequested: () => boolean;
  /** Gets the last lines of the command, however it has ended. */
  readonly keepOutput: (lines: readonly string[], hasFailed?: boolean) => void;
}

/**
 * Runs the Procfile's `release`, or the given command. A migration that is killed halfway can damage the database, so a cancelled stream ends
 * only after the command, unless the user stops it. PostgreSQL then finds its connections closed, also while a statement waits for a lock.
 */
export async function runReleaseCommand(
  stream: Stream,
  app: AppRecord,
  data: ReleaseData,
  { noteContainer, isStopRequested, keepOutput }: ReleaseWatch,
  { command, title } = { command: releaseScriptOf(data), title: 'release command' },
): Promise<void> {
  if (command === undefined) return;
  stream.send({ event: 'step', step: 'releaseCommand', text: `Running the ${title}` });
  stream.send({
    event: 'output',
    text: `The ${title} runs to completion, even if you cancel or lose the connection. To end it, run Stop Release Command on the app's Releases row.`,
  });
  const linked = await withLogins(app);
  if (linked !== app)
    stream.send({
      event: 'warning',
      text: `${app.name} has few or no free database connections, so the ${title} uses a spare login. If the new processes can't connect, scale the app down first.`,
    });
  const detached = detach(stream, title);
  const printer = printerOf(await patiently(readState, stream.signal), { ...app, ...linked }, data);
  const shown = new HidingQueue(printer.hide, (line) => detached.send(line));
  const kept = new LastLines();
  const last = kept.lines;
  const onLine = (text: string): void => {
    if (!detached.dropsLine()) shown.add({ text });
    kept.add(text);
  };
  const failed = (how: string) =>
    new AgentError('releaseCommandFailed', `The ${title} ${how}. Nothing was released.`, last);
  const minutes = LIMITS.releaseCommandMinutes;
  const stopped = new AbortController();
  const limit = { ms: minutes * MINUTE, late: failed(`took more than ${minutes} minutes`), signal: stopped.signal };
  const code = await withContainer(withFolder(app, withDatabase(linked, data)), command, undefined, async (id) => {
    await noteContainer(id.slice(0, 12));
    stream.signal.throwIfAborted();
    const ended = new AbortController();
    const watch = async (): Promise<void> => {
      while (!isStopRequested()) await sleep(SECOND / 2, ended.signal);
      stopped.abort(failed('was stopped'));
    };
    watch().catch(reportIfUnexpected);
    const run = async (signal: AbortSignal): Promise<number> => {
      const start = () => attach(id, { signal, read: inLines(detached, onLine) });
      const exitCode = await start();
      return exitCode !== 0 && isStartFailure(last[0] ?? '') ? await start() : exitCode;
    };
    let exitCode: number | undefined;
    try {
      exitCode = await within(limit, run);
      return exitCode;
    } catch (error) {
      throw error instanceof AgentError && error.lines === last ? hideInError(error, printer) : error;
    } finally {
      ended.abort();
      shown.flush();
      detached.reportDropped();
      keepOutput(last, exitCode !== 0 || stream.signal.aborted);
    }
  });
  if (code === 0) keepOutput([`[deis] The ${title} has succeeded.`]);
  if (stream.signal.aborted)
    log(`A release command ${describeEnd(code)} after its client had disconnected. Nothing was released.`);
  if (code !== 0) throw hideInError(failed(describeEnd(code)), printer, findOnlyChange(app));
  stream.signal.throwIfAborted();
  await noteContainer(undefined);
}

/** Runs in the process that has the terminal, not in the agent's service. */
export async function runInTerminal(app: string, command: string, prepared?: string): Promise<number> {
  return await withContainer(await readRunData(app, prepared), command, 'terminal', async (id) => {
    const child = spawn('docker', ['start', '--attach', '--interactive', id], { stdio: 'inherit' });
    for (const signal of ['SIGHUP', 'SIGTERM']) process.on(signal, () => child.kill('SIGKILL'));
    await once(child, 'exit');
    return child.exitCode ?? 128;
  });
}

/** Its commands would have the rights of the next app with that name. Without quorum this can't be told. */
const isDestroyed = (app = ''): Promise<boolean> | boolean =>
  app !== '' &&
  readApp(app).then(
    () => false,
    (error: unknown) => hasCode(error, 'notFound'),
  );

/** Removes containers whose owner was killed, or whose app was destroyed. After a reboot another process may have the owner's id, but no such container survives a reboot. */
export async function removeAbandonedCommands(): Promise<void> {
  for (const { Id, Labels, State, Created } of await listContainers([LABEL.owner], { all: true })) {
    const isOver = State !== 'running' && Date.now() - Created * SECOND > 10 * MINUTE;
    const isAbandoned = isOver || !existsSync(`/proc/${Labels[LABEL.owner] ?? ''}`);
    if (isAbandoned || (await isDestroyed(Labels[LABEL.app]))) await removeContainer(Id);
  }
}
