import type { Journal } from '../../../core/model/journal';
import { record, unverified, type Run, type Step } from '../../../core/ports/step';
import { readAdminAccount } from '../apps/adminAccount';
import { registerAdmin } from './registerAdmin';
import { changeRegistrationMode, readRegistrationMode, waitForRegistrationMode } from './registration';

async function note(run: Run, admin: NonNullable<Journal['admin']>): Promise<void> {
  if (run.journal.data.admin !== admin) await record(run, { admin });
}

const registerStep: Step = {
  id: 'registerAdmin',
  title: 'Register the administrator',

  async observe(run) {
    const { admin } = run.journal.data;
    if (admin === 'settled') return true;
    const account = await readAdminAccount(run);
    if (admin === 'registering') return account?.token !== undefined;
    // The user has logged in, or the owner has decided who may register.
    const isDecided = account !== undefined || (await readRegistrationMode(run)) !== 'enabled';
    if (isDecided) await note(run, 'settled');
    return isDecided;
  },

  async apply(run) {
    await note(run, 'registering');
    if (!(await registerAdmin(run))) await note(run, 'settled');
  },

  verify: unverified, // `apply` ends when the controller has answered.
};

/** Administrators can still add users. `disabled` would refuse these too. */
const closeStep: Step = {
  id: 'closeRegistration',
  title: 'Close registration',

  observe: (run) => Promise.resolve(run.journal.data.admin === 'settled'),

  async apply(run) {
    const mode = await readRegistrationMode(run);
    if (mode === 'enabled') await changeRegistrationMode(run, 'admin_only');
    else await waitForRegistrationMode(run, mode);
  },

  verify: (run) => note(run, 'settled'),
};

/**
 * Run after the platform has started and before its ports are opened: the first user to register becomes its administrator. Both
 * are done once. Later the owner decides.
 */
export const adminSteps: readonly Step[] = [registerStep, closeStep];
