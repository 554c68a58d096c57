/**
 * Stops a container so that each of its programs gets the signal, and time to end. `npm start` and Debian's `sh -c` end at once without
 * passing the signal on to the server. Docker's init would then end too, and the kernel would kill the server during a request. So init
 * is suspended until the last program has ended. Swarm's SIGKILL after the grace period also ends a suspended init.
 */
import { readFile } from 'node:fs/promises';
import { constants } from 'node:os';
import { STOP_SECONDS } from '../../core/defaults/apps';
import { inspectContainer, SIGNAL_GROUP, signalContainer } from '../docker/containers';
import { every, SECOND } from '../system/timing';
import { fallBackTo, reportIfUnexpected } from '../system/unexpected';

/** The delay between Swarm's stop signal, which does nothing to a web process, and the real signal. Swarm does not wait for routers. */
export const DRAIN_SECONDS = 10;

interface Program {
  readonly pid: number;
  readonly name: string;
}

const readProc = (pid: number, file: string): Promise<string> =>
  readFile(`/proc/${pid}/${file}`, 'utf8').catch(fallBackTo(''));

/** Oldest first, without those that have ended. */
async function childrenOf(parent: number): Promise<Program[]> {
  const pids = (await readProc(parent, `task/${parent}/children`)).match(/\d+/g)?.map(Number) ?? [];
  const children: Program[] = [];
  for (const pid of pids) {
    const [, name = '', state = 'Z'] = /\((.*)\) (\S)/s.exec(await readProc(pid, 'stat')) ?? [];
    if (state !== 'Z') children.push({ pid, name });
  }
  return children;
}

/** Leaves out the children of npm, which signals them itself: many servers end at once on a second signal. */
async function descendantsOf({ pid, name }: Program): Promise<Program[]> {
  const found: Program[] = [];
  for (const child of await childrenOf(pid))
    found.push(...(/^npm\b/.test(name) ? [] : [child]), ...(await descendantsOf(child)));
  return found;
}

function send(pid: number, signal: number | NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    // The program has just ended.
    reportIfUnexpected(error);
  }
}

/** STOPSIGNAL may be `SIGQUIT`, `QUIT` or `3`. */
const signalNumber = (signal: string): number | undefined =>
  Object.entries(constants.signals).find(([name, number]) =>
    [name, name.slice('SIG'.length), `${number}`].includes(signal.toUpperCase()),
  )?.[1];

export async function stopProcess(id: string, signalName: string): Promise<void> {
  const container = await inspectContainer(id).catch(reportIfUnexpected);
  const init = container?.HostConfig.Init === true ? container.State.Pid : 0;
  const signal = signalNumber(signalName);
  const [main, ...daemons] = init > 1 ? await childrenOf(init) : [];
  if (main === undefined || signal === undefined) {
    await signalContainer(id, signalName);
    return;
  }
  const signalled = new Set<number>();
  const signalOnce = ({ pid }: Program): void => {
    if (!signalled.has(pid)) send(pid, signal);
    signalled.add(pid);
  };
  send(init, 'SIGSTOP');
  try {
    // A Procfile's shell waits for its command. An image's own command stops its children in its own order.
    [main, ...(container?.Config.Env.includes(SIGNAL_GROUP) === true ? await descendantsOf(main) : [])].forEach(
      signalOnce,
    );
    let wasEmpty = false;
    for await (const waited of every(100)) {
      // A program whose parent has ended becomes a child of init. That may happen during a read, so an empty list is read again.
      const left = await childrenOf(init);
      if ((left.length === 0 && wasEmpty) || waited > STOP_SECONDS.max * SECOND) break;
      wasEmpty = left.length === 0;
      const needed = left.some(({ pid }) => pid === main.pid) ? daemons : [];
      left.filter(({ pid }) => !needed.some((daemon) => daemon.pid === pid)).forEach(signalOnce);
    }
  } finally {
    send(init, 'SIGCONT');
  }
}
