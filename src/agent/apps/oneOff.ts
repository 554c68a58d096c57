/** Commands in a new container of a release. Such a container is on Docker's bridge like every process, behind the same firewall. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import * as v from 'valibot';
import { readApp, readRelease, type ReleaseData } from '../cluster/records';
import { readDocker, removeFromDocker } from '../docker/api';
import { LABEL, listContainers } from '../docker/containers';
import { hasImage, pullImage } from '../docker/images';
import { AgentError } from '../errors';
import { imageName } from '../images/registry';
import { outputTo, type Job } from '../job';
import { LIMITS } from '../rules';
import { runProgram } from '../system/program';
import { MINUTE, SECOND, within } from '../system/timing';
import { BUSYBOX_MOUNT, environment, shellCommand } from './serviceSpec';

const KILLED = 137;
const describeEnd = (code: number): string =>
  `ended with exit code ${code}${code === KILLED ? ', probably because it ran out of memory or filled the disk' : ''}`;

const remove = (id: string): Promise<void> => removeFromDocker(`/containers/${id}`, { force: true, v: true });

/** The config goes by the API: on a command line, every user of the node could read it. */
async function withContainer<T>(
  { config, build }: ReleaseData,
  command: string,
  hasTerminal: boolean,
  work: (id: string) => Promise<T>,
): Promise<T> {
  if (build === undefined) throw new AgentError('notFound', 'The app has no image yet. Deploy it first.');
  const image = imageName(build.tag);
  if (!(await hasImage(image))) await pullImage(image);
  const json = {
    Image: image,
    Entrypoint: shellCommand(command),
    Env: environment(config, build),
    Labels: { [LABEL.owner]: `${process.pid}` },
    Healthcheck: { Test: ['NONE'] },
    ...{ AttachStdout: true, AttachStderr: true },
    ...{ Tty: hasTerminal, OpenStdin: hasTerminal, AttachStdin: hasTerminal, StdinOnce: hasTerminal },
    HostConfig: { Init: true, Mounts: [BUSYBOX_MOUNT], LogConfig: { Type: 'none' } },
  };
  const { Id } = await readDocker(v.object({ Id: v.string() }), '/containers/create', { json, idleMs: MINUTE });
  try {
    return await work(Id);
  } finally {
    await remove(Id);
  }
}

const currentRelease = async (app: string): Promise<ReleaseData> => readRelease((await readApp(app)).releases[0]);

function runAttached(
  job: Job,
  data: ReleaseData,
  command: string,
  signal: AbortSignal,
  onLine: (text: string) => void,
) {
  const paced = (text: string): Promise<void> => {
    onLine(text);
    return job.drained();
  };
  return withContainer(data, command, false, (id) =>
    runProgram(['docker', 'start', '--attach', id], { signal, onLine: paced }),
  );
}

export async function runCommand(job: Job, app: string, command: string): Promise<{ exitCode: number }> {
  return { exitCode: await runAttached(job, await currentRelease(app), command, job.signal, outputTo(job).onLine) };
}

/** Runs the Procfile's `release`, if there is one. */
export async function runReleaseCommand(job: Job, data: ReleaseData): Promise<void> {
  const command = data.build?.releaseCommand;
  if (command === undefined) return;
  job.send({ event: 'step', step: 'releaseCommand', text: 'Running the release command' });
  const { last, onLine } = outputTo(job);
  const failed = (how: string) =>
    new AgentError('releaseCommandFailed', `The release command ${how}. Nothing was released.`, last);
  const minutes = LIMITS.releaseCommandMinutes;
  const limit = { ms: minutes * MINUTE, late: failed(`took more than ${minutes} minutes`), signal: job.signal };
  const code = await within(limit, (signal) => runAttached(job, data, command, signal, onLine));
  if (code !== 0) throw failed(describeEnd(code));
}

/** Runs in the process that has the terminal, not in the agent's service. */
export async function runInTerminal(app: string, command: string): Promise<number> {
  return await withContainer(await currentRelease(app), command, true, async (id) => {
    const child = spawn('docker', ['start', '--attach', '--interactive', id], { stdio: 'inherit' });
    for (const signal of ['SIGHUP', 'SIGTERM']) process.on(signal, () => child.kill('SIGKILL'));
    await once(child, 'exit');
    return child.exitCode ?? 128;
  });
}

/** Removes containers whose owner was killed. After a reboot another process may have the owner's id, but then none runs. */
export async function removeAbandonedCommands(): Promise<void> {
  for (const { Id, Labels, State, Created } of await listContainers([LABEL.owner], { all: true })) {
    const isOver = State !== 'running' && Date.now() - Created * SECOND > 10 * MINUTE;
    if (isOver || !existsSync(`/proc/${Labels[LABEL.owner] ?? ''}`)) await remove(Id);
  }
}
