import type { Host } from '../../ports';
import { appProcess } from './app/appProcess';
import { bootSleep, hostAddress, publish } from './boot';
import { reachNode } from './cephNodes';
import { CephStore } from './cephStore';
import type { Behaviour, ContainerContext } from './context';
import { untilStopped } from './context';
import { hasDocker } from './hasDocker';
import { send, targetOf } from './http';
import { EtcdAccess } from './etcdAccess';

/** Lines that are kept of each app. */
const KEPT_LINES = 1000;
const FLUSH_MS = 30_000;
const DEFAULT_LINES = 100;

/** Nodes whose deis-logspout runs. */
const shipping = new WeakSet<Host>();
/** The loggers that run, by their node: what they are sent over UDP arrives or is lost. */
const receivers = new WeakMap<Host, (app: string, line: string) => void>();

/** The apps' logs, on the platform's shared file system. */
class AppLogs {
  readonly #store: CephStore;
  readonly #lines = new Map<string, string[]>();
  readonly #changed = new Set<string>();

  constructor({ inside }: ContainerContext) {
    this.#store = new CephStore(inside);
  }

  add(app: string, line: string): void {
    const lines = this.of(app);
    lines.push(line);
    lines.splice(0, Math.max(0, lines.length - KEPT_LINES));
    this.#changed.add(app);
  }

  of(app: string): string[] {
    const known = this.#lines.get(app);
    if (known !== undefined) return known;
    const stored = this.#store.read(nameOf(app));
    const lines = Array.isArray(stored) ? stored.map(String) : [];
    this.#lines.set(app, lines);
    return lines;
  }

  forget(app: string): void {
    this.#lines.set(app, []);
    this.#changed.add(app);
  }

  flush(): void {
    if (this.#changed.size === 0 || !this.#store.isAvailable) return;
    for (const app of this.#changed) this.#store.write(nameOf(app), this.of(app));
    this.#changed.clear();
  }
}

const nameOf = (app: string): string => `log.${app}`;

/** Logs of apps: syslog in, HTTP out. */
export const logger: Behaviour = async (context) => {
  const { host } = context;
  await bootSleep(context);
  const logs = new AppLogs(context);
  receivers.set(host, (app, line) => logs.add(app, line));
  context.onEnd(() => {
    receivers.delete(host);
    logs.flush();
  });
  context.every(FLUSH_MS, () => logs.flush());
  context.listen(8088, (request, response) => {
    const { path, query } = targetOf(request);
    const app = /^\/([-a-z0-9]+)\/?$/.exec(path)?.[1];
    if (app === undefined) {
      send(response, 404, '');
    } else if (request.method === 'DELETE') {
      logs.forget(app);
      send(response, 200, '');
    } else {
      const wanted = logs.of(app).slice(-(Number(query.get('log_lines')) || DEFAULT_LINES));
      send(response, wanted.length === 0 ? 204 : 200, wanted.map((line) => `${line}\n`).join(''));
    }
  });
  context.log('deis-logger running');
  context.ready();
  await publish(context, {
    '/deis/logs/host': hostAddress(context),
    '/deis/logs/port': context.environment['EXTERNAL_PORT'] ?? '514',
  });
  return await untilStopped(context.signal);
};

/** Ships what containers say to the logger; without one it waits. */
export const logspout: Behaviour = async (context) => {
  const { etcd, log, host, signal } = context;
  if (!hasDocker(context)) {
    return 1;
  }
  if (etcd.peek('/deis/logs/host') === undefined) {
    log('waiting for the logger');
  }
  context.ready();
  log(`routing to ${await etcd.waitFor('/deis/logs/host')}:514`);
  shipping.add(host);
  signal.addEventListener('abort', () => shipping.delete(host), { once: true });
  return await untilStopped(context.signal);
};

/** The same program, whose lines deis-logspout hears. */
export const heard =
  (behaviour: Behaviour): Behaviour =>
  (context) => {
    let rest = '';
    const hear = (text: string): void => {
      const lines = `${rest}${text}`.split('\n');
      rest = lines.pop() ?? '';
      lines.forEach((line) => ship(context, line));
    };
    return behaviour({
      ...context,
      log: (text) => {
        context.log(text);
        hear(`${text}\n`);
      },
      write: (text) => {
        context.write(text);
        hear(text);
      },
      keep: (text) => {
        context.keep(text);
        hear(text);
      },
    });
  };

/** Lines of an app's process, and those that the controller marks with the name of an app. */
function ship({ inside, host, name, simulation }: ContainerContext, line: string): void {
  if (!shipping.has(host)) return;
  const process = appProcess(name);
  const aboutApp = /^[A-Z]+ \[([a-z0-9-]+)\]: (.*)/.exec(line);
  const app = process?.app ?? aboutApp?.[1];
  const text = process === undefined ? aboutApp?.[2] : line;
  if (app === undefined) return;
  const address = new EtcdAccess(inside, host.power).peek('/deis/logs/host');
  const logNode = address === undefined ? undefined : reachNode(inside, address);
  const time = new Date(simulation.timeline.now()).toISOString().slice(0, 19);
  const tag = `${app}[${process?.process ?? name}]`;
  if (logNode !== undefined) receivers.get(logNode.host)?.(app, `${time}UTC ${tag}: ${text ?? ''}`);
}
