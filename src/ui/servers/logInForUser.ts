import * as vscode from 'vscode';
import { isCancelled } from '../../core/model/errors';
import type { ServerLogin } from '../../core/model/machines/serverLogin';
import type { NamedServer } from '../../core/model/machines/serverNames';
import type { Operator } from '../../core/operator';
import type { LoginAnswers, UnknownHostKey } from '../../core/ports/servers';
import type { Purpose } from '../../core/servers/serverOperations';
import { chooseKeyFile, confirm, showInputBox, showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { count } from '../words';

const AGAIN = 'Try Again';
const CHANGE = 'Change Servers';
const KEY = 'Choose Key File…';

export interface LoginQuestion {
  readonly operator: Operator;
  readonly purpose: Purpose;
  /** Fingerprints that the user has confirmed. Further ones are added, so that none is asked twice. */
  readonly confirmed: string[];
}

export interface Tried {
  /** With the key file that the user has chosen since. */
  readonly servers: readonly NamedServer[];
  /** Absent: a login failed or was cancelled, and the user knows. */
  readonly logins?: readonly ServerLogin[];
}

/** Logs in to each server, asks for what is missing, and shows all problems at once. */
export async function logInForUser(question: LoginQuestion, servers: readonly NamedServer[]): Promise<Tried> {
  const { operator, purpose, confirmed } = question;
  const result = await withProgress('Logging in', (context) =>
    operator.servers.logIn(servers, purpose, asking(confirmed), context),
  ).catch((error: unknown) => {
    if (!isCancelled(error)) throw error;
  });
  if (result === undefined) return { servers };
  const { logins, problems } = result;
  if (problems.length === 0) return { servers, logins };
  const rejected = problems.filter(({ code }) => code === 'sshAuthFailed').map(({ server }) => server);
  const chosen = await showWarning(
    `Can't use ${servers.length === 1 ? 'the server' : 'the servers'}: ${count(problems.length, 'problem')}`,
    { modal: true, detail: problems.map(({ message }) => `•  ${message}`).join('\n\n') },
    AGAIN,
    CHANGE,
    ...(rejected.length > 0 ? [KEY] : []),
  );
  if (chosen === AGAIN) return await logInForUser(question, servers);
  const keyFile = chosen === KEY ? await chooseKeyFile('Private SSH key for the servers', 'Use Key') : undefined;
  if (keyFile === undefined) return { servers };
  return await logInForUser(
    question,
    servers.map((server) => (rejected.includes(server) ? { ...server, keyFile } : server)),
  );
}

const asking = (confirmed: string[]): LoginAnswers => ({
  fingerprints: confirmed,
  async confirmHostKey(key) {
    const title = `Trust ${key.isJumpHost ? 'the jump host ' : ''}${key.place}?`;
    if (!(await confirm(title, describeKey(key), 'Trust'))) throw new vscode.CancellationError();
    confirmed.push(key.fingerprint);
  },
  async askPassphrase(keyFile, attempt) {
    const passphrase = await showInputBox({
      title: `Passphrase of ${keyFile}`,
      prompt:
        attempt === 1 ? "It is kept in VS Code's secret storage until the cluster is removed." : 'Wrong passphrase.',
      password: true,
      ignoreFocusOut: true,
    });
    if (passphrase === undefined) throw new vscode.CancellationError();
    return passphrase;
  },
});

function describeKey({ type, fingerprint, hasAuthority }: UnknownHostKey): string {
  const kind = /ed25519|ecdsa|rsa/.exec(type)?.[0] ?? type;
  const authority = hasAuthority ? ', and host certificates (@cert-authority) are not supported' : '';
  return [
    `Its host key is not in known_hosts${authority}. The fingerprint is:`,
    fingerprint,
    `Trust it only if this command shows the same fingerprint in the server's console:\nssh-keygen -lf /etc/ssh/ssh_host_${kind}_key.pub`,
  ].join('\n\n');
}
