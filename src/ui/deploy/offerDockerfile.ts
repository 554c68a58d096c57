import { readdir } from 'node:fs/promises';
import path from 'node:path';
import * as vscode from 'vscode';
import { invalidInput } from '../../core/model/errors';
import { writeDraft, type NewFiles } from '../../core/deploy/drafts/writeDraft';
import type { Services } from '../calls/services';
import { ASK_AGENT, askAgent, type Stuck } from '../calls/stuck';
import { choose } from '../dialogs';
import { list } from '../words';
import { pushItem, type FolderWay } from './ways';

type Item = vscode.QuickPickItem & {
  readonly way?: FolderWay;
  readonly shows?: NewFiles;
  readonly writes?: 'andDeploy' | 'only';
};

/** As in the `when` of the Explorer's menu. */
const DOCKERFILE_NAME = /^(?:docker|container)file(?:$|[.-])|\.dockerfile$/i;
const CANCEL: Item = { label: '$(close) Cancel', description: 'nothing is written' };
const FOR_AGENT: vscode.QuickPickItem = {
  label: `$(sparkle) ${ASK_AGENT}`,
  description: 'prepares a prompt, and deploys nothing',
};
const MAX_NAMED = 10;
const ENV_NOTE =
  'To give the app the variables of an `.env` file, right-click the file and choose **Set App Configuration…**.';

/**
 * For a folder without a Dockerfile: shows one, and writes it if the user agrees. Undefined: there is nothing to deploy yet.
 * With `stuck`, it offers a coding agent if none can be written.
 * @throws ClusterError invalidInput
 */
export async function offerDockerfile(
  services: Services,
  folder: string,
  canPush: boolean,
  stuck?: Stuck,
): Promise<FolderWay | undefined> {
  const name = path.basename(folder);
  const { deploys } = await services.operator.get();
  const drafts = await deploys.draftDockerfiles(folder);
  const named: Item[] = (await readdir(folder))
    .filter((file) => DOCKERFILE_NAME.test(file) && !file.endsWith('.dockerignore') && file !== 'Dockerfile')
    .map((dockerfile) => ({ label: `$(file) Use ${dockerfile}`, way: { kind: 'docker', folder, dockerfile } }));
  const push = canPush ? [pushItem(name, folder)] : [];
  const title = `${name} has no Dockerfile`;
  let [draft] = drafts;
  if (draft === undefined) {
    const reason = await deploys.explainNoDraft(folder);
    if (named.length + push.length > 0) {
      const items: Item[] = [...named, ...push, ...(stuck ? [FOR_AGENT] : [])];
      const chosen = await choose(items, { title, placeHolder: reason ?? '' });
      if (chosen === FOR_AGENT && stuck) await askAgent(stuck);
      return chosen?.way;
    }
    if (reason !== undefined) throw invalidInput(`${title}, and none can be written for it. ${reason}`);
    throw invalidInput(
      `${title}, and no app was found in it. Add a Dockerfile, or a package.json with a start script, a Python app, a Go program with go.mod, or an index.html.`,
    );
  }
  for (;;) {
    const shown: NewFiles = draft;
    const others = drafts.filter((other) => other !== shown);
    const items = [...named, ...writeItems(shown), ...others.map(switchItem), ...push, CANCEL];
    const chosen: Item | undefined = await services.documents.showWhile(
      'New Dockerfile',
      describeDockerfile(shown),
      () => choose(items, { title: `${title}. Write one for ${shown.kind}?`, placeHolder: 'See it below' }),
    );
    if (chosen?.writes !== undefined) {
      await writeDraft(folder, shown);
      await showDockerfile(folder, shown.file);
      if (chosen.writes === 'andDeploy') return { kind: 'docker', folder };
    }
    if (chosen?.shows === undefined) return chosen?.way;
    draft = chosen.shows;
  }
}

function writeItems({ dockerignore, letIn }: NewFiles): Item[] {
  const description = dockerignore === undefined ? 'Dockerfile' : 'Dockerfile and .dockerignore';
  const warning = letIn.length === 0 ? {} : { detail: `$(warning) ${describeLetIn(letIn)}` };
  return [
    { label: '$(cloud-upload) Write and Deploy', description, ...warning, writes: 'andDeploy' },
    { label: '$(edit) Write and Edit', description: 'deploy later with the button above the editor', writes: 'only' },
  ];
}

const switchItem = (shows: NewFiles): Item => ({ label: `$(arrow-swap) Show the one for ${shows.kind}`, shows });

/** Each name is enclosed in `mark`. */
function describeLetIn(names: readonly string[], mark = ''): string {
  const named = names.slice(0, MAX_NAMED).map((name) => `${mark}${name.replaceAll(/[^\w./-]/g, '?')}${mark}`);
  return `Your .dockerignore lets ${list(names.length > MAX_NAMED ? [...named, 'more'] : named)} into the image.`;
}

export function describeDockerfile({ kind, dockerfile, dockerignore, ignoreFile, letIn, notes }: NewFiles): string {
  const fenced = (language: string, text: string): string => `\`\`\`${language}\n${text}\`\`\``;
  const advice =
    'Before you deploy, add patterns for the files that the app does not need, such as `**/.env*` and `**/node_modules`.';
  return [
    `# Dockerfile for ${kind}`,
    ...(letIn.length === 0 ? [] : [`**Warning:** ${describeLetIn(letIn, '`')} ${advice}`]),
    ...notes,
    fenced('dockerfile', dockerfile),
    ...(dockerignore === undefined ? [] : [`## ${ignoreFile}`, ENV_NOTE, fenced('ignore', dockerignore)]),
  ].join('\n\n');
}

export async function showDockerfile(folder: string, file: string): Promise<void> {
  const { tabGroups } = vscode.window;
  await tabGroups.close(
    tabGroups.all.flatMap(({ tabs }) => tabs.filter(({ label }) => label.endsWith('New Dockerfile.md'))),
  );
  await vscode.window.showTextDocument(vscode.Uri.file(path.join(folder, file)), { preview: false });
}
