/** Reads a folder into typed data. This is all the I/O of a plan. */
import path from 'node:path';
import { FILE_LIMITS } from '../../../core/defaults/deploy';
import { ClusterError, invalidInput } from '../../../core/model/errors';
import type { FolderReader } from '../../../core/ports/programs';
import { baseImageOf, parseDockerfile } from '../../../core/deploy/dockerfile/parse';
import { openProject } from '../../../core/deploy/project/facts/project';
import { NO_APP_FOLDERS, readAppFolders, type AppFolders } from './appFolders';
import { isComposeFile, readCompose } from './compose';
import { ContextReader, type Context } from './contexts';
import { readProxyFiles } from './proxies';
import { roleOf, type Role } from './roles';
import type { Service } from './service';
import type { Skipped } from './skipped';

export interface ActiveService extends Service {
  readonly role: Role;
  /** The folder of its build. That of a store or a tool is not read. */
  readonly context?: Context;
  /** The texts of a proxy's configuration. */
  readonly proxyFiles?: readonly string[];
}

interface ComposeFacts {
  readonly services: readonly ActiveService[];
  /** Their profiles are not turned on. */
  readonly inactive: readonly Service[];
  readonly skipped: readonly Skipped[];
}

export interface Files {
  /** The open folder, as it is without its Compose file. */
  readonly own: Context;
  readonly isDockerfileChosen: boolean;
  readonly appFolders: AppFolders;
  /** Empty if there is none. */
  readonly composeFile: string;
  readonly compose: ComposeFacts | { readonly problem: string };
}

async function withRole(folders: FolderReader, top: string, service: Service): Promise<ActiveService> {
  const { build } = service;
  const text = build && (await folders.readText(top, path.posix.join(build.context, build.dockerfile)));
  const bases = parseDockerfile(text ?? '').flatMap((instruction) => baseImageOf(instruction) ?? []);
  const role = roleOf(service, bases);
  if (role !== 'proxy') return { ...service, role };
  return { ...service, role, proxyFiles: await readProxyFiles(await openProject(folders, top), service) };
}

async function withContexts(contexts: ContextReader, services: readonly ActiveService[]): Promise<ActiveService[]> {
  const builds = new Set<string>();
  const all: ActiveService[] = [];
  for (const service of services) {
    const { build, role, source } = service;
    const mayBeApp = role === 'app' || role === 'proxy';
    const context = build && mayBeApp ? await contexts.read(build.context, build.dockerfile) : undefined;
    if (context !== undefined) builds.add(`${context.place} ${context.dockerfile?.name ?? ''}`);
    // Each build may have megabytes of code.
    if (builds.size > FILE_LIMITS.apps) throw invalidInput(`${source} has more than ${FILE_LIMITS.apps} apps.`);
    all.push({ ...service, ...(context && { context }) });
  }
  return all;
}

/** `dockerfile` is one that the user has chosen. @throws ClusterError invalidInput */
export async function readFiles(folders: FolderReader, top: string, dockerfile?: string): Promise<Files> {
  const isDockerfileChosen = dockerfile !== undefined;
  const contexts = new ContextReader(folders, top);
  const own = await contexts.read('.', dockerfile ?? 'Dockerfile', isDockerfileChosen);
  const names = await folders.list(top, '.');
  const appFolders = isDockerfileChosen ? NO_APP_FOLDERS : await readAppFolders(folders, contexts, own);
  const files = { own, appFolders, isDockerfileChosen, composeFile: names.find(isComposeFile) ?? '' };
  try {
    const { services, skipped } = await readCompose((file) => folders.readText(top, file), names);
    const active: ActiveService[] = [];
    for (const service of services.filter(({ isActive }) => isActive))
      active.push(await withRole(folders, top, service));
    const inactive = services.filter(({ isActive }) => !isActive);
    return { ...files, compose: { services: await withContexts(contexts, active), inactive, skipped } };
  } catch (error) {
    if (!ClusterError.is(error)) throw error;
    return { ...files, compose: { problem: error.message } };
  }
}
