import * as vscode from 'vscode';
import type { Account } from '../../core/model/machines/cloud';
import { ClusterError, invalidInput } from '../../core/model/errors';
import { tokenRulesOf, machineWord, vendorWord, type AtProvider } from '../../core/model/machines/providers';
import { tokenSecret } from '../../core/model/cluster/secretKeys';
import type { Operator } from '../../core/operator';
import { parseToken } from '../../core/parse/token';
import type { Log } from '../../core/ports/host';
import { ownerName } from '../../core/provision/owner';
import { breakLinks } from '../breakLinks';
import type { Command } from '../calls/services';
import { showInfo } from '../dialogs';
import { chooseVendor } from './chooseVendor';

/** An input box for a vendor's token, with a button that opens the page where one is created. */
export function createTokenBox(vendor: AtProvider, title: string, prompt: string): vscode.InputBox {
  const { page, placeholder } = tokenRulesOf(vendor);
  const box = vscode.window.createInputBox();
  box.title = title;
  box.prompt = breakLinks(`The button above opens ${vendorWord(vendor)}'s page. ${prompt}`);
  box.placeholder = placeholder;
  box.password = true;
  box.ignoreFocusOut = true;
  box.buttons = [
    { iconPath: new vscode.ThemeIcon('link-external'), tooltip: `Create a Token at ${vendorWord(vendor)}` },
  ];
  box.onDidTriggerButton(() => vscode.env.openExternal(vscode.Uri.parse(page)));
  box.onDidChangeValue(() => (box.validationMessage = undefined));
  return box;
}

/** Checks the token with the vendor before storing it. The input box shows why a token is rejected. */
export const setToken: Command = async ({ operator, secrets, log }, call) => {
  const core = await operator.get();
  const vendor = await chooseVendor(call, 'token');
  if (vendor === undefined) return;
  const key = tokenSecret(vendor.provider);
  if (call.by === 'apiCaller') {
    const parsed = parseToken(call.args.secret('token'));
    if ('problem' in parsed) throw invalidInput(parsed.problem);
    const { token } = parsed;
    await check(core, vendor, token, log);
    await secrets.store(key, token);
    return;
  }
  const answer = await askForToken(core, vendor);
  if (answer === undefined) {
    return;
  }
  await secrets.store(key, answer.token);
  log.info(`${vendorWord(vendor)} token stored`);
  void showInfo(`Token stored. ${describe(answer, vendor)}`);
};

/** @throws ClusterError if the vendor rejects the token. If the vendor is unreachable, the token is stored unchecked. */
async function check(core: Operator, vendor: AtProvider, token: string, log: Log): Promise<void> {
  try {
    await core.account.checkToken(vendor.provider, token);
  } catch (error) {
    if (!ClusterError.is(error, 'cloudUnavailable', 'timedOut')) {
      throw error;
    }
    log.warn(`Token stored unchecked: ${error.message}`);
  }
}

interface Answer {
  readonly token: string;
  /** Absent: the vendor was unreachable, and the user stored the token unchecked. */
  readonly account?: Account;
}

function describe({ account }: Answer, vendor: AtProvider): string {
  if (account === undefined) {
    return `It was not checked, because ${vendorWord(vendor)} is unreachable.`;
  }
  const { machineLimit } = account;
  const limit = machineLimit === undefined ? '' : ` (limit: ${machineLimit} ${machineWord(vendor)}s)`;
  return `It belongs to ${ownerName(account)}${limit}.`;
}

async function askForToken(core: Operator, vendor: AtProvider): Promise<Answer | undefined> {
  const controller = new AbortController();
  const box = createTokenBox(
    vendor,
    `Set ${vendorWord(vendor)} Token`,
    `Create a token there, in the team that will own the ${machineWord(vendor)}s. ` +
      `Choose ${tokenRulesOf(vendor).scopes}. The token is stored only in VS Code's secret storage.`,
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
        const { account, problem, isUnreachable } = await checkToken(core, vendor, token, box, controller.signal);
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
  vendor: AtProvider,
  token: string,
  box: vscode.InputBox,
  signal: AbortSignal,
): Promise<CheckResult> {
  box.busy = true;
  box.enabled = false;
  try {
    return { account: await core.account.checkToken(vendor.provider, token, signal), isUnreachable: false };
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
