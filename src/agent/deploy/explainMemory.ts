import { BUILD_HEAP } from '../../core/model/buildValues';
import { capitalize } from '../../core/model/format';
import { findFailedLine } from '../../protocol/deploy/explainBuild';
import { adviseMoreMemory, type NodeKind } from '../limits/budget';

/** Whether the Dockerfile gives Node all the heap that the node allows. */
function hasFullHeap(dockerfile: string, heapMb: number): boolean {
  const sizes = [...dockerfile.matchAll(/--max[-_]old[-_]space[-_]size=\$?\{?(\w+)/g)].map(([, size]) => size);
  return sizes.some((size) => size === BUILD_HEAP || Number(size) >= heapMb);
}

/** Says what to do about a build that ran out of memory. `lines` is the end of its output. */
export function explainMemory(
  lines: readonly string[],
  dockerfile: string,
  { kind, heapMb }: { readonly kind: NodeKind; readonly heapMb: number },
): string {
  const isHeapFull = lines.some((text) => text.includes('heap out of memory'));
  if (!isHeapFull || hasFullHeap(dockerfile, heapMb))
    return `The build ran out of memory. ${capitalize(adviseMoreMemory(kind))}, or build the image elsewhere and deploy that.`;
  const line = findFailedLine(lines);
  const place = line === undefined ? 'the step that failed' : `line ${line}`;
  const flag = `--max-old-space-size=${heapMb}`;
  const options = dockerfile.includes('NODE_OPTIONS') ? `"$NODE_OPTIONS ${flag}"` : flag;
  return `The build ran out of memory, because Node limits its heap. Add this line to the Dockerfile before ${place}: ENV NODE_OPTIONS=${options}`;
}
