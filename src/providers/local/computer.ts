import os from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { messageOf, notFound } from '../../core/model/errors';
import type { Computer, ComputerNetwork } from '../../core/ports/provider';
import { appPortAt, blockOf } from './addresses';
import { applyNetwork, readAppliedNetwork } from './applyNetwork';
import type { Container } from './containers';
import type { Docker } from './docker';
import { checkEngine, describeNeeds, kernelWarnings, memoryProblem, readInotifyLimit } from './engine';
import { ensureGitFront, isFrontCurrent, readPlace, renewFront } from './front';
import type { createLocal } from './local';
import { readNetwork } from './readNetwork';
import { readAuthorities } from './authorities';
import { checkBoot, explainNoLogin } from './checkBoot';

/** The user's Docker as core knows it. `caFile` reads the setting of that name. */
export const createComputer = (
  { docker, image, containers, dialer }: ReturnType<typeof createLocal>,
  caFile = (): string => '',
): Computer => ({
  async check(nodes, signal) {
    const engine = await checkEngine(docker, signal);
    const others = nodes === 0 ? [] : (await containers.list(undefined, signal)).filter(isOn);
    return {
      id: engine.id,
      title: `Docker ${engine.version}`,
      problem: memoryProblem(engine, nodes) ?? (await readAuthorities(caFile()).then(() => undefined, messageOf)),
      warnings: kernelWarnings(engine, nodes + others.length, await readInotifyLimit(engine)),
    };
  },
  checkBoot: async (tag, name, signal) => checkBoot(docker, named(await containers.list(tag, signal), name), signal),
  explainNoLogin: async (tag, name, signal) =>
    explainNoLogin(docker, dialer, named(await containers.list(tag, signal), name), signal),
  readNetwork: async (tag, signal) =>
    openNetwork(docker, { tag, nodes: await containers.list(tag, signal) }, caFile(), signal),
  describe: describeNeeds,
  appPort: appPortAt,
  loadPerProcessor: () => (os.loadavg()[0] ?? 0) / Math.max(1, os.cpus().length),
  openGitPort: (cluster, signal) => ensureGitFront(docker, cluster, signal),
  front: {
    isCurrent: (tag, signal) => isFrontCurrent(docker, tag, signal),
    renew: (tag, signal) => renewFront(docker, tag, signal),
  },
  has: async (tag, signal) => (await containers.listTags(signal)).includes(tag),
  removeAll: (tag, signal) => containers.destroy(tag, signal),
  image,
});

const isOn = ({ status }: Container): boolean => status === 'active';

function named(nodes: readonly Container[], name: string): Container {
  const node = nodes.find((each) => each.name === name);
  if (node === undefined) throw notFound(`The container of ${name} is gone. Run Replace Node.`);
  return node;
}

async function openNetwork(
  docker: Docker,
  { tag, nodes }: { readonly tag: string; readonly nodes: readonly Container[] },
  caFile: string,
  signal: AbortSignal,
): Promise<ComputerNetwork> {
  const place = await readPlace(docker, tag, blockOf(nodes[0]?.address ?? ''), signal);
  const { notes, ...settings } = await readNetwork(docker, place, signal);
  const wanted = { ...settings, authorities: await readAuthorities(caFile) };
  return {
    notes,
    async findOutdated() {
      const running = nodes.filter(isOn);
      const applied = await Promise.all(running.map((node) => readAppliedNetwork(docker, node, signal)));
      return running.filter((_, index) => !isDeepStrictEqual(applied[index], wanted)).map(({ name }) => name);
    },
    async applyTo(name) {
      const node = named(nodes, name);
      const applied = await readAppliedNetwork(docker, node, signal);
      if (!isDeepStrictEqual(applied, wanted)) await applyNetwork(docker, node, { applied, wanted }, signal);
    },
  };
}
