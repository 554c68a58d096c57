import { hasAbility } from '../../../model/cluster/abilities';
import { describeMisnamed } from '../../file/slips';
import type { DeployRequest } from '../shared/deployment';
import type { Flow } from '../shared/flow';

/** A user is asked about each sentence only once for a folder, because they may mean what it names. */
export async function confirmSlips(
  { questions, workspace }: Flow,
  folder: string,
  slips: readonly string[],
): Promise<void> {
  if (slips.length === 0) return;
  const key = `acceptedSlips:${folder}`;
  const stored = questions.hasUser ? workspace?.get(key) : undefined;
  const accepted: unknown[] = Array.isArray(stored) ? stored : [];
  const open = slips.filter((slip) => !accepted.includes(slip));
  if (open.length === 0) return;
  await questions.confirmSlips(open);
  if (questions.hasUser) await workspace?.update(key, [...accepted, ...open].slice(-100));
}

export async function confirmMisnamed(flow: Flow, { cluster, source }: DeployRequest): Promise<void> {
  if (source.kind !== 'docker' || (cluster !== undefined && !hasAbility(cluster, 'databases'))) return;
  const names = await flow.parts.deps.deployTools.folders.list(source.folder, '.');
  await confirmSlips(flow, source.folder, describeMisnamed(names));
}
