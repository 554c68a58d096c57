import path from 'node:path';
import * as v from 'valibot';
import * as vscode from 'vscode';
import { invalidInput } from '../../core/model/errors';
import { SQL_CHOICES, type SqlChoice } from '../../core/model/deploys/tables';
import type { DeploySource } from '../../core/ports/apps';
import type { Arguments } from '../arguments';
import type { Services } from '../calls/services';
import { MAX_PORT } from '../../core/model/network';

const SOURCES = ['folder', 'image', 'sample'] as const;
/** These say how a folder is built, in place of its deis.jsonc. */
const HOW = ['way', 'changes', 'port', 'context', 'dockerfile'];
const OTHERS = ['login', 'plan', 'subfolders', 'sql', 'dropEnvFile', 'force'];

type Given = Readonly<Record<string, unknown>>;

const isSource = (value: unknown): boolean => value !== undefined && value !== false;

const onlyWith = (name: string, other: string) =>
  v.check(
    (given: Given) => given[name] === undefined || isSource(given[other]),
    `"${name}" can only be used with "${other}".`,
  );

const Combination = v.pipe(
  v.record(v.string(), v.unknown()),
  v.check(
    (given) => given['subfolders'] === undefined || given['plan'] === true,
    '"subfolders" can only be used with "plan".',
  ),
  v.check(
    (given) => SOURCES.filter((name) => isSource(given[name])).length === 1,
    'Pass exactly one of "folder", "image" and "sample".',
  ),
  v.check(
    (given) => given['plan'] !== true || (isSource(given['folder']) && HOW.every((name) => given[name] === undefined)),
    '"plan" can only be used with "folder", and without "way", "changes", "port", "context" and "dockerfile".',
  ),
  onlyWith('context', 'folder'),
  onlyWith('dockerfile', 'folder'),
  onlyWith('login', 'image'),
);

const Login = v.message(
  v.object({ username: v.string(), password: v.string() }),
  'an object with the strings "username" and "password"',
);

const DockerfileName = v.message(
  v.pipe(v.string(), v.regex(/^(?=\s*\S)[^/\\]{1,255}$/)),
  'the name of a file in "folder", such as "Dockerfile.production"',
);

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
  const isPlanned = args.allow('cluster', 'app', ...SOURCES, ...HOW, ...OTHERS).boolean('plan', false);
  const app = args.string('app');
  args.check(Combination);
  const kind = SOURCES.find((name) => isSource(args.value(name)));
  const port = args.has('port') ? { port: args.integer('port', { min: 1, max: MAX_PORT, fallback: 0 }) } : {};
  if (kind === 'image') {
    const image = args.string('image');
    const login = args.has('login') ? { login: args.readSecret('login', Login) } : {};
    return { app, source: () => Promise.resolve({ kind: 'image', image, ...port, ...login }) };
  }
  if (kind === 'sample') {
    args.boolean('sample', false);
    return { app, source: () => Promise.resolve({ kind: 'docker', folder: samplePath(services), ...port }) };
  }
  const folder = args.absolutePath('folder');
  const way = args.has('way') ? args.oneOf('way', ['docker', 'git'], 'docker') : undefined;
  const context = args.has('context') ? { context: args.absolutePath('context') } : {};
  const named = args.has('dockerfile') ? { dockerfile: args.read('dockerfile', DockerfileName) } : {};
  const withChanges = args.boolean('changes', true);
  return {
    app,
    ...(isPlanned && { planned: folder }),
    ...(!HOW.some((name) => args.has(name)) && { wholeFolder: folder }),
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

export const readSqlChoice = (args: Arguments): SqlChoice | undefined =>
  args.has('sql') ? args.oneOf('sql', SQL_CHOICES, 'skip') : undefined;

/** A repository may name programs that git runs. @throws ClusterError invalidInput */
export function requireTrust(): void {
  if (!vscode.workspace.isTrusted) {
    throw invalidInput(
      'git push needs a trusted folder, because its repository may name programs that git runs. Run Workspaces: Manage Workspace Trust, or deploy with a Dockerfile.',
    );
  }
}
