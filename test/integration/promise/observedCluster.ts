/** A cluster in memory that notes what its apps are and what it has run for them. */
import childProcess from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import type { TestContext } from 'node:test';
import type { Agent } from '../../../src/agent/apps/agent';
import { settingsOf, updateApp, type AppRecord } from '../../../src/agent/cluster/appRecord';
import { DATABASE_PROXY } from '../../../src/protocol/database/server';
import { Computer, type Files } from '../deploys/computer';
import { MemoryCluster } from '../deploys/memoryCluster';

/** Each field, such as `shop paths`, with its value. */
export type Fields = Record<string, string>;

interface Container {
  readonly Command?: string[];
  readonly Env: string[];
}

export class ObservedCluster {
  /** The apps whose database has tables. Any SQL and any command of an app creates some. */
  readonly withTables = new Set<string>();
  readonly #ran = new Map<string, string[]>();
  /** By database, its record of SQL files. */
  readonly #sqlRecords = new Map<string, readonly string[]>();
  /** What the fakes don't keep. */
  readonly #noted: Fields = {};

  private constructor(
    private readonly t: TestContext,
    readonly memory: MemoryCluster,
  ) {
    this.#watchPrograms();
    this.#watchSql();
    this.#watchBuilds();
  }

  static async start(t: TestContext): Promise<ObservedCluster> {
    return new ObservedCluster(t, await MemoryCluster.start(t));
  }

  /** Each database that this computer adds has the name of its app. */
  addComputer(files: Files = {}): Computer {
    const computer = new Computer(this.t, this.memory, files);
    computer.core.databases.add = (_, app) => {
      const url = `postgres://${app}:password@${DATABASE_PROXY.host}:5432/${app}`;
      return this.memory.onAgent(() => updateApp(app, (old) => ({ ...old, database: { url } })));
    };
    const add = async (_: string, { app, path }: { app: string; path: string }) => {
      this.#noted[`${app} shared folder`] = path;
      return { warnings: [] };
    };
    Object.assign(computer.core.apps.folders, { add });
    return computer;
  }

  look(): Fields {
    const ofApps = this.memory.records.flatMap((record) =>
      Object.entries(this.#lookAt(record)).map(([field, value]) => [`${record.name} ${field}`, value]),
    );
    return { ...this.#noted, ...(Object.fromEntries(ofApps) as Fields) };
  }

  /** The commands and the SQL since the last call, in their order. */
  takeRuns(): Fields {
    const runs = [...this.#ran].map(([app, commands]) => [`${app} ran`, commands.join(', then ')] as const);
    this.#ran.clear();
    return Object.fromEntries(runs);
  }

  #lookAt(record: AppRecord): Fields {
    const { isPrivate, paths, internalName } = settingsOf(record);
    const fields: Fields = { access: isPrivate ? 'private' : 'public' };
    if (paths.length > 0) fields['paths'] = paths.map(({ prefix, app }) => `${prefix} to ${app}`).join(', ');
    if (internalName !== null) fields['internal name'] = internalName;
    for (const { Spec } of this.memory.nodes.swarm.services.rows) {
      const [, app, type] = /^([^_]+)_(.*)/.exec(Spec.Name) ?? [];
      if (app !== record.name) continue;
      const { Command, Env } = Spec.TaskTemplate.ContainerSpec as unknown as Container;
      const command = Command?.at(-1)?.replace(/^trap .*? TERM; /, '') ?? "the image's command";
      fields[`process ${type}`] = `${Spec.Mode.Replicated.Replicas} of ${command}`;
      for (const [name, value = ''] of Env.map((entry) => entry.split(/=(.*)/s))) fields[`value ${name}`] = value;
    }
    return fields;
  }

  #noteRun(app: string, what: string): void {
    this.#ran.set(app, [...(this.#ran.get(app) ?? []), what]);
    this.withTables.add(app);
  }

  /** This wraps the fake of `spawn`, and ends with it. */
  #watchPrograms(): void {
    const { nodes } = this.memory.nodes;
    const fake = childProcess.spawn;
    const spawn = (program: string, words: string[], options: childProcess.SpawnOptions) => {
      if (program === 'docker' && words[0] === 'start') {
        const id = words.at(-1);
        const container = nodes.flatMap(({ docker }) => docker.containers).find(({ Id }) => Id === id);
        const { Entrypoint } = container as unknown as { Entrypoint: string[] };
        const owner = this.memory.records.find(({ change }) => change?.container === id);
        this.#noteRun(owner?.name ?? 'no app', `"${Entrypoint.at(-1)}"`);
      }
      const database = options.env?.['PGDATABASE'] ?? '';
      const answer = words.join().includes('obj_description')
        ? ['checksum', ...(this.#sqlRecords.get(database) ?? [])].join('\n')
        : `${Number(this.withTables.has(database))}`;
      for (const node of nodes) node.program = { output: program.endsWith('psql') ? answer : '', code: 0 };
      return fake(program, words, options);
    };
    Object.assign(childProcess, { spawn });
    syncBuiltinESMExports();
  }

  #watchSql(): void {
    const applySchema: Agent['applySchema'] = async ({ PGDATABASE }, files, _signal, { record } = {}) => {
      if (record !== undefined) this.#sqlRecords.set(PGDATABASE, record.lines);
      for (const file of new Set(files.map((each) => each.file))) this.#noteRun(PGDATABASE, `the SQL of ${file}`);
      return [];
    };
    for (const { agent } of this.memory.nodes.nodes) Object.assign(agent, { applySchema });
  }

  /** All nodes share one builder. */
  #watchBuilds(): void {
    const { builder } = this.memory.nodes.nodes[0].agent;
    const build = builder.build.bind(builder);
    builder.build = (stream, id, input, values, onBase) => {
      const fromFiles = Object.entries(values.fromFiles).map(([name, value]) => `${name}=${value}`);
      const given = [...values.listed, ...fromFiles].sort();
      const field = `${input.app} build values`;
      if (given.length > 0 || field in this.#noted) this.#noted[field] = given.join(', ');
      return build(stream, id, input, values, onBase);
    };
  }
}
