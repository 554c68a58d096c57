import { parsePassword, parseUsername } from '../../core/model/cluster/credentials';
import type { Login } from '../../core/ports/admin';
import type { Command } from '../calls/services';
import { tell } from '../dialogs';
import { withProgress } from '../progress';
import { resolveTarget } from '../target';
import { askFor, runSteps } from '../wizard';
import { withRunningPlatform } from './withPlatform';

/** Stores the login of an existing administrator, after the controller has accepted it. */
export const logIn: Command = async ({ operator }, call) => {
  const given =
    call.by === 'apiCaller'
      ? {
          username: call.args.allow('cluster', 'username', 'password').string('username'),
          password: call.args.secret('password'),
        }
      : undefined;
  const question = 'Which platform do you want to log in to?';
  const found = await resolveTarget(operator, call, withRunningPlatform(question));
  if (found === undefined) return;
  const { id, name } = found.cluster;
  const { admin } = await operator.get();
  const login = given ?? (await askForLogin(name, admin.seen(id)?.admin ?? 'admin'));
  if (login === undefined) return;
  await withProgress(`Logging in to ${name}`, (context) => admin.logIn(id, login, context));
  tell(call, `Logged in to ${name} as "${login.username}".`);
};

async function askForLogin(cluster: string, username: string): Promise<Login | undefined> {
  const info = { title: `Log In to ${cluster}`, totalSteps: 2 };
  return await runSteps<Login>({ username, password: '' }, [
    askFor('username', () => ({
      ...info,
      step: 1,
      prompt: 'The username of an administrator of the platform.',
      placeholder: 'admin',
      read: parseUsername,
    })),
    askFor('password', (state) => ({
      ...info,
      step: 2,
      isPassword: true,
      prompt: `The password of "${state.username}".`,
      placeholder: 'Password',
      read: parsePassword,
    })),
  ]);
}
