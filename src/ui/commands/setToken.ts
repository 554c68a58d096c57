import type * as vscode from 'vscode';
import { ownerName } from '../../core/provision/owner';
import type { Account } from '../../core/model/cloud';
import { ClusterError, invalidInput } from '../../core/model/errors';
import { tokenSecret } from '../../core/model/secretKeys';
import { DEFAULT_VENDOR, tokenRulesOf } from '../../core/model/providers';
import type { Operator } from '../../core/operator';
import { parseToken } from '../../core/parse/token';
import type { Log } from '../../core/ports/host';
import { breakLinks } from '../breakLinks';
import type { Command } from '../calls/services';
import { showInfo } from '../dialogs';
import { createTokenBox } from './tokenBox';

/** Checks the token with DigitalOcean before storing it. The input box shows why a token is rejected. */
export const setToken: Command = async ({ operator, secrets, log }, call) => {
  const core = await operator.get();
  const key = tokenSecret('digitalocean');
  if (call.by === 'program') {
    const parsed = parseToken(call.args.allow('token').string('token'));
    if ('problem' in parsed) throw invalidInput(parsed.problem);
    const { token } = parsed;
    await check(core, token, log);
    await secrets.store(key, token);
    return;
  }
  const answer = await askForToken(core);
  if (answer === undefined) {
    return;
  }
  await secrets.store(key, answer.token);
  log.info('DigitalOcean token stored');
  void showInfo(`Token stored. ${describe(answer)}`);
};

/** @throws ClusterError if DigitalOcean rejects the token. If DigitalOcean is unreachable, the token is stored unchecked. */
async function check(core: Operator, token: string, log: Log): Promise<void> {
  try {
    await core.account.checkToken(token);
  } catch (error) {
    if (!ClusterError.is(error, 'cloudUnavailable', 'timedOut')) {
      throw error;
    }
    log.warn(`Token stored unchecked: ${error.message}`);
  }
}

interface Answer {
  readonly token: string;
  /** Absent: DigitalOcean was unreachable, and the user stored the token unchecked. */
  readonly account?: Account;
}

function describe({ account }: Answer): string {
  if (account === undefined) {
    return 'It was not checked, because DigitalOcean is unreachable.';
  }
  const { machineLimit } = account;
  const limit = machineLimit === undefined ? '' : ` (limit: ${machineLimit} droplets)`;
  return `It belongs to ${ownerName(account)}${limit}.`;
}

async function askForToken(core: Operator): Promise<Answer | undefined> {
  const controller = new AbortController();
  const box = createTokenBox(
    'Set DigitalOcean Token',
    'Create a token there, in the team that will own the droplets. ' +
      `Choose ${tokenRulesOf({ provider: DEFAULT_VENDOR }).scopes}. The token is stored only in VS Code's secret storage.`,
  );
  try {
    return await new Promise<Answer | undefined>((resolve) => {
      let unreachable: string | undefined;
      box.onDidAccept(async () => {
        if (box.busy) return; // Ignore Enter while the token is being checked.
        const parsed = parseToken(box.value);
        if ('problem' in parsed) {
          box.validationMessage = breakLinks(parsed.problem);
          return;
        }
        const { token } = parsed;
        if (token === unreachable) {
          resolve({ token });
          return;
        }
        const { account, problem, isUnreachable } = await checkToken(core, token, box, controller.signal);
        unreachable = isUnreachable ? token : undefined;
        box.validationMessage = breakLinks(problem);
        if (account !== undefined) resolve({ token, account });
      });
      box.onDidHide(() => resolve(undefined));
      box.show();
    });
  } finally {
    controller.abort();
    box.dispose();
  }
}

interface CheckResult {
  readonly account?: Account;
  readonly problem?: string;
  readonly isUnreachable: boolean;
}

async function checkToken(
  core: Operator,
  token: string,
  box: vscode.InputBox,
  signal: AbortSignal,
): Promise<CheckResult> {
  box.busy = true;
  box.enabled = false;
  try {
    return { account: await core.account.checkToken(token, signal), isUnreachable: false };
  } catch (error) {
    const message = ClusterError.is(error) ? error.message : "Can't check the token.";
    const isUnreachable = ClusterError.is(error, 'cloudUnavailable', 'timedOut');
    return {
      problem: isUnreachable ? `${message} Press Enter again to store the token unchecked.` : message,
      isUnreachable,
    };
  } finally {
    box.busy = false;
    box.enabled = true;
  }
}
