import * as vscode from 'vscode';
import type { Services } from '../calls/services';

type LoadTool = (name: string) => Promise<Required<vscode.LanguageModelTool<object>>>;

/** Registers every tool in package.json. Their code is loaded when the first one is called. */
export function registerTools(
  services: Services,
  load: LoadTool,
  lm: Partial<typeof vscode.lm> | undefined,
): vscode.Disposable {
  const { contributes } = services.context.extension.packageJSON as {
    contributes: { languageModelTools: readonly { name: string }[] };
  };
  const register = ({ name }: { name: string }): vscode.Disposable | undefined =>
    lm?.registerTool?.<object>(name, {
      prepareInvocation: async (options, token) => await (await load(name)).prepareInvocation(options, token),
      invoke: async (options, token) => await (await load(name)).invoke(options, token),
    });
  try {
    return vscode.Disposable.from(...contributes.languageModelTools.flatMap((tool) => register(tool) ?? []));
  } catch (error) {
    // Editors that are built on VS Code may lack the function, or have one that throws.
    services.log.error('This editor takes no tools for coding agents', error);
    return vscode.Disposable.from();
  }
}
