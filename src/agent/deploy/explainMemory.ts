import { parseDockerfile } from '../../core/deploy/dockerfile/parse';
import { BUILD_HEAP } from '../../core/model/apps/buildVariables';
import { capitalize } from '../../core/model/format';
import { findFailedLine } from '../../protocol/deploy/explainBuild';
import { adviseMoreMemory, type NodeKind } from '../limits/budget';

/** Whether the stage gives Node all the heap that the node allows, by the time it reaches the line. */
function hasFullHeap(dockerfile: string, heapMb: number, line = Infinity): boolean {
  const earlier = parseDockerfile(dockerfile).filter((instruction) => instruction.line <= line);
  const stage = earlier.slice(earlier.findLastIndex(({ name }) => name === 'FROM'));
  const text = stage.map(({ rest }) => rest).join('\n');
  const sizes = [...text.matchAll(/--max[-_]old[-_]space[-_]size=\$?\{?(\w+)/g)].map(([, size]) => size);
  return sizes.some((size) => size === BUILD_HEAP || Number(size) >= heapMb);
}

/** Says what to do about a build that ran out of memory. `lines` is the end of its output. */
export function explainMemory(
  lines: readonly string[],
  dockerfile: string,
  { kind, heapMb }: { readonly kind: NodeKind; readonly heapMb: number },
): string {
  const line = findFailedLine(lines);
  const isHeapFull = lines.some((text) => text.includes('heap out of memory'));
  if (!isHeapFull || hasFullHeap(dockerfile, heapMb, line))
    return `The build ran out of memory. ${capitalize(adviseMoreMemory(kind))}, or build the image elsewhere and deploy that.`;
  const place = line === undefined ? 'the step that failed' : `line ${line}`;
  const flag = `--max-old-space-size=${heapMb}`;
  const options = dockerfile.includes('NODE_OPTIONS') ? `"$NODE_OPTIONS ${flag}"` : flag;
  return `The build ran out of memory, because Node limits its heap. Add this line to the Dockerfile before ${place}: ENV NODE_OPTIONS=${options}`;
}
