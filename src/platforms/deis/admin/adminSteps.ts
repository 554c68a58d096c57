import type { Journal } from '../../../core/model/cluster/journal';
import { record, unverified, type Run, type Step } from '../../../core/ports/step';
import { isPlatformShielded } from '../../../core/provision/firewall';
import { readAdminAccount } from '../apps/adminAccount';
import { registerAdmin } from './registerAdmin';
import { changeRegistrationMode, closeRegistration, isClosed, readRegistrationMode } from './registration';

async function note(run: Run, admin: NonNullable<Journal['admin']>): Promise<void> {
  if (run.journal.data.admin !== admin) await record(run, { admin });
}

/**
 * A user who types the guide's commands may close registration before anyone has registered, which locks everyone out. It is then
 * opened for the administrator, but only while the controller is closed to all others.
 */
const mayReopen = async (run: Run): Promise<boolean> =>
  run.journal.data.spec.stepByStep === true && (await isPlatformShielded(run));

const registerStep: Step = {
  id: 'registerAdmin',
  title: 'Register the administrator',

  async observe(run) {
    const { admin } = run.journal.data;
    if (admin === 'settled') return true;
    const account = await readAdminAccount(run);
    if (admin === 'registering') return account?.token !== undefined;
    // The user has logged in, or the owner has decided who may register.
    const isDecided =
      account !== undefined || ((await readRegistrationMode(run)) !== 'enabled' && !(await mayReopen(run)));
    if (isDecided) await note(run, 'settled');
    return isDecided;
  },

  async apply(run) {
    await note(run, 'registering');
    const mode = await readRegistrationMode(run);
    const reopens = mode !== 'enabled' && (await mayReopen(run));
    if (reopens) await changeRegistrationMode(run, 'enabled');
    const isRegistered = await registerAdmin(run);
    if (reopens) await changeRegistrationMode(run, isClosed(mode) ? mode : 'admin_only');
    if (!isRegistered) await note(run, 'settled');
  },

  verify: unverified, // `apply` ends when the controller has answered.
};

const closeStep: Step = {
  id: 'closeRegistration',
  title: 'Close registration',

  observe: ({ journal: { data } }) => Promise.resolve(data.admin === 'settled' && data.spec.stepByStep !== true),

  apply: closeRegistration,

  verify: (run) => note(run, 'settled'),
};

/**
 * Run after the platform has started and before its ports are opened: the first user to register becomes its administrator. Both
 * are done until the setup has ended. Later the owner decides.
 */
export const adminSteps: readonly Step[] = [registerStep, closeStep];
