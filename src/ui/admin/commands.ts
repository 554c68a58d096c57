import type { Command } from '../calls/command';
import { addUser } from './addUser';
import { changeRegistration } from './changeRegistration';
import { copyPassword } from './copyPassword';
import { logIn } from './logIn';
import { openPorts } from './openPorts';

export const adminCommands: Readonly<Record<string, Command>> = {
  'deis.admin.logIn': logIn,
  'deis.admin.copyPassword': copyPassword,
  'deis.admin.addUser': addUser,
  'deis.admin.changeRegistration': changeRegistration,
  'deis.admin.openPorts': openPorts,
};
