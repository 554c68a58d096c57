import * as vscode from 'vscode';
import { DATABASE_NODE_MB } from '../../core/defaults/database';
import { formatMoney } from '../../core/model/machines/cost';
import { sizesIn, type Size } from '../../core/model/machines/cloud';
import { platformNameOf, type ClusterSpec } from '../../core/model/cluster/cluster';
import { formatMb } from '../../core/model/format';
import { failureTolerance, quorumSize } from '../../core/model/quorum';
import type { Choices } from '../../core/model/cluster/requests';
import { count } from '../words';
import type { Choice } from '../wizard';

/** The quick pick items for the questions of Create Cheap Cluster. */

export function regionItems(choices: Choices | undefined, place: Pick<ClusterSpec, 'platform'> = {}): Choice<string>[] {
  const regions = [...(choices?.regions ?? [])].sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  return regions.map(({ slug, name }) => ({
    label: name,
    description: slug,
    ...(slug === 'nyc3' && platformNameOf(place) === 'deis' ? { detail: 'Used in the guide.' } : {}),
    value: slug,
  }));
}

/** Sizes with enough disk come first. Preferred is the guide's size if available, otherwise the cheapest with enough disk. */
export function sizeItems(
  choices: Choices | undefined,
  wanted: Pick<ClusterSpec, 'regionSlug' | 'sizeSlug' | 'platform' | 'provider'>,
): { items: (Choice<string> | vscode.QuickPickItem)[]; preferred: string | undefined } {
  const available = sizesIn(choices?.sizes ?? [], wanted.regionSlug);
  const largeEnough = available.filter((size) => size.diskGb >= (choices?.minDiskGb ?? 0));
  const tooSmall = available.filter((size) => !largeEnough.includes(size));
  const preferred = (largeEnough.find(({ slug }) => slug === wanted.sizeSlug) ?? largeEnough[0])?.slug;
  const item = (size: Size): Choice<string> => ({
    label: size.slug,
    description: `${formatMoney(size.priceMonthly, wanted)} a month each`,
    detail: describeSize(size, size === largeEnough[0]) + databaseNote(size, wanted),
    value: size.slug,
  });
  const divider = { label: 'Disk too small for 4 GB of swap', kind: vscode.QuickPickItemKind.Separator };
  return {
    items: [...largeEnough.map(item), ...(tooSmall.length === 0 ? [] : [divider, ...tooSmall.map(item)])],
    preferred,
  };
}

export function describeCapacity({ memoryMb, vcpus }: Size): string {
  return `${formatMb(memoryMb)} of memory · ${count(vcpus, 'vCPU')}`;
}

/** The end of a size's description. */
export const databaseNote = ({ memoryMb }: Size, place: Pick<ClusterSpec, 'platform'> = {}): string =>
  platformNameOf(place) === 'swarm' && memoryMb < DATABASE_NODE_MB
    ? ` · a database needs ${formatMb(DATABASE_NODE_MB)}`
    : '';

export function describeSize(size: Size, isCheapest = false): string {
  const specs = `${describeCapacity(size)} · ${size.diskGb} GB disk`;
  return isCheapest ? `${specs} · cheapest suitable size` : specs;
}

/** Each item says how many nodes may fail. */
export function instanceItems(
  choices: Choices | undefined,
  sizeSlug: string | undefined,
  place: Pick<ClusterSpec, 'provider' | 'platform'>,
): Choice<number>[] {
  const size = choices?.sizes.find(({ slug }) => slug === sizeSlug);
  return [5, 3, 4, 6, 7, 8, 9].map((n) => {
    const money = size === undefined ? undefined : `${formatMoney(size.priceMonthly * n, place)} a month`;
    return {
      label: count(n, 'node'),
      ...(money === undefined ? {} : { description: money }),
      detail: describeQuorum(n, platformNameOf(place) === 'deis'),
      value: n,
    };
  });
}

function describeQuorum(n: number, isOfGuide: boolean): string {
  const quorum = `${quorumSize(n)} of ${n} must be up, so ${failureTolerance(n)} may fail`;
  if (!isOfGuide) {
    const advice = n % 2 === 0 ? ` Not recommended: ${n - 1} nodes tolerate as many failures.` : '';
    return `${quorum}.${n === 5 ? ' Recommended.' : advice}`;
  }
  if (n === 5) {
    return `${quorum}. Recommended in the guide.`;
  }
  if (n % 2 === 0) {
    return `${quorum}, as with ${n - 1}. Not recommended: costs more, tolerates no more failures.`;
  }
  return n < 5
    ? `${quorum}. Not recommended: the platform is unreliable after one failure.`
    : `${quorum}. Writes are slower. For more capacity, choose larger nodes instead.`;
}
