import { hasAbility } from '../../../model/cluster/abilities';
import { describeMisnamed } from '../../file/likelyMistakes';
import type { DeployRequest } from '../shared/deployment';
import type { Flow } from '../shared/flow';

/** A user is asked about each sentence only once for a folder, because they may mean what it names. */
export async function confirmLikelyMistakes(
  { questions, workspace }: Flow,
  folder: string,
  mistakes: readonly string[],
): Promise<void> {
  if (mistakes.length === 0) return;
  const key = `acceptedSlips:${folder}`;
  const stored = questions.hasUser ? workspace?.get(key) : undefined;
  const accepted: unknown[] = Array.isArray(stored) ? stored : [];
  const open = mistakes.filter((mistake) => !accepted.includes(mistake));
  if (open.length === 0) return;
  await questions.confirmLikelyMistakes(open);
  if (questions.hasUser) await workspace?.update(key, [...accepted, ...open].slice(-100));
}

export async function confirmMisnamed(flow: Flow, { cluster, source }: DeployRequest): Promise<void> {
  if (source.kind !== 'docker' || (cluster !== undefined && !hasAbility(cluster, 'databases'))) return;
  const names = await flow.parts.deps.deployTools.folders.list(source.folder, '.');
  await confirmLikelyMistakes(flow, source.folder, describeMisnamed(names));
}
