/** Connects the tools to VS Code, which shows each confirmation. */
import * as vscode from 'vscode';
import { invalidInput, isCancelled, messageOf } from '../../core/model/errors';
import { providerTitle } from '../../core/model/machines/providers';
import { readArguments } from '../arguments';
import type { Services } from '../calls/services';
import { cancelledBy } from '../progress';
import { rollBack, run, scale, setVariables } from './changeTools';
import { deploy, plan } from './deployTools';
import { logs } from './logTool';
import { status } from './readTools';
import type { Action, Confirmation, Tool } from './toolCall';

/** The implementation of every tool in package.json. */
const TOOLS: Readonly<Record<string, Tool>> = {
  deis_status: status,
  deis_plan: plan,
  deis_deploy: deploy,
  deis_logs: logs,
  deis_setValues: setVariables,
  deis_scale: scale,
  deis_rollBack: rollBack,
  deis_run: run,
};

/** A confirmation is never shortened, and a longer one would not be read. */
const MAX_CONFIRMATION = 10_000;
const MAX_ERROR = 10_000;
const MAX_REMEMBERED = 100;

/** The last confirmation that was shown for each input. */
const shown = new Map<string, string>();

/** Line breaks and invisible characters could hide a part of the line, or change its order. */
const visible = (line: string): string =>
  line.replaceAll(/[\p{C}\p{Zl}\p{Zp}]/gu, (char) =>
    char === '\n' ? '⏎' : `\\u{${char.codePointAt(0)?.toString(16) ?? ''}}`,
  );

function describe({ app: { cluster, app }, verb, effect, lines = [], warnings = [] }: Confirmation) {
  const code = [...warnings.map(({ app: about, text }) => `${about}: ${text}`), ...lines].map(visible).join('\n');
  if (code.length > MAX_CONFIRMATION)
    throw invalidInput(
      `The user would have to confirm ${code.length} characters, but the limit is ${MAX_CONFIRMATION}. Make smaller changes.`,
    );
  // Only a fence that is at least as long can end the block.
  const fence = '`'.repeat(Math.max(2, ...(code.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  const where = `App \`${app}\` on the cluster \`${cluster.id}\` (${providerTitle(cluster)}).`;
  const warning = warnings.length === 0 ? '' : '**Data may be erased.** ';
  return {
    title: `${verb} ${app} on ${cluster.name}?`,
    markdown: [where, warning + effect, ...(code === '' ? [] : [`${fence}text\n${code}\n${fence}`])].join('\n\n'),
  };
}

export function createTool(
  services: Services,
  name: string,
  command = async (id: string, args: object): Promise<unknown> => await vscode.commands.executeCommand(id, args),
): Required<vscode.LanguageModelTool<object>> {
  async function withAction<T>(
    { input, mayAsk }: { readonly input: object; readonly mayAsk: boolean },
    token: vscode.CancellationToken,
    use: (action: Action, key: string) => Promise<T>,
  ) {
    const tool = TOOLS[name];
    if (tool === undefined) throw new Error(`The tool ${name} has no implementation.`);
    const controller = new AbortController();
    const { signal } = controller;
    const subscription = token.onCancellationRequested(() => controller.abort());
    try {
      const call = {
        services,
        core: await services.operator.get(),
        args: readArguments(input),
        signal,
        mayAsk,
        command,
      };
      return await cancelledBy(signal, async () => await use(await tool(call), JSON.stringify([name, input])));
    } catch (error) {
      // The error's cause and its other fields may hold output, so they are left behind.
      // eslint-disable-next-line local/no-reading-messages -- It may quote an input of any length.
      throw isCancelled(error) ? new vscode.CancellationError() : new Error(messageOf(error).substring(0, MAX_ERROR));
    } finally {
      subscription.dispose();
    }
  }

  return {
    prepareInvocation: ({ input }, token) =>
      withAction({ input, mayAsk: true }, token, ({ confirmation }, key) => {
        if (confirmation === undefined) return Promise.resolve({});
        const { title, markdown } = describe(confirmation);
        if (shown.size >= MAX_REMEMBERED) shown.clear();
        shown.set(key, markdown);
        return Promise.resolve({ confirmationMessages: { title, message: new vscode.MarkdownString(markdown) } });
      }),

    invoke: ({ input, toolInvocationToken }, token) =>
      withAction({ input, mayAsk: (toolInvocationToken as unknown) !== undefined }, token, async (action, key) => {
        // A confirmation may stay open for hours, while clusters, apps and files change.
        if (action.confirmation !== undefined && describe(action.confirmation).markdown !== shown.get(key))
          throw invalidInput(
            'Nothing was changed, because this is no longer what the user has confirmed. Call the tool again.',
          );
        return new vscode.LanguageModelToolResult([new vscode.LanguageModelTextPart(await action.run())]);
      }),
  };
}
