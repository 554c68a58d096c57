import path from 'node:path';
import * as vscode from 'vscode';
import { invalidInput } from '../../core/model/errors';
import { SQL_ORDERS, type SqlOrder } from '../../core/model/deploys/tables';
import type { DeploySource, RegistryLogin } from '../../core/ports/apps';
import type { Arguments } from '../arguments';
import type { Services } from '../calls/services';
import { MAX_PORT } from '../../core/model/network';

const SOURCES = ['folder', 'image', 'sample'] as const;

export interface DeployArguments {
  readonly app: string;
  /** The folder whose plan is to be applied. */
  readonly planned?: string;
  /** The folder, if no argument says how it is built. Its deis.jsonc then does. */
  readonly wholeFolder?: string;
  /** Looks at the folder. */
  source(): Promise<DeploySource>;
}

export const samplePath = ({ context }: Services): string => context.asAbsolutePath(path.join('media', 'sample'));

export const isSample = (services: Services, source: DeploySource): boolean =>
  source.kind !== 'image' && source.folder === samplePath(services);

/** @throws ClusterError invalidInput */
export function readDeployArguments(services: Services, args: Arguments): DeployArguments {
  args.allow(
    'cluster',
    'app',
    ...SOURCES,
    'way',
    'changes',
    'port',
    'login',
    'context',
    'dockerfile',
    'plan',
    'subfolders',
    'sql',
    'dropEnvFile',
    'force',
  );
  if (args.has('subfolders') && !args.boolean('plan', false))
    throw invalidInput('"subfolders" can only be used with "plan".');
  const app = args.string('app');
  const given = SOURCES.filter((name) => args.has(name) && args.value(name) !== false);
  if (given.length !== 1) throw invalidInput('Pass exactly one of "folder", "image" and "sample".');
  const [kind] = given;
  const saysHow = ['way', 'changes', 'port', 'context', 'dockerfile'].some((name) => args.has(name));
  if (args.boolean('plan', false) && (kind !== 'folder' || saysHow))
    throw invalidInput(
      '"plan" can only be used with "folder", and without "way", "changes", "port", "context" and "dockerfile".',
    );
  const port = args.has('port') ? { port: args.integer('port', { min: 1, max: MAX_PORT, fallback: 0 }) } : {};
  for (const name of ['context', 'dockerfile'])
    if (args.has(name) && kind !== 'folder') throw invalidInput(`"${name}" can only be used with "folder".`);
  if (kind === 'image') {
    const image = args.string('image');
    const login = args.has('login') ? { login: readLogin(args.value('login')) } : {};
    return { app, source: () => Promise.resolve({ kind: 'image', image, ...port, ...login }) };
  }
  if (args.has('login')) throw invalidInput('"login" can only be used with "image".');
  if (kind === 'sample') {
    args.boolean('sample', false);
    return { app, source: () => Promise.resolve({ kind: 'docker', folder: samplePath(services), ...port }) };
  }
  const folder = args.absolutePath('folder');
  const way = args.has('way') ? args.oneOf('way', ['docker', 'git'], 'docker') : undefined;
  const context = args.has('context') ? { context: args.absolutePath('context') } : {};
  const named = args.has('dockerfile') ? { dockerfile: readDockerfile(args) } : {};
  const withChanges = args.boolean('changes', true);
  return {
    app,
    ...(args.boolean('plan', false) && { planned: folder }),
    ...(!saysHow && { wholeFolder: folder }),
    async source() {
      const { deploys } = await services.operator.get();
      const isDocker =
        way === undefined ? 'dockerfile' in named || (await deploys.hasDockerfile(folder)) : way === 'docker';
      if (isDocker) return { kind: 'docker', folder, ...named, ...context, ...port };
      const [extra] = Object.keys({ ...port, ...context, ...named });
      if (extra !== undefined)
        throw invalidInput(`"${extra}" is for a Dockerfile that is built on a node, not for git push.`);
      requireTrust();
      return { kind: 'git', folder, withChanges };
    },
  };
}

export const readSqlOrder = (args: Arguments): SqlOrder | undefined =>
  args.has('sql') ? args.oneOf('sql', SQL_ORDERS, 'skip') : undefined;

function readDockerfile(args: Arguments): string {
  const name = args.string('dockerfile');
  if (/^[^/\\]{1,255}$/.test(name)) return name;
  throw invalidInput('"dockerfile" must be the name of a file in "folder", such as "Dockerfile.production".');
}

function readLogin(value: unknown): RegistryLogin {
  const { username, password }: Partial<Record<string, unknown>> = typeof value === 'object' ? { ...value } : {};
  if (typeof username === 'string' && typeof password === 'string') return { username, password };
  throw invalidInput('"login" must be an object with the strings "username" and "password".');
}

/** A repository may name programs that git runs. @throws ClusterError invalidInput */
export function requireTrust(): void {
  if (!vscode.workspace.isTrusted) {
    throw invalidInput(
      'git push needs a trusted folder, because its repository may name programs that git runs. Run Workspaces: Manage Workspace Trust, or deploy with a Dockerfile.',
    );
  }
}
