/** The files that a process has written to its own disk go with that process. */
import { describeErased } from '../../core/model/cluster/diskLoss';
import { joinNames } from '../../core/model/format';
import { serviceTargets } from '../apps/containers/services';
import { scanFiles } from '../checks/scanFiles';
import { dismissWarning, roomForDismissals } from '../checks/warnings';
import type { Finding, Proposal } from '../apps/proposal';
import type { Rule } from '../apps/agent';

const MAX_FACTS = 1_000;

/** The process types of which the change stops or replaces a process. */
function findEndedTypes({ old, app }: Proposal): string[] {
  const wanted = serviceTargets(app);
  return serviceTargets(old).flatMap(({ type, count, generation }) =>
    wanted.some((each) => each.type === type && each.generation === generation && each.count >= count) ? [] : type,
  );
}

export const erasesFiles: Rule = async (agent, proposal): Promise<Finding[]> => {
  const types = findEndedTypes(proposal);
  if (types.length === 0) return [];
  const { name: app } = proposal.old;
  const { data, failed, gaps } = await scanFiles(agent, proposal.old, types);
  const warnings = gaps.map((text) => ({ text }));
  if (data.length + failed.length === 0) return warnings;
  const failure = `The files of ${app} could not be checked on ${joinNames(failed, Infinity)}, so the change might erase data there. Try again in a minute.`;
  const text = [...(data.length > 0 ? [describeErased(app, data)] : []), ...(failed.length > 0 ? [failure] : [])];
  const facts = [...data.slice(0, MAX_FACTS).map(({ subject }) => subject), ...failed].map((name) => ({ name }));
  const dismiss = async (): Promise<void> => {
    for (const { kind, subject } of data) await dismissWarning({ app, kind, subject, isDismissed: true });
  };
  const mayDismiss = failed.length === 0 && data.length <= roomForDismissals(proposal.old);
  return [{ text: text.join(' '), facts, ...(mayDismiss && { dismiss }) }, ...warnings];
};
