import { REGISTRATION_MODES, type RegistrationMode } from '../../core/model/cluster/credentials';
import type { Command } from '../calls/services';
import { choose, tell } from '../dialogs';
import { withProgress } from '../progress';
import { resolveTarget } from '../target';
import { withRunningPlatform } from './withPlatform';

const LABELS: Record<RegistrationMode, { readonly label: string; readonly detail: string }> = {
  admin_only: { label: 'Administrators add users', detail: 'Recommended. Use Add User to add your colleagues.' },
  enabled: {
    label: 'Anyone can register',
    detail: 'Anyone who reaches the controller can create an account and deploy apps.',
  },
  disabled: { label: 'No new users', detail: "Administrators can't add users either." },
};

/** Chooses who can create accounts on the platform. */
export const changeRegistration: Command = async ({ operator }, call) => {
  const given =
    call.by === 'apiCaller'
      ? call.args.allow('cluster', 'mode').oneOf('mode', REGISTRATION_MODES, 'admin_only')
      : undefined;
  const question = "Which platform's registration do you want to change?";
  const found = await resolveTarget(operator, call, withRunningPlatform(question));
  if (found === undefined) return;
  const { id, name } = found.cluster;
  const { admin } = await operator.get();
  const mode = given ?? (await askForMode(name, admin.seen(id)?.registration));
  if (mode === undefined) return;
  await withProgress(
    `Changing registration on ${name}`,
    (context) => admin.changeRegistration(id, mode, context),
    'changeRegistration',
  );
  tell(call, `${name}: ${LABELS[mode].label.toLowerCase()}.`);
};

async function askForMode(cluster: string, current: string | undefined): Promise<RegistrationMode | undefined> {
  const items = REGISTRATION_MODES.map((mode) => ({
    ...LABELS[mode],
    ...(mode === current ? { description: 'current' } : {}),
    mode,
  }));
  return (await choose(items, { title: `Who can register on ${cluster}?` }))?.mode;
}
