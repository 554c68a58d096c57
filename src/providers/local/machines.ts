import type { Machine } from '../../core/model/machines/cloud';
import { clusterTag } from '../../core/model/cluster/cluster';
import type { MachineCreation, Machines } from '../../core/ports/cloud';
import type { Container, Containers } from './containers';

/** Presents containers as machines. */
export function createMachines(containers: Containers): Machines & MachineCreation {
  const show = async (node: Container, signal?: AbortSignal): Promise<Machine> =>
    asMachine(await containers.finishCreate(node, signal));
  return {
    listMachinesByTag: async (tag, signal) =>
      await Promise.all((await containers.list(tag, signal)).map((node) => show(node, signal))),
    async getMachine(id, signal) {
      const node = await containers.get(id, signal);
      return node && (await show(node, signal));
    },
    async createMachines({ names, tags, userData }, signal) {
      const tag = tags.find((name) => name.startsWith(clusterTag('')));
      if (tag === undefined) throw new TypeError('A node needs the tag of its cluster.');
      return (await containers.create({ tag, names, userData }, signal)).map(asMachine);
    },
    deleteMachine: (id, signal) => containers.delete(id, signal),
    async actOnMachine(id, type, signal) {
      await containers.power(id, type, signal);
      const now = Date.now();
      return { id: now, type, status: 'completed', completedAt: now, instanceId: id };
    },
  };
}

const asMachine = ({ id, name, status, createdAt, address, tag }: Container): Machine => ({
  id,
  name,
  status,
  createdAt,
  tags: [tag],
  isLocked: false,

  publicAddress: address,
  privateAddress: address,
});
