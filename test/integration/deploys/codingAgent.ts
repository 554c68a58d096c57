/** A computer whose editor has a chat, a clipboard and the tools for coding agents. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import * as vscode from 'vscode';
import { appCommands } from '../../../src/ui/apps/commands';
import type { Command, Services } from '../../../src/ui/calls/services';
import { stuckFolders } from '../../../src/ui/calls/stuck';
import { showPlan } from '../../../src/ui/deploy/forApiCaller';
import { readCall } from '../../../src/ui/target';
import { askCodingAgent } from '../../../src/ui/tools/askAgent';
import { createTool } from '../../../src/ui/tools/tools';
import { Computer, type Files, type User } from './computer';
import { MemoryCluster } from './memoryCluster';

const COMMANDS: Record<string, Command> = { ...appCommands, 'deis.planDeploy': showPlan };
const TOKEN = { onCancellationRequested: () => ({ dispose: () => undefined }) } as never;

export const openEditor = async (t: TestContext, files: Files, options?: { hasCluster?: boolean }) =>
  openEditorOn(t, new Computer(t, await MemoryCluster.start(t), files), options);

export async function openEditorOn(t: TestContext, computer: Computer, { hasCluster = true } = {}) {
  const { cluster } = computer;
  const services = (await computer.call((given) => Promise.resolve(given), {})) as Services;
  const snapshots = () => (hasCluster ? [computer.core.snapshot()] : []);
  for (const owner of [computer.core, services.operator]) Object.assign(owner, { snapshots });
  // This is a new window, which knows no failure of an earlier test.
  stuckFolders.clear();

  const copied: string[] = [];
  const chatCalls: [string, unknown][] = [];
  t.mock.method(vscode.env.clipboard, 'writeText', async (text: string) => void copied.push(text));
  t.mock.method(vscode.commands, 'executeCommand', async (id: string, argument: unknown) => {
    if (id.startsWith('workbench.action.chat.')) chatCalls.push([id, argument]);
    if (id === 'deis.app.askAgent') await askCodingAgent(services, readCall(argument));
  });

  /** Runs a command for a user, and resolves with the prompt that it has led to. */
  async function promptAfter(command: Command, argument: unknown, user: User = () => undefined) {
    const shown = await computer.run(command, argument, user, /The prompt is copied/);
    return { shown, prompt: copied.at(-1) ?? '' };
  }

  /** Confirms a tool, and calls it. `user` is the one of a chat. A failure is in `text` too. */
  async function useTool(name: string, given: object = {}, user?: User) {
    const tool = createTool(services, name, (id, args) => (COMMANDS[id] ?? assert.fail(id))(services, readCall(args)));
    const input = { app: 'shop', ...given };
    let text = '';
    let confirmation = '';
    const use = async (): Promise<void> => {
      const { message } = (await tool.prepareInvocation({ input }, TOKEN))?.confirmationMessages ?? {};
      confirmation = (message as vscode.MarkdownString | undefined)?.value ?? '';
      text = String((await tool.invoke({ input, toolInvocationToken: (user && {}) as never }, TOKEN))?.content);
    };
    const orFail = () => use().catch((error: unknown) => (text = String(error)));
    const shown = await computer.run(orFail, undefined, user ?? (() => assert.fail('A program was asked.')));
    return { text, confirmation, shown };
  }

  return { cluster, computer, chatCalls, promptAfter, useTool };
}

/** What a model takes for our own words. */
export const withoutData = (text: string): string => text.replaceAll(/<(data-\w{16})>\n[^]*?\n<\/\1>/g, '');

/** The drafted file of this name. */
export const draftIn = (text: string, name: string): string =>
  text.split(`>\n"${name}"\n`)[1]?.split('\n</data-')[0] ?? assert.fail(`There is no draft of ${name} in: ${text}`);
