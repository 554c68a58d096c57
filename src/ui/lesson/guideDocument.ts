import { readFile } from 'node:fs/promises';
import path from 'node:path';
import * as vscode from 'vscode';

interface Step {
  readonly title: string;
  readonly description: string;
  readonly media: { readonly markdown?: string };
}

interface Manifest {
  readonly contributes: {
    readonly commands: readonly { readonly command: string; readonly title: string }[];
    readonly walkthroughs: readonly [{ title: string; description: string; steps: readonly Step[] }];
  };
}

/** The walkthrough of package.json as one Markdown document. A preview has no buttons, so it names the commands. */
async function writeGuide({ packageJSON, extensionPath }: vscode.Extension<unknown>): Promise<string> {
  const { commands, walkthroughs } = (packageJSON as Manifest).contributes;
  const [guide] = walkthroughs;
  const nameCommand = (_: string, label: string, id: string): string =>
    `Press F1 and run **${commands.find(({ command }) => command === id)?.title ?? label}**`;

  const paragraphs = [`# ${guide.title}`, guide.description];
  for (const [index, { title, description, media }] of guide.steps.entries()) {
    paragraphs.push(`## ${index + 1}. ${title}`);
    paragraphs.push(...description.replaceAll(/\[(.+)\]\(command:(.+)\)/g, nameCommand).split('\n'));
    if (media.markdown === undefined) continue;
    const page = await readFile(path.join(extensionPath, media.markdown), 'utf8');
    paragraphs.push(page.replace(/^# .*/, '').trim());
  }
  return `${paragraphs.join('\n\n')}\n`;
}

/** The guide gets a file and a tab of its own, because the plan of its second step would replace an ordinary preview. */
export async function showGuideDocument({ extension, globalStorageUri }: vscode.ExtensionContext): Promise<void> {
  const file = vscode.Uri.file(path.join(globalStorageUri.fsPath, 'The guide.md'));
  await vscode.workspace.fs.writeFile(file, Buffer.from(await writeGuide(extension)));
  await vscode.commands.executeCommand('vscode.openWith', file, 'vscode.markdown.preview.editor', { preview: false });
}
