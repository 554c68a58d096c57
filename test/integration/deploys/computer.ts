/** A user's computer with a clone of a repository. It runs the real commands and the real hook of `git push` against a cluster in memory. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';
import * as v from 'valibot';
import * as vscode from 'vscode';
import { folderReader } from '../../../src/adapters/folder/folderReader';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { AgentError } from '../../../src/agent/errors';
import { deployCommit, type Push } from '../../../src/agent/git/deployCommit';
import { handlePush } from '../../../src/agent/git/pushes';
import { PushRequest, readResult } from '../../../src/agent/git/requests';
import { createAppOperations } from '../../../src/core/apps/appOperations';
import { createDeployOperations } from '../../../src/core/deploy/deployOperations';
import type { DeployQuestions } from '../../../src/core/deploy/flow/shared/caller';
import { createPlanOperations } from '../../../src/core/deploy/planOperations';
import { createGitOperations } from '../../../src/core/git/gitOperations';
import { ClusterError, isCancelled } from '../../../src/core/model/errors';
import { createAsk } from '../../../src/core/operations/ask';
import { OperationRunner } from '../../../src/core/operations/operationRunner';
import type { OperatorParts } from '../../../src/core/operations/operatorParts';
import { createRestoreOperations } from '../../../src/core/restore/restoreOperations';
import { describeSoftware } from '../../../src/core/watch/describe';
import { streamChange } from '../../../src/platforms/swarm/apps/agentApps';
import { swarmPlatform } from '../../../src/platforms/swarm/platform';
import { rollBack } from '../../../src/ui/apps/rollBack';
import type { Command, Services } from '../../../src/ui/calls/services';
import { deployApp } from '../../../src/ui/deploy/deploy';
import { readCall, Target } from '../../../src/ui/target';
import { answeredList } from '../../answeredList';
import { DOMAIN, GIT_KEY, PRIVATE_ADDRESS, type MemoryCluster } from './memoryCluster';
import { createGitClient } from '../../../src/adapters/git/gitClient';
import { createPlanner } from '../../../src/planner/createPlanner';

export type Files = Record<string, string>;

/** Something that the user is shown. A list has its title as `text`, and its items as `choices`. */
export interface Shown {
  readonly kind: 'dialog' | 'notification' | 'list' | 'input' | 'document' | 'output' | 'error';
  readonly text: string;
  readonly choices: readonly string[];
  answer?: string | undefined;
}

export type User = (shown: Shown) => string | undefined;

/** Gives these answers in their order. One that a question does not offer waits for a later question. */
export function answering(...wanted: string[]): User {
  return ({ kind, choices }) => {
    const [next] = wanted;
    const isAsGiven = kind === 'input' || next === undefined || (kind === 'list' && next === ALL);
    const answer = isAsGiven ? next : choices.find((choice) => choice.includes(next));
    if (answer !== undefined) wanted.shift();
    return answer;
  };
}

/** All that asks or tells the user something, except that the app is running. */
export const askedIn = (shown: readonly Shown[]): Shown[] =>
  shown.filter(({ kind, text }) => kind !== 'document' && !text.includes('is running at'));

export const textOf = (shown: readonly Shown[], ...kinds: Shown['kind'][]): string =>
  shown.flatMap(({ kind, text }) => (kinds.length === 0 || kinds.includes(kind) ? text : [])).join('\n');

export const CONTEXT = { signal: new AbortController().signal, report: () => undefined };
/** The answer that checks every box of a list. */
export const ALL = '*';
export const CLUSTER = 'one';
const ignore = (): undefined => undefined;
const LOG = { debug: ignore, info: ignore, warn: ignore, error: ignore };

function createCore(cluster: MemoryCluster, storageFolder: string) {
  const linked = (field: 'database' | 'redis') =>
    cluster.records.flatMap((record) => (record[field] === undefined ? [] : { app: record.name, state: 'attached' }));
  const snapshot = () => ({
    id: CLUSTER,
    name: CLUSTER,
    provider: 'local',
    state: 'healthy',
    software: describeSoftware(swarmPlatform),
    domain: DOMAIN,
    nodes: core.nodes,
    units: [],
    platform: { state: 'complete' },
    database: {
      databases: [
        ...linked('database').map((each) => ({ ...each, ...core.measured })),
        ...core.keptData.map((app) => ({ app, state: 'kept' })),
      ],
    },
    redis: linked('redis'),
  });
  const deadline = (_: number, signal: AbortSignal) => ({ signal, dispose: ignore });
  const clock = { now: () => Date.now(), sleep: async () => undefined, deadline };
  const deps = {
    openProvider: async () => ({ clock, nodes: { connect: async () => cluster.connection } }),
    platformOf: () => swarmPlatform,
    deployTools: { folders: folderReader, git: createGitClient(async (): Promise<string> => core.gitProgram) },
    settings: () => ({}),
    storageFolder,
    secrets: { get: async (key: string) => (/login/i.test(key) ? undefined : 'key') },
    log: LOG,
    observer: { snapshots: () => [], onDidChange: () => ({ dispose: ignore }), refresh: async () => undefined },
  };
  const node = { name: 'node-1', publicAddress: 'node-1', privateAddress: PRIVATE_ADDRESS, hostKeys: [''] };
  const journal = { data: { spec: { provider: 'local', instances: 1 }, nodes: [node], steps: [], domain: DOMAIN } };
  const operations = {
    beside: (_: string, signal: AbortSignal, work: (signal: AbortSignal) => unknown) => work(signal),
    untilDestroyed: () => CONTEXT.signal,
  };
  const runner = new OperationRunner(deps as never, { open: async () => journal } as never, operations as never);
  const parts = { deps, operations, runner, platformOf: deps.platformOf, changed: ignore, snapshotOf: snapshot };
  const all = parts as unknown as OperatorParts;
  const store = (field: 'database' | 'redis', url: string) => ({
    plan: async (_: string, app: string) => ({
      app,
      additional: [],
      existing: linked(field).find((each) => each.app === app)?.state,
    }),
    add: (_: string, app: string) => cluster.onAgent(() => updateApp(app, (old) => ({ ...old, [field]: { url } }))),
  });
  const apps = createAppOperations(all);
  const ask = createAsk(all);
  const areas = {
    ask,
    apps,
    plans: createPlanOperations(all, apps, ask),
    databases: store('database', 'postgres://own:password@database:5432/own'),
    redis: store('redis', 'redis://:password@redis:6379'),
  };
  const core = {
    /** The destroyed apps whose database the cluster has kept. */
    keptData: [] as string[],
    /** What the snapshot says about each app's database. */
    measured: {},
    nodes: [] as object[],
    gitProgram: 'git',
    snapshot,
    runner,
    ...areas,
    git: createGitOperations(all, apps.create),
    backups: createRestoreOperations(all),
    deploys: createDeployOperations(all, { ...areas, planner: createPlanner(folderReader) } as never),
    refresh: async () => undefined,
    lessons: { reach: ignore },
  };
  return core;
}

export class Computer {
  readonly home = mkdtempSync(path.join(os.tmpdir(), 'deis-clone-'));
  /** The top of the repository, which is the open folder. */
  readonly folder = path.join(this.home, 'shop');
  readonly core: ReturnType<typeof createCore>;
  readonly workspace = new Map<string, unknown>();
  /** The snapshots of additional clusters that the window knows. */
  readonly otherClusters: { readonly id: string; readonly [key: string]: unknown }[] = [];
  /** The listeners for which the window polls the clusters. */
  readonly watchers = new Set<() => void>();
  /** False: a plan that its user confirms stays in memory, as that of a program does, so the app runs without deis.jsonc. */
  writesAppFile = true;
  readonly #services: Services;
  #shown: Shown[] = [];
  #user: User = ignore;
  #onShown: () => void = ignore;

  constructor(
    t: TestContext,
    readonly cluster: MemoryCluster,
    files: Files = {},
  ) {
    const core = (this.core = createCore(cluster, this.home));
    const { run } = core.deploys;
    core.deploys.run = (request, { questions, ...caller }) => {
      const confirmDraft: DeployQuestions['confirmDraft'] = async (...words) => {
        const answer = await questions.confirmDraft(...words);
        return 'isSaved' in answer && !this.writesAppFile ? { ...answer, isSaved: false } : answer;
      };
      return run(request, { ...caller, questions: { ...questions, confirmDraft } });
    };
    t.after(() => core.apps.dispose());
    t.after(() => core.git.dispose());
    t.after(() => rmSync(this.home, { recursive: true }));
    mkdirSync(this.folder);
    this.git('init', '--quiet', '--initial-branch=main', '--template=');
    this.write(files);
    const showDocument = (text: string) => this.#show({ kind: 'document', text, choices: [] });
    this.#services = {
      operator: {
        get: async () => core,
        find: (id: string) => this.otherClusters.find((each) => each.id === id) ?? core.snapshot(),
        snapshots: () => [core.snapshot(), ...this.otherClusters],
        onDidChangeWatched: (listener: () => void) => {
          this.watchers.add(listener);
          return { dispose: () => this.watchers.delete(listener) };
        },
      },
      documents: {
        show: async (_: string, text: string) => showDocument(text),
        showWhile: (_: string, text: string, ask: () => unknown) => (showDocument(text), ask()),
      },
      log: LOG,
      context: {
        subscriptions: [],
        asAbsolutePath: (name: string) => name,
        workspaceState: {
          get: (key: string) => this.workspace.get(key),
          update: async (key: string, value: unknown) => this.workspace.set(key, structuredClone(value)),
        },
      },
    } as unknown as Services;
  }

  write(files: Files): void {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(path.dirname(path.join(this.folder, name)), { recursive: true });
      writeFileSync(path.join(this.folder, name), text);
    }
  }

  remove(...names: string[]): void {
    for (const name of names) rmSync(path.join(this.folder, name), { recursive: true });
  }

  /** Leaves only these files. */
  checkOut(files: Files): void {
    this.remove(...readdirSync(this.folder).filter((name) => name !== '.git'));
    this.write(files);
  }

  git(...words: string[]): string {
    const who = ['-c', 'user.name=Test', '-c', 'user.email=test@example.test'];
    // Otherwise each commit starts a second program.
    const options = [...who, '-c', 'maintenance.auto=false'];
    return execFileSync('git', [...options, ...words], { cwd: this.folder, encoding: 'utf8', stdio: 'pipe' }).trim();
  }

  /** Right-clicks a folder or a Dockerfile in the Explorer. */
  deploy(name = '', user: User = ignore, until?: RegExp): Promise<Shown[]> {
    return this.run(deployApp, vscode.Uri.file(path.join(this.folder, name)), user, until);
  }

  deployFromRow(app: string, user: User): Promise<Shown[]> {
    const choosingFolder: User = (shown) => (/^What do you/.test(shown.text) ? shown.choices[0] : user(shown));
    return this.run(deployApp, new Target(CLUSTER, undefined, undefined, { name: app }), choosingFolder);
  }

  rollBack(app: string, release: number): Promise<Shown[]> {
    return this.run(rollBack, new Target(CLUSTER, undefined, undefined, { name: app, release }), answering('Roll'));
  }

  async setConfig(app: string, values: Record<string, string | null>): Promise<void> {
    await this.core.apps.setConfig(CLUSTER, app, values, CONTEXT);
  }

  async readConfig(app: string): Promise<Readonly<Record<string, string>>> {
    return await swarmPlatform.apps.readConfig(await this.core.runner.open(CLUSTER, CONTEXT.signal), app);
  }

  /** `core.redis` only links a Redis. This sends the real request. */
  async addRedisOnAgent(app: string): Promise<void> {
    await streamChange(await this.core.runner.open(CLUSTER, CONTEXT.signal), 'addRedis', { app } as never);
  }

  /** Calls a command as a program does. */
  call(command: Command, args: object): Promise<unknown> {
    this.#attach(() => assert.fail('A program was asked.'));
    return command(this.#services, readCall({ cluster: CLUSTER, ...args }));
  }

  async deployAsApiCaller(app: string, name = '', args: object = { plan: true }): Promise<Shown[]> {
    return await this.#watch(async () => {
      const result = await this.call(deployApp, { app, folder: path.join(this.folder, name), ...args });
      for (const text of (result as { warnings?: string[] }).warnings ?? []) this.#note('output', text);
    });
  }

  /** Writes these files, and commits all. Returns the commit's short id. */
  commit(files: Files = {}, ...options: string[]): string {
    this.write(files);
    this.git('add', '--all');
    this.git('commit', '--quiet', '--allow-empty', '--message=Change', ...options);
    return this.git('rev-parse', '--short=7', 'HEAD');
  }

  /** Commits all files and pushes them. `subtree` is a folder that is pushed as the top of the repository. */
  async push(app: string, subtree?: string): Promise<Shown[]> {
    this.commit();
    return await this.pushCommit(app, subtree ? this.git('commit-tree', '-mPart', `HEAD:${subtree}`) : 'HEAD');
  }

  /** `before` runs ahead of each request of the hook. */
  async pushCommit(app: string, name: string, before: (request: PushRequest) => unknown = ignore): Promise<Shown[]> {
    const commit = this.git('rev-parse', name);
    const repository = mkdtempSync(path.join(this.home, 'push-'));
    this.git('clone', '--quiet', '--bare', '--shared', '--template=', '.', repository);
    const say = (text: string): void => this.#note('output', text);
    const askAgent: Push['askAgent'] = async (given, archive = []) => {
      const stream = await this.cluster.streamOf(archive, (event) => 'text' in event && say(event.text));
      const request = v.parse(PushRequest, JSON.parse(JSON.stringify(given)));
      await before(request);
      const result = await this.cluster.onAgent((agent) => handlePush(agent, stream, request));
      return readResult(given.operation, JSON.parse(JSON.stringify(result)));
    };
    return await this.#watch(() =>
      deployCommit({ repository, commit, sender: { app, fingerprint: GIT_KEY }, askAgent, say }),
    );
  }

  /** Runs a command for a user. It ends when `until` matches what was shown, because a notification's button may start more work. */
  run(command: Command, argument: unknown, user: User, until = /^/): Promise<Shown[]> {
    return this.#watch(async () => {
      this.#attach(user);
      await command(this.#services, readCall(argument));
      await new Promise(setImmediate);
      while (!until.test(textOf(this.#shown))) await new Promise<void>((resolve) => (this.#onShown = resolve));
    });
  }

  async #watch(work: () => Promise<unknown>): Promise<Shown[]> {
    this.#shown = [];
    await work().catch((error: unknown) => {
      if (ClusterError.is(error) || error instanceof AgentError) this.#note('error', error.message);
      else if (!isCancelled(error)) throw error;
    });
    return this.#shown;
  }

  #note(kind: Shown['kind'], text: string): void {
    this.#shown.push({ kind, text, choices: [] });
  }

  #show(shown: Shown): string | undefined {
    this.#shown.push(shown);
    this.#onShown();
    if (shown.choices.length > 0 || shown.kind === 'input') shown.answer = this.#user(shown);
    return shown.answer;
  }

  #attach(user: User): void {
    this.#user = user;
    const message =
      (usual: Shown['kind']) =>
      async (text: string, ...rest: (string | vscode.MessageOptions)[]) => {
        const options = rest.find((each) => typeof each === 'object');
        const choices = rest.filter((each) => typeof each === 'string');
        return this.#show({
          kind: options ? 'dialog' : usual,
          text: `${text}\n${options?.detail ?? ''}`.trim(),
          choices,
        });
      };
    Object.assign(vscode.workspace, { workspaceFolders: [{ name: 'shop', uri: vscode.Uri.file(this.folder) }] });
    Object.assign(vscode.window, {
      showInformationMessage: message('notification'),
      showWarningMessage: message('notification'),
      showErrorMessage: message('error'),
      showInputBox: async ({ title = '', prompt = '' }) =>
        this.#show({ kind: 'input', text: `${title} ${prompt}`, choices: [] }),
      createQuickPick: () =>
        answeredList((items, title) => {
          const answer = this.#show({ kind: 'list', text: title, choices: items.map(({ label }) => label) });
          return items.find(({ label }) => label === answer) ?? answer;
        }),
      showQuickPick: async (items: vscode.QuickPickItem[], { title = '', canPickMany = false }) => {
        const answer = this.#show({ kind: 'list', text: title, choices: items.map(({ label }) => label) });
        const chosen = items.find(({ label }) => label === answer);
        // Without an answer, a list with check boxes is accepted as it is.
        if (canPickMany && answer === ALL) return items;
        return canPickMany ? items.filter((item) => (chosen ? item === chosen : item.picked)) : chosen;
      },
    });
  }
}
