import { randomUUID } from 'node:crypto';
import * as v from 'valibot';
import { invalidInput, type ClusterError } from '../../core/model/errors';
import type { FaultApi } from '../../core/ports/provider';
import type { Container, Containers } from './containers';
import { asJson, ignoring, parseLine, type Docker } from './docker';
import { label, valueOf, withLabel } from './labels';

/** A node runs it at each boot, so that a split outlasts a restart. */
const SCRIPT = 'deis-network';
/** No network interface has this address, so frames to it are lost without an answer. The node's own firewall stays as it is. */
const NOWHERE = '02:00:00:00:00:00';

const Split = v.object({ since: v.number(), groups: v.array(v.array(v.number())) });
const Row = v.object({ id: v.string(), split: v.pipe(v.string(), v.parseJson(), Split) });

const invalid = (message: string): ClusterError => invalidInput(message);

/** Splits of the network between nodes. Each is recorded as an empty volume, so that all windows see it. */
export function createSplits(docker: Docker, containers: Containers): FaultApi {
  const read = async (signal?: AbortSignal): Promise<v.InferOutput<typeof Row>[]> => {
    const lines = await docker(['volume', 'ls', withLabel('split'), asJson({ id: '.Name', split: valueOf('split') })], {
      signal,
    });
    return lines.map((line) => parseLine(Row, line));
  };
  const describe = ({ id, split: { since, groups } }: v.InferOutput<typeof Row>) =>
    ({ id, since, fault: { kind: 'network-split', groups } }) as const;

  /** Makes the nodes with these ids follow `splits`. */
  async function apply(
    ids: readonly number[],
    splits: readonly v.InferOutput<typeof Row>[],
    signal?: AbortSignal,
  ): Promise<void> {
    const all = await containers.list(undefined, signal);
    const applyOn = async (node: Container): Promise<void> => {
      const lost = all.filter((other) => splits.some(({ split }) => separates(split.groups, node.id, other.id)));
      const lines = lost.map(
        ({ address }) => `ip neighbour replace ${address} lladdr ${NOWHERE} nud permanent dev eth0`,
      );
      const files = { [SCRIPT]: ['ip neighbour flush dev eth0 nud permanent', ...lines, ''].join('\n') };
      await docker(['cp', '-', `${node.container}:/etc`], { signal, files });
      await docker(['exec', node.container, 'sh', '-e', `/etc/${SCRIPT}`], { signal }).catch(
        ignoring(/is not running|is restarting/i),
      );
    };
    await Promise.all(all.filter(({ id }) => ids.includes(id)).map(applyOn));
  }

  return {
    list: async (signal) => (await read(signal)).map(describe),

    async add(fault, signal) {
      if (fault.kind !== 'network-split')
        throw invalid(
          'On this computer, only the network can be split. To simulate a node failure, power the node off.',
        );
      if (fault.forMs !== undefined)
        throw invalid('On this computer, a split lasts until you end it. Leave out the duration.');
      const ids = fault.groups.flat();
      const nodes = (await containers.list(undefined, signal)).filter(({ id }) => ids.includes(id));
      const [tag, ...otherTags] = new Set(nodes.map((node) => node.tag));
      if (tag === undefined || otherTags.length > 0 || nodes.length !== ids.length) {
        throw invalid('The groups of a split must contain nodes of one cluster, and no node may appear twice.');
      }
      const row = {
        id: `deis-split-${randomUUID()}`,
        split: { since: Date.now(), groups: fault.groups.map((group) => [...group]) },
      };
      // Recorded first and removed last, so that a split that was cut off half way can be ended.
      await docker(['volume', 'create', label('cluster', tag), label('split', JSON.stringify(row.split)), row.id], {
        signal,
      });
      await apply(ids, await read(signal), signal);
      return describe(row);
    },

    async remove(id, signal) {
      const all = await read(signal);
      const kept = all.filter((row) => id !== undefined && row.id !== id);
      for (const row of all.filter((known) => !kept.includes(known))) {
        await apply(row.split.groups.flat(), kept, signal);
        await docker(['volume', 'rm', '--force', row.id], { signal });
      }
    },
  };
}

function separates(groups: readonly (readonly number[])[], a: number, b: number): boolean {
  const [ofA, ofB] = [a, b].map((id) => groups.findIndex((group) => group.includes(id)));
  return ofA !== -1 && ofB !== -1 && ofA !== ofB;
}
