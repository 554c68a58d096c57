import path from 'node:path';
import * as vscode from 'vscode';
import { suggestAppName, type AppRules } from '../../core/model/appRules';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { Operator } from '../../core/operator';
import type { DeploySource, RegistryLogin } from '../../core/ports/deployer';
import type { Services } from '../calls/services';
import { choose } from '../dialogs';
import { withProgress } from '../progress';
import { count, list } from '../words';
import { askForAppName } from './askForAppName';
import { requireTrust, samplePath } from './deployArguments';
import { settlePort } from './deployPort';

export interface DeployAnswer {
  readonly app: string;
  readonly source: DeploySource;
}

type Way =
  { readonly kind: 'docker' | 'git'; readonly folder: string; readonly name: string } | { readonly kind: 'image' };
type WayItem = vscode.QuickPickItem & { readonly way: Way };

const MAX_NAMED = 5;

/** Asks what to deploy, and as which app. `app` is known if the command was called on its row. Undefined: cancelled. */
export async function askForDeploy(
  services: Services,
  cluster: ClusterSnapshot,
  app: string | undefined,
): Promise<DeployAnswer | undefined> {
  const core = await services.operator.get();
  const rules = core.apps.rulesOf(cluster.id);
  const [apps, canPush] = await withProgress(`Reading the apps of ${cluster.name}`, ({ signal }) =>
    Promise.all([core.apps.list(cluster.id, signal), core.deploys.canPush(cluster.id, signal)]),
  );
  const items = await listWays(services, core, canPush === true);
  const way = (
    await choose(items, {
      title: app === undefined ? 'What do you want to deploy?' : `What do you want to deploy as ${app}?`,
      placeHolder: describeMissing(items, canPush) ?? `To ${cluster.name}`,
      matchOnDescription: true,
    })
  )?.way;
  if (way === undefined) return undefined;
  const source = await askForSource(services, core, rules, way);
  if (source === undefined) return undefined;
  const names = apps.map(({ id }) => id);
  const name = app ?? (await askForApp(rules, names, way.kind === 'image' ? nameOfImage(source) : way.name));
  return name === undefined ? undefined : { app: name, source };
}

/** The best way is first. Without an open folder that is the sample app. */
async function listWays(services: Services, core: Operator, canPush: boolean): Promise<WayItem[]> {
  const folders = (vscode.workspace.workspaceFolders ?? []).filter(({ uri }) => uri.scheme === 'file');
  const items: WayItem[] = [];
  for (const { name, uri } of folders) {
    const folder = uri.fsPath;
    const build: WayItem = {
      label: `$(folder) ${name}`,
      description: 'with its Dockerfile',
      detail: 'Uploads the folder and builds it on a node',
      way: { kind: 'docker', folder, name },
    };
    const push: WayItem = {
      label: `$(git-commit) ${name}`,
      description: 'with git push',
      detail: 'deis-builder chooses a buildpack, or uses the Dockerfile',
      way: { kind: 'git', folder, name },
    };
    if (await core.deploys.hasDockerfile(folder)) items.push(build);
    if (canPush) items.push(push);
  }
  const image: WayItem = {
    label: '$(package) An image…',
    description: 'by name',
    detail: 'From Docker Hub or another registry',
    way: { kind: 'image' },
  };
  const sample: WayItem = {
    label: '$(beaker) The sample app',
    description: 'a small web page',
    detail: 'Shows which process answers',
    way: { kind: 'docker', folder: samplePath(services), name: 'sample' },
  };
  return folders.length === 0 ? [sample, image] : [...items, image, sample];
}

/** Why the open folder is not offered. */
function describeMissing(items: readonly WayItem[], canPush: boolean | undefined): string | undefined {
  const folder = vscode.workspace.workspaceFolders?.[0]?.name;
  const isOffered = items.some(({ way }) => way.kind !== 'image' && way.name === folder);
  if (folder === undefined || isOffered || canPush === true) return undefined;
  const noPush = canPush === false ? ', and deis-builder is not running' : '';
  return `${folder} has no Dockerfile${noPush}. Add a Dockerfile to deploy the folder.`;
}

async function askForSource(
  services: Services,
  core: Operator,
  rules: AppRules,
  way: Way,
): Promise<DeploySource | undefined> {
  switch (way.kind) {
    case 'docker': {
      const port = way.folder === samplePath(services) ? {} : await settlePort(services, rules, way.folder);
      return port === undefined ? undefined : { kind: 'docker', folder: way.folder, ...port };
    }
    case 'git':
      return await askForChanges(core, way.folder);
    case 'image': {
      const image = await vscode.window.showInputBox({
        title: 'Deploy an Image',
        prompt: `The name as in docker pull. The image must ${rules.readsPortVariable === true ? 'name its port by EXPOSE or PORT' : 'expose one port'}.`,
        placeHolder: 'nginx:1.17',
        ignoreFocusOut: true,
        validateInput: (value) => (value === '' ? undefined : rules.imageProblem(value)),
      });
      return image === undefined || image.trim() === '' ? undefined : { kind: 'image', image };
    }
  }
}

/** git pushes commits, and the user may expect the files. */
async function askForChanges(core: Operator, folder: string): Promise<DeploySource | undefined> {
  requireTrust();
  const { hasCommits, changes } = await withProgress('Reading the repository', ({ signal }) =>
    core.deploys.readGit(folder, signal),
  );
  if (!hasCommits || changes.length === 0) return { kind: 'git', folder, withChanges: !hasCommits };
  const named = changes.slice(0, MAX_NAMED);
  const rest = changes.length - named.length;
  const names = list([...named, ...(rest > 0 ? [count(rest, 'other')] : [])]);
  const items = [
    { label: 'Deploy the files as they are', detail: 'Your repository stays as it is', withChanges: true },
    { label: 'Deploy the last commit', detail: 'Without these changes', withChanges: false },
  ];
  const chosen = await choose(items, {
    title: `${count(changes.length, 'file')} not committed`,
    placeHolder: `Changed: ${names}`,
  });
  return chosen === undefined ? undefined : { kind: 'git', folder, withChanges: chosen.withChanges };
}

async function askForApp(rules: AppRules, apps: readonly string[], folderName: string): Promise<string | undefined> {
  const suggested = suggestAppName(rules, folderName) ?? 'app';
  const isNew = 'new';
  if (apps.length > 0) {
    const items = [
      // The app of an earlier deploy is first.
      ...[...apps]
        .sort((a, b) => Number(b === suggested) - Number(a === suggested) || (a < b ? -1 : 1))
        .map((name) => ({ label: name, description: 'new release' })),
      { label: '$(add) New app…', kindOf: isNew },
    ];
    if (!apps.includes(suggested)) items.unshift(...items.splice(-1));
    const chosen = await choose(items, { title: 'As which app?', placeHolder: 'App' });
    if (chosen === undefined) return undefined;
    if (!('kindOf' in chosen)) return chosen.label;
  }
  return await askForAppName({ rules, title: 'New App', value: freeName(suggested, apps), taken: apps });
}

function freeName(name: string, apps: readonly string[]): string {
  for (let number = 2, free = name; ; number++) {
    if (!apps.includes(free)) return free;
    free = `${name}-${number}`;
  }
}

/** `team/web:2` suggests `web`. */
const nameOfImage = (source: DeploySource): string =>
  source.kind === 'image' ? path.posix.basename(source.image.trim()).replace(/[:@].*$/, '') : '';

/** Undefined: the user cancelled. */
export async function askForLogin(registry: string, image: string): Promise<RegistryLogin | undefined> {
  const box = { title: `Log In to ${registry}`, ignoreFocusOut: true };
  const username = await vscode.window.showInputBox({
    ...box,
    prompt: `${registry} refused ${image}. If the image is private, enter your user name there.`,
    validateInput: (text) => (text.trim() === '' ? 'Enter a user name.' : undefined),
  });
  if (username === undefined) return undefined;
  const password = await vscode.window.showInputBox({
    ...box,
    prompt: "Password or access token. It stays in VS Code's secret storage until the cluster is destroyed.",
    password: true,
    validateInput: (text) => (text === '' ? 'Enter a password or a token.' : undefined),
  });
  return password === undefined ? undefined : { username: username.trim(), password };
}
