import './providers/descriptors';
import path from 'node:path';
import { folderReader } from './adapters/folder/folderReader';
import { findGit } from './adapters/git/findGit';
import { createGitClient } from './adapters/git/gitClient';
import { createRepositories } from './adapters/git/userRepositories';
import { userSsh } from './adapters/git/userSsh';
import { createProviders } from './providers/providers';
import { readOpenSshKey } from './adapters/ssh/openSshKey';
import { createOperator } from './core/createOperator';
import type { EngineOptions } from './core/ports/engine';
import type { Operator } from './core/operator';
import { createObserver } from './core/watch/observer';
import { createDeisPlatform } from './platforms/deis/platform';
import { swarmPlatform } from './platforms/swarm/platform';
import { platformNameOf } from './core/model/cluster/cluster';
import { partOf } from './core/ports/cloud';
import { NODE_IMAGE } from './platforms/swarm/setup/nodeImage';
import { listenOnLoopback } from './adapters/net/listenOnLoopback';
import { createPlanner } from './planner/createPlanner';

/**
 * Combines adapters and core into a bundle without vscode, loaded when first needed. Resolves when the journals are
 * read.
 */
export async function createEngine(options: EngineOptions): Promise<Operator> {
  const { log, secrets, storagePath } = options;
  const providers = createProviders(options, NODE_IMAGE);
  const platforms = { deis: createDeisPlatform(), swarm: swarmPlatform };
  const observer = createObserver({
    providers: async (name) => await providers.open(name),
    log,
    cacheFolder: path.join(storagePath, 'seen'),
  });
  const findUsersGit = (): Promise<string> => findGit(options.settings().gitPaths ?? []);
  return await createOperator({
    openProvider: async (name) => await providers.open(name),
    platformOf: (spec) => platforms[platformNameOf(spec)],
    mayHaveClusters: (name) => providers.mayHaveClusters(name),
    speedOf: (name) => providers.speedOf(name),
    accountOf: async (name, token, signal) =>
      await partOf(providers.withToken(name, token), 'account').getAccount(signal),
    withToken: (name, token) => providers.withToken(name, token),
    readOpenSshKey,
    deployTools: { folders: folderReader, git: createGitClient(findUsersGit) },
    planner: createPlanner(folderReader),
    userTools: { listen: listenOnLoopback, ssh: userSsh, repositories: createRepositories(findUsersGit) },
    settings: () => options.settings(),
    storageFolder: storagePath,
    secrets,
    log,
    // The operator disposes the observer last; nothing uses the providers after that.
    observer: {
      ...observer,
      dispose(): void {
        observer.dispose();
        providers.dispose();
      },
    },
  });
}
