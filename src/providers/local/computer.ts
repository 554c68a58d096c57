import type { Computer } from '../../core/ports/computer';
import { appPortAt } from './addresses';
import { checkEngine, describeNeeds, memoryProblem } from './engine';
import { ensureGitFront, isFrontCurrent, renewFront } from './front';
import type { createLocal } from './local';

/** The user's Docker as core knows it. */
export const createComputer = ({ docker, image, containers }: ReturnType<typeof createLocal>): Computer => ({
  async check(nodes, signal) {
    const engine = await checkEngine(docker, signal);
    return { id: engine.id, title: `Docker ${engine.version}`, problem: memoryProblem(engine, nodes) };
  },
  describe: describeNeeds,
  appPort: appPortAt,
  openGitPort: (cluster, signal) => ensureGitFront(docker, cluster, signal),
  front: {
    isCurrent: (tag, signal) => isFrontCurrent(docker, tag, signal),
    renew: (tag, signal) => renewFront(docker, tag, signal),
  },
  has: async (tag, signal) => (await containers.listTags(signal)).includes(tag),
  removeAll: (tag, signal) => containers.destroy(tag, signal),
  image,
});
