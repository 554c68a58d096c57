import type { SizeOffer } from '../../core/nodes/resizeOperations';
import { formatMoney, formatPrice, priceOf } from '../../core/model/machines/cost';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import { clusterCommand } from '../calls/frames';
import { canBeChanged } from '../calls/nodes';
import { databaseNote, describeCapacity } from '../setup/items';
import { choose, confirm, tell } from '../dialogs';
import { canResize } from '../needs';
import { withProgress } from '../progress';
import { count } from '../words';
import { guardNodes, readDataOnNodes } from '../calls/keepData';

const DETAIL = [
  'One node at a time hands its processes to the others, shuts down and starts with the new size. Apps keep answering on the other nodes. ' +
    'It takes a few minutes for each node. If you cancel, run the command again to continue.',
  'The disks keep their size, so you can return to the old size. Nodes that you add or replace later get the whole disk of the new size, which cannot shrink.',
];

async function askForSize(
  core: Operator,
  cluster: ClusterSnapshot,
  offers: readonly SizeOffer[],
): Promise<string | undefined> {
  const total = cluster.nodes.length;
  const items = offers
    .filter(({ nodes, refusal }) => nodes.length > 0 && refusal === undefined)
    .map(({ size, nodes }) => ({
      label: size.slug,
      description: `${formatMoney(size.priceMonthly, cluster)} a month each${nodes.length < total ? ` · ${count(nodes.length, 'node')} left to resize` : ''}`,
      detail: describeCapacity(size) + databaseNote(size, { platform: cluster.software.name }),
      size,
    }));
  const { size } = (await choose(items, { title: `Which size should the nodes of ${cluster.name} have?` })) ?? {};
  if (size === undefined) return undefined;
  const price = `The cluster will cost ${formatPrice(priceOf(size, total, cluster), cluster)}. It now costs ${formatPrice(cluster.cost, cluster)}.`;
  const isSmaller = offers.some((now) => now.nodes.length < total && now.size.memoryMb > size.memoryMb);
  const detail = [
    price,
    ...(isSmaller ? ['Apps will have less memory. Processes that no longer fit are stopped.'] : []),
    ...DETAIL,
    ...(await readDataOnNodes({ core, cluster })),
  ];
  const question = `Resize the nodes of ${cluster.name} to ${size.slug}?`;
  return (await confirm(question, detail.join('\n\n'), 'Resize Nodes')) ? size.slug : undefined;
}

export const resizeNodes = clusterCommand(
  {
    question: "Which cluster's nodes do you want to resize?",
    cluster: (cluster) => canBeChanged(cluster) && canResize(cluster),
    none: 'No cluster runs Docker Swarm in a cloud account.',
    allow: ['size'],
    confirms: 'Resizing the nodes',
  },
  async ({ core, cluster }, call) => {
    const { id, name } = cluster;
    const { sizes } = core;
    const readOffers = () => withProgress('Reading the sizes', ({ signal }) => sizes.listSizes(id, signal));
    const size =
      call.by === 'apiCaller' ? call.args.string('size') : await askForSize(core, cluster, await readOffers());
    if (size === undefined) return undefined;
    const erased = await guardNodes(call, { core, cluster });
    const resized = await withProgress(`Resizing ${name}`, (context) => sizes.resize(id, size, context));
    tell(call, `The nodes of ${name} now have the size ${size}.`);
    return { cluster: resized, ...erased };
  },
);
