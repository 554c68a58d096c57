/** The files that a process has written to its own disk go with that process. */
import { isAboutData, withoutDismissed } from '../../core/model/apps/checks';
import { describeErased } from '../../core/model/cluster/diskLoss';
import { serviceTargets } from '../apps/containers/services';
import { checkApp } from '../checks/checkApps';
import { dismissWarning } from '../checks/warnings';
import type { Finding, Proposal, Rule } from './rule';

/** The process types of which the change stops or replaces a process. */
function findEndedTypes({ old, app }: Proposal): string[] {
  const wanted = serviceTargets(app);
  return serviceTargets(old).flatMap(({ type, count, generation }) =>
    wanted.some((each) => each.type === type && each.generation === generation && each.count >= count) ? [] : type,
  );
}

export const erasesFiles: Rule = async (agent, proposal): Promise<Finding[]> => {
  if (findEndedTypes(proposal).length === 0) return [];
  const { name: app } = proposal.old;
  const found = withoutDismissed(await checkApp(agent, { app, moment: 'beforeDeploy' }));
  const gaps = found.filter(({ kind }) => kind === 'unchecked').map(({ text }) => ({ text }));
  const data = found.filter(isAboutData);
  if (data.length === 0) return gaps;
  const dismiss = async (): Promise<void> => {
    for (const { kind, subject } of data) await dismissWarning({ app, kind, subject, isDismissed: true });
  };
  return [{ text: describeErased(app, data), facts: data.map(({ subject }) => ({ name: subject })), dismiss }, ...gaps];
};
