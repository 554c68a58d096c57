import type { DeployQuestions } from '../../core/deploy/flow/shared/caller';
import { cancelled } from '../../core/model/errors';
import { lastDeploys } from '../apps/lastDeploys';
import type { Services } from '../calls/services';
import { showPassword } from '../calls/showPassword';
import { showInfo } from '../dialogs';

const AS_COPY = 'Deploy as Staging Copy';
const AS_PUBLIC = 'Deploy as Public Site';

export const stagingQuestions = (services: Services): NonNullable<DeployQuestions['staging']> => ({
  usualAppOf: ({ id }, folder) =>
    lastDeploys(services).find((last) => last.folder === folder && last.clusterId === id)?.app,
  async offer({ app }, original) {
    const detail = `A staging copy has a password, and its scheduled jobs and workers are paused. You can change both in App Settings. Its web processes run as usual, so they can still send mail.`;
    const question = `This folder already runs as ${original}. Protect ${app} as a staging copy?`;
    const answer = await showInfo(question, { modal: true, detail }, AS_COPY, AS_PUBLIC);
    if (answer === undefined) throw cancelled();
    return answer === AS_COPY;
  },
  showPassword: (app, password, warnings) => void showPassword(app, password, warnings),
});
