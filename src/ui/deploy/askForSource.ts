import path from 'node:path';
import { folderSource } from '../../core/deploy/source/origin';
import type { AppRules } from '../../core/model/apps/appRules';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import type { DeploySource, FolderSource, RegistryLogin } from '../../core/ports/apps';
import { chooseOrNameApp } from '../apps/askForAppName';
import type { Services } from '../calls/services';
import { choose, showInputBox } from '../dialogs';
import { saveEditors } from '../localFiles';
import { withProgress } from '../progress';
import { count, list } from '../words';
import { requireTrust, samplePath } from './deployArguments';
import { settlePort } from './deployPort';
import type { Way } from './ways';

interface Answer {
  /** The folder that was offered. */
  readonly folder: string;
  readonly isAccepted: boolean;
}

/** Offers to send a folder above the Dockerfile if that needs one, and remembers the answer. Undefined: cancelled. */
async function settleContext(
  services: Services,
  own: string,
  dockerfile: string | undefined,
  asksAgain: boolean,
): Promise<{ readonly context?: string } | undefined> {
  const { workspaceState } = services.context;
  const key = `deploy.context:${path.join(own, dockerfile ?? '')}`;
  let answer = asksAgain ? undefined : workspaceState.get<Answer>(key);
  const needed = await (await services.operator.get()).deploys.findContext(own, dockerfile, answer?.folder);
  if (needed === undefined) {
    if (asksAgain) await workspaceState.update(key, undefined);
    return {};
  }
  const { folder, line } = needed;
  if (answer?.folder !== folder) {
    const above = path.basename(folder);
    const name = path.basename(own);
    const detail = `COPY paths are relative to this folder. Its .dockerignore replaces the one in ${name}`;
    const chosen = await choose(
      [
        { label: `$(root-folder) Send ${above}`, description: folder, detail, isAccepted: true },
        { label: `$(folder) Send only ${name}`, description: 'the build may fail', isAccepted: false },
      ],
      {
        title: `Line ${line} of the Dockerfile needs files outside ${name}`,
        placeHolder: 'Which folder should be sent? The answer is remembered',
      },
    );
    if (chosen === undefined) return undefined;
    answer = { folder, isAccepted: chosen.isAccepted };
    await workspaceState.update(key, answer);
  }
  if (!answer.isAccepted) return {};
  await saveEditors(folder);
  return { context: folder };
}

const MAX_NAMED = 5;

/** Asks for the port and the build context, if the Dockerfile leaves them open. `again` names the remembered answers to ask for again. Undefined: cancelled. */
export async function completeSource(
  services: Services,
  rules: AppRules,
  source: FolderSource,
  again: { readonly port?: boolean; readonly context?: boolean },
): Promise<FolderSource | undefined> {
  const { folder, dockerfile, counts, stage } = source;
  if (folder === samplePath(services)) return { kind: 'docker', folder };
  const context = await settleContext(services, folder, dockerfile, again.context === true);
  const port = context && (await settlePort(services, rules, folder, { dockerfile, asksAgain: again.port === true }));
  return port && { ...folderSource(source), ...context, ...port, counts, stage };
}

/** Asks for the details that are still missing. Undefined: cancelled. */
export async function askForSource(
  services: Services,
  rules: AppRules,
  way: Way,
  asksForContext: boolean,
): Promise<DeploySource | undefined> {
  switch (way.kind) {
    case 'bare':
    case 'docker':
      return await completeSource(services, rules, folderSource(way), { context: asksForContext });
    case 'git':
      return await askForChanges(await services.operator.get(), way.folder);
    case 'image': {
      const image = await showInputBox({
        title: 'Deploy an Image',
        prompt: `Enter the name as you would for docker pull. The image must ${rules.readsPortVariable === true ? 'declare its port with EXPOSE or PORT' : 'expose one port'}.`,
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

interface AppQuestion {
  readonly rules: AppRules;
  readonly cluster: ClusterSnapshot;
  readonly apps: readonly string[];
  readonly suggested: string;
  /** The app of the folder's last deploy, if it has been destroyed since. */
  readonly gone: string | undefined;
}

export async function askForApp({ rules, cluster, apps, suggested, gone }: AppQuestion): Promise<string | undefined> {
  const note = gone === undefined ? undefined : `${gone} no longer exists on ${cluster.name}`;
  const question = { title: 'As which app?', placeHolder: note ?? `App on ${cluster.name}` };
  return await chooseOrNameApp(
    { ...question, description: 'new release', suggested },
    {
      rules,
      title: note === undefined ? `New App on ${cluster.name}` : `New App: ${note}`,
      value: freeName(suggested, apps),
      taken: apps,
    },
  );
}

function freeName(name: string, apps: readonly string[]): string {
  for (let number = 2, free = name; ; number++) {
    if (!apps.includes(free)) return free;
    free = `${name}-${number}`;
  }
}

/** `team/web:2` suggests `web`. */
export const nameOf = (source: DeploySource): string =>
  source.kind === 'image'
    ? path.posix.basename(source.image.trim()).replace(/[:@].*$/, '')
    : path.basename(source.folder);

/** Undefined: the user cancelled. */
export async function askForLogin(registry: string, image: string): Promise<RegistryLogin | undefined> {
  const box = { title: `Log In to ${registry}`, ignoreFocusOut: true };
  const username = await showInputBox({
    ...box,
    prompt: `${registry} refused ${image}. If the image is private or the download limit is reached, enter your user name for that registry.`,
    validateInput: (text) => (text.trim() === '' ? 'Enter a user name.' : undefined),
  });
  if (username === undefined) return undefined;
  const password = await showInputBox({
    ...box,
    prompt: "Password or access token. It stays in VS Code's secret storage until the cluster is destroyed.",
    password: true,
    validateInput: (text) => (text === '' ? 'Enter a password or a token.' : undefined),
  });
  return password === undefined ? undefined : { username: username.trim(), password };
}
