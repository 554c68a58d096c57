/**
 * One window of the shipped engine in a process of its own: it does one thing and ends. `process.send` tells how it went;
 * the message `cancel` cancels it as a user would.
 */
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { watchNodes } from './nodes.mjs';

const { folder, main, engine, apiPorts, plan, action, spec, id, node } = JSON.parse(process.argv[2]);
const tell = (message) => new Promise((resolve) => process.send?.(message, resolve) ?? resolve());
const describe = (error) => (error instanceof Error ? (error.stack ?? error.message) : String(error));
for (const event of ['uncaughtException', 'unhandledRejection']) {
  process.on(event, (error) => void tell({ uncaught: describe(error) }));
}

/** A file for each secret, since several windows write at once, as VS Code's store allows. */
const secretsFolder = path.join(folder, 'secrets');
mkdirSync(secretsFolder, { recursive: true });
const fileOf = (key) => path.join(secretsFolder, encodeURIComponent(key));
const secrets = {
  async get(key) {
    try {
      return readFileSync(fileOf(key), 'utf8');
    } catch {
      return undefined;
    }
  },
  async store(key, value) {
    const draft = `${fileOf(key)}.${process.pid}.new`;
    writeFileSync(draft, value);
    renameSync(draft, fileOf(key));
  },
  async delete(key) {
    rmSync(fileOf(key), { force: true });
  },
};

const quiet = () => undefined;
const { createEngine } = createRequire(import.meta.url)(engine);
const operator = await createEngine({
  storagePath: folder,
  practiceMain: main,
  settings: () => ({
    apiUrl: 'https://api.digitalocean.com',
    discoveryUrl: 'https://discovery.etcd.io',
    installerUrl: 'http://deis.io/deisctl/install.sh',
    mirrorUrl: '',
    practiceSpeed: 'max',
    practiceCatalogue: '2016',
  }),
  secrets,
  log: { debug: quiet, info: quiet, warn: quiet, error: quiet },
});
const controller = new AbortController();
process.on('message', (message) => {
  if (message === 'cancel') controller.abort();
});
process.on('disconnect', () => process.exit(1));

const nodes = watchNodes({ plan, apiPorts, tell, cancel: () => controller.abort() });
/** A message is the title of a step, or that and a detail. */
const context = { signal: controller.signal, report: (step) => nodes.enter(step) };
const ACTIONS = {
  create: () => operator.clusters.create(spec, context),
  resume: () => operator.clusters.resume(id, context),
  destroy: () => operator.clusters.destroy(id, context),
  replace: () => operator.members.replace(id, node, context),
  list: async () => undefined,
};
try {
  await tell({ ready: true });
  const cluster = await ACTIONS[action]();
  nodes.enter(undefined);
  await tell({ done: true, state: cluster?.state, summary: cluster?.summary, clusters: operator.snapshots() });
} catch (error) {
  const code = error?.name === 'ClusterError' ? error.code : error?.name === 'AbortError' ? 'cancelled' : 'unforeseen';
  await tell({ failed: code, message: describe(error), clusters: operator.snapshots() });
}
operator.dispose();
process.exit(0);
