import type { NamedValue } from '../../core/hiding/hideValues';
import { readEnvironments } from '../apps/environments';

/** Every value that the app's output may hold: those of its stored releases, and of the processes that Swarm still lists. */
export async function readKnownValues(app: string): Promise<NamedValue[]> {
  const { releases, others } = await readEnvironments(app);
  return [...releases.flatMap(({ values }) => Object.entries(values)), ...others];
}
