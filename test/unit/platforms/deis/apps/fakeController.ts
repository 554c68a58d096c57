import type { AppProcess, AppRelease } from '../../../../../src/core/model/cluster/apps';
import { ClusterError } from '../../../../../src/core/model/errors';
import type { AppImage, Controller, ControllerApi } from '../../../../../src/platforms/deis/clients/controllerApi';
import { noController } from '../../../fakes/noController';

export interface FakeApp {
  structure: Record<string, number>;
  config: Record<string, string>;
  /** The last one that was sent, also if its release was refused or rolled back. The next change is merged with it. */
  sentConfig?: Record<string, string>;
  /** By release. */
  configs: Map<number, Record<string, string>>;
  domains: string[];
  releases: AppRelease[];
  processes: AppProcess[];
  /** The last one is the newest. */
  images: (AppImage & { releases: number[]; isMissing?: boolean })[];
  log: string;
}

const newestOf = ({ releases }: Pick<FakeApp, 'releases'>): number => releases[0]?.version ?? 0;

const start = (app: Pick<FakeApp, 'releases'>, type: string, count: number): AppProcess[] =>
  Array.from({ length: count }, (_, index) => ({
    type,
    number: index + 1,
    release: `v${newestOf(app)}`,
    state: 'up',
  }));

/** Like the real one: types that are not named keep their number. */
function setProcesses(app: FakeApp, structure: Readonly<Record<string, number>>): void {
  const types = app.images.toSorted((a, b) => Math.max(0, ...b.releases) - Math.max(0, ...a.releases))[0]?.types;
  if (types === undefined) throw refused('No build associated with this release');
  const unknown = Object.keys(structure).find((type) => type !== 'cmd' && !types.includes(type));
  if (unknown !== undefined) throw refused(`Container type ${unknown} does not exist in application`);
  const others = app.processes.filter(({ type }) => structure[type] === undefined);
  app.processes = [...others, ...Object.entries(structure).flatMap(([type, count]) => start(app, type, count))];
  const counts = app.processes.map(({ type }) => [type, app.processes.filter((one) => one.type === type).length]);
  app.structure = { ...structure, ...(Object.fromEntries(counts) as Record<string, number>) };
}

/** A new release, whose processes take the place of the others. */
function release(app: FakeApp, image: FakeApp['images'][number] | undefined): void {
  const version = newestOf(app) + 1;
  app.configs.set(version, app.config);
  app.releases.unshift({ version, summary: '' });
  image?.releases.push(version);
  app.processes = app.processes.map((process) => ({ ...process, release: `v${version}` }));
}

/** The real one can't release such a value once it comes from its database. */
const isDay = (value: string): boolean => /^\d{4}-\d\d-\d\d$/.test(value);

const refused = (message: string): ClusterError => new ClusterError(message, { code: 'controllerRefused' });

/** A controller as plain values. Tests change them and count the calls. */
export class FakeController {
  readonly apps = new Map<string, FakeApp>();
  /** `listApps`, `scale`, in order. */
  readonly calls: string[] = [];
  /** The next calls of a method fail after they have taken effect. */
  readonly failures = new Map<string, ClusterError>();
  isDown = false;
  /** Who is logged in. */
  user = 'ann';
  readonly keys: { id: string; publicKey: string; owner: string }[] = [];
  /** New processes fail their health check, and the release is withdrawn. */
  failsToStart = false;
  /** New processes answer their health check with this configuration. */
  isHealthyWith: (config: Readonly<Record<string, string>>) => boolean = () => true;
  /** Another configuration is being released, beside the processes that run. */
  isConfiguring = false;
  /** The images that the controller can't pull. */
  readonly missingImages = new Set<string>();
  /** Called after each call has taken effect. */
  onCall: (name: string) => void = () => undefined;

  add(name: string, web = 0): FakeApp {
    const releases = (web === 0 ? [1] : [3, 2, 1]).map((version) => ({ version, summary: '' }));
    const app: FakeApp = {
      structure: web === 0 ? {} : { web },
      config: {},
      configs: new Map(),
      domains: [],
      releases,
      processes: start({ releases }, 'web', web),
      images: web === 0 ? [] : [{ types: ['web'], releases: [2, 3] }],
      log: '',
    };
    this.apps.set(name, app);
    return app;
  }

  readonly api: ControllerApi = {
    ...noController,
    isUp: () => Promise.resolve(true),
    login: () => Promise.resolve('token'),
    open: (_node, _token, signal) => {
      this.#signal = signal;
      return this.#connect();
    },
  };

  /** Through one node: a connection that has broken stays so. */
  #connect(): Controller {
    let lost: ClusterError | undefined;
    return new Proxy(this.#controller, {
      get:
        (controller, name: keyof Controller) =>
        async (...args: never[]) => {
          if (lost !== undefined) throw lost;
          try {
            return await (controller[name] as (...all: never[]) => Promise<unknown>)(...args);
          } catch (error) {
            if (ClusterError.is(error, 'sshClosed')) lost = error;
            throw error;
          }
        },
    });
  }

  /** Of the last opened connection. */
  #signal: AbortSignal | undefined;

  throwIfStopped(): void {
    this.#signal?.throwIfAborted();
  }

  readonly #controller: Controller = {
    listUsers: () => Promise.resolve([]),
    listKeys: () => Promise.resolve(this.keys.filter(({ owner }) => owner === this.user)),
    addKey: async (id, publicKey) => {
      await Promise.resolve();
      if (this.keys.some((key) => key.publicKey === publicKey)) throw refused('This field must be unique.');
      this.keys.push({ id, publicKey, owner: this.user });
    },
    listApps: () =>
      this.#answer('listApps', () =>
        [...this.apps].map(([id, { structure }]) => ({ id, owner: 'ann', structure: { ...structure } })),
      ),
    createApp: (id = 'random-name') =>
      this.#answer('createApp', () => {
        if (this.apps.has(id)) throw refused('App with this id already exists.');
        this.add(id);
        return { id, owner: 'ann', structure: {} };
      }),
    destroyApp: (app) => this.#change('destroyApp', app, () => void this.apps.delete(app)),
    listProcesses: (app) => this.#change('listProcesses', app, ({ processes }) => processes),
    scale: (app, structure) => this.#change('scale', app, (found) => setProcesses(found, structure)),
    getConfig: (app) => this.#change('getConfig', app, ({ config }) => ({ ...config })),
    setConfig: (app, values) =>
      this.#change('setConfig', app, (found) => {
        if (this.isConfiguring) throw new ClusterError('Another change is running.', { code: 'locked' });
        const merged = Object.entries({ ...(found.sentConfig ?? found.config), ...values });
        const sent = Object.fromEntries(merged.filter((entry): entry is [string, string] => entry[1] !== null));
        found.sentConfig = sent;
        if (!this.isHealthyWith(sent)) throw refused('aborting, app containers failed to respond to health check');
        found.config = sent;
        const image = found.images.find(({ releases }) => releases.includes(newestOf(found)));
        const { processes } = found;
        release(found, image);
        if (
          image?.isMissing === true ||
          Object.entries(sent).some(([name, value]) => isDay(value) && !(name in values))
        ) {
          found.processes = processes;
          throw new ClusterError('Failed (500).', { code: 'controllerUnavailable' });
        }
      }),
    listDomains: (app) => this.#change('listDomains', app, ({ domains }) => [...domains]),
    addDomain: (app, domain) => this.#change('addDomain', app, ({ domains }) => void domains.push(domain)),
    removeDomain: (app, domain) =>
      this.#change('removeDomain', app, (found) => {
        found.domains = found.domains.filter((one) => one !== domain);
      }),
    deploy: (app, { image: name, procfile = {} }) =>
      this.#change('deploy', app, (found) => {
        const types = Object.keys(procfile);
        const ended = (found.images.at(-1)?.types ?? []).filter((type) => type !== 'cmd' && !types.includes(type));
        found.processes = found.processes.filter(({ type }) => !ended.includes(type));
        const image: FakeApp['images'][number] = { types: [...types, 'cmd'], releases: [] };
        found.images.push(image);
        if (this.failsToStart) throw refused('aborting, app containers failed to respond to health check');
        const { processes } = found;
        release(found, image);
        if (this.missingImages.has(name)) {
          found.processes = processes;
          image.isMissing = true;
          throw refused(`Can't release ${name}.`);
        }
        if (Object.keys(found.structure).length === 0) setProcesses(found, { cmd: 1 });
      }),
    listBuilds: (app) => this.#change('listBuilds', app, ({ images }) => images.toReversed()),
    listReleases: (app) => this.#change('listReleases', app, ({ releases }) => [...releases]),
    rollBack: (app, version) =>
      this.#change('rollBack', app, (found) => {
        found.sentConfig ??= found.config;
        found.config = found.configs.get(version) ?? {};
        const { processes } = found;
        release(
          found,
          found.images.find(({ releases }) => releases.includes(version)),
        );
        if (Object.values(found.config).some(isDay)) {
          found.processes = processes;
          throw refused("Can't run it.");
        }
      }),
    readLogs: (app) => this.#change('readLogs', app, ({ log }) => log),
  };

  #change<T>(name: string, app: string, work: (found: FakeApp) => T): Promise<T> {
    return this.#answer(name, () => {
      const found = this.apps.get(app);
      if (found === undefined) throw new ClusterError('Not found.', { code: 'notFound' });
      return work(found);
    });
  }

  async #answer<T>(name: string, work: () => T): Promise<T> {
    await Promise.resolve();
    this.#signal?.throwIfAborted();
    this.calls.push(name);
    if (this.isDown) throw new ClusterError('The controller is not running.', { code: 'controllerUnavailable' });
    const value = work();
    this.onCall(name);
    const failure = this.failures.get(name);
    this.failures.delete(name);
    if (failure !== undefined) throw failure;
    return value;
  }
}
