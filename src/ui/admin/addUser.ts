import * as vscode from 'vscode';
import { parseEmail, parseNewPassword, parseUsername } from '../../core/model/cluster/credentials';
import type { Invitation, UserRequest } from '../../core/ports/admin';
import type { Arguments } from '../arguments';
import type { Command } from '../calls/services';
import { showInfo } from '../dialogs';
import { ask, askFor, pick, runSteps, type Outcome } from '../wizard';
import { withProgress } from '../progress';
import { resolveTarget } from '../target';
import { withRunningPlatform } from './withPlatform';

/** Adds a colleague, who can then deploy apps. An API caller gets what the colleague needs to log in. */
export const addUser: Command = async ({ operator }, call) => {
  const given = call.by === 'apiCaller' ? readRequest(call.args) : undefined;
  const question = 'Which platform do you want to add a user to?';
  const found = await resolveTarget(operator, call, withRunningPlatform(question));
  if (found === undefined) return undefined;
  const { id, name } = found.cluster;
  const { admin } = await operator.get();
  if (given === undefined) await admin.readAccount(id); // Without a login the answers would be lost.
  const request = given ?? (await askForUser(name));
  if (request === undefined) return undefined;
  const invitation = await withProgress(`Adding "${request.username}" to ${name}`, (context) =>
    admin.addUser(id, request, context),
  );
  if (call.by === 'apiCaller') return invitation;
  await offerLogin(name, invitation);
  return undefined;
};

function readRequest(args: Arguments): UserRequest {
  args.allow('cluster', 'username', 'email', 'password');
  return {
    username: args.string('username'),
    email: args.string('email'),
    ...(args.has('password') ? { password: args.secret('password') } : {}),
  };
}

async function askForUser(cluster: string): Promise<UserRequest | undefined> {
  const info = { title: `Add User to ${cluster}`, totalSteps: 3 };
  return await runSteps<UserRequest>({ username: '', email: '' }, [
    askFor('username', () => ({
      ...info,
      step: 1,
      prompt: 'The username of your colleague.',
      placeholder: 'ann',
      read: parseUsername,
    })),
    askFor('email', ({ username }) => ({
      ...info,
      step: 2,
      prompt: `The email address of "${username}". Deis stores it and sends no mail.`,
      placeholder: 'ann@example.com',
      read: parseEmail,
    })),
    async ({ username, email }) => {
      const answer = await askForPassword({ ...info, step: 3 }, username);
      const password = typeof answer === 'object' ? answer.value : undefined;
      return typeof answer === 'object'
        ? { value: { username, email, ...(password === undefined ? {} : { password }) } }
        : answer;
    },
  ]);
}

/** The value is undefined for a generated password. */
async function askForPassword(
  info: { readonly title: string; readonly step: number; readonly totalSteps: number },
  username: string,
): Promise<Outcome<string | undefined>> {
  for (;;) {
    const kind = await pick<'generated' | 'own'>({
      ...info,
      placeholder: `How do you want to set the password of "${username}"?`,
      items: [
        { label: '$(key) Generate a password', description: '20 characters', value: 'generated' },
        { label: '$(edit) Enter a password…', value: 'own' },
      ],
    });
    if (typeof kind !== 'object') return kind;
    if (kind.value === 'generated') return { value: undefined };
    const typed = await ask({
      ...info,
      isPassword: true,
      prompt: `The password of "${username}": at least 8 characters.`,
      placeholder: 'Password',
      read: parseNewPassword,
    });
    if (typed !== 'back') return typed;
  }
}

/** Offers to copy the login of a new user. A notification could close unseen, and nothing else knows the password. */
export async function offerLogin(cluster: string, invitation: Invitation): Promise<void> {
  const copy = 'Copy Login';
  const message = `Added "${invitation.username}" to ${cluster}.`;
  const detail = 'Copy the login now and send it to your colleague. The password is not shown again.';
  if ((await showInfo(message, { modal: true, detail }, copy)) === copy) {
    await vscode.env.clipboard.writeText(describeInvitation(invitation));
  }
}

/** The text for the colleague. The password is not in the command, so that the shell does not store it. */
const describeInvitation = ({ username, password, address, command }: Invitation): string =>
  [
    ...(address === undefined ? [] : [`Deis controller: ${address}`]),
    `Username: ${username}`,
    `Password: ${password}`,
    ...(command === undefined ? [] : [`Log in: ${command}`]),
  ].join('\n');
