/** The tools that change an app without a deploy. */
import { compareConfig } from '../../core/apps/appOperations';
import { refuse } from '../../core/model/apps/appRules';
import { invalidInput } from '../../core/model/errors';
import { joinNames } from '../../core/model/format';
import type { CommandOutput } from '../../core/ports/apps';
import { isGuardedFromTools } from '../../core/model/data/dataVariables';
import type { FoundApp } from '../calls/findApp';
import { previewRollBack, RESTORE_ARGUMENT } from '../apps/rollBack';
import { readProcesses } from '../apps/scale';
import { readVariables } from '../apps/setConfig';
import { checkChange, findApp, hidingValues, readIfExists, type Tool, type ToolCall } from './toolCall';
import { SKIP_ARGUMENT } from '../calls/skipReleaseCommand';

type Variables = Readonly<Record<string, string>>;

const whereOf = ({ cluster, app }: FoundApp) => ({ cluster: cluster.id, app });

/** Calls the command, and gives the warning of its result as the tool's output. */
async function outputOf(call: ToolCall, id: string, args: object): Promise<() => string> {
  const result = (await call.command(id, args)) as { warning?: string } | undefined;
  return () => result?.warning ?? '';
}

const skipOf = ({ args }: ToolCall) => (args.boolean(SKIP_ARGUMENT, false) ? { [SKIP_ARGUMENT]: true } : undefined);
const describeReleaseCommand = (call: ToolCall): string =>
  skipOf(call) === undefined
    ? 'If the project declares a release command, such as a migration, it runs against the database first.'
    : 'Its release command is skipped.';

/** @throws ClusterError invalidInput */
function keepDatabases(app: string, now: Variables, affected: readonly string[]): void {
  const names = affected.filter((name) => isGuardedFromTools(name, now[name] ?? ''));
  if (names.length === 0) return;
  throw invalidInput(
    `This would replace or remove ${joinNames(names)}, with which ${app} reaches its data. Nothing was changed. Ask the user to run Set App Configuration.`,
  );
}

const sentence = (start: string, names: readonly string[]): string =>
  names.length === 0
    ? ''
    : ` ${start} ${joinNames(
        names.map((name) => `\`${name}\``),
        Infinity,
      )}.`;

export const setVariables: Tool = async (call) => {
  const found = findApp(call, 'values', SKIP_ARGUMENT);
  const { core, cluster, app } = found;
  const rules = core.apps.rulesOf(cluster.id);
  const entries = Object.entries(readVariables(call.args)).map(([name, value]) => {
    refuse(rules.configKeyProblem(name));
    if (value !== null && value.trim() !== '') return [name, value] as const;
    throw invalidInput(
      `No tool removes or empties a variable. Ask the user to remove ${name} with Set App Configuration.`,
    );
  });
  const known = await readIfExists(found, call.signal);
  const now = known?.releases[0]?.values ?? {};
  // Equal values count too: otherwise the answer would confirm a guess.
  const replaced = entries.flatMap(([name]) => (Object.hasOwn(now, name) ? name : []));
  keepDatabases(app, now, replaced);
  const warnings = await checkChange(found, [{ kind: 'restart', app }], call.signal);
  const set = async () => {
    // A first deploy may need its variables beforehand.
    if (known === undefined) await call.command('deis.app.create', whereOf(found));
    const args = { ...whereOf(found), ...skipOf(call), values: Object.fromEntries(entries) };
    const names = joinNames(entries.map(([name]) => name));
    return {
      said: `Set ${names} in ${app} on ${cluster.name}. Call deisStatus to check it.`,
      output: await outputOf(call, 'deis.app.setConfig', args),
    };
  };
  return {
    confirmation: {
      app: found,
      verb: 'Set variables of',
      effect:
        known === undefined
          ? 'The app does not exist yet, so it is created.'
          : `All its processes restart.${sentence('This overwrites the current value of', replaced)} ${describeReleaseCommand(call)}`,
      lines: entries.map(([name, value]) => `${name}=${value}`),
      warnings,
    },
    run: () => hidingValues(found, call.signal, set, { given: entries }),
  };
};

export const scale: Tool = async (call) => {
  const found = findApp(call, 'processes');
  const processes = readProcesses(call.args);
  const lines = Object.entries(processes).map(([type, number]) => `${type}=${number}`);
  for (const type of Object.keys(processes)) refuse(found.core.apps.rulesOf(found.cluster.id).processTypeProblem(type));
  const offline = processes['web'] === 0 ? ' **The app will answer no requests.**' : '';
  const warnings = await checkChange(found, [{ kind: 'scale', app: found.app, counts: processes }], call.signal);
  const change = async () => {
    const output = await outputOf(call, 'deis.app.scale', { ...whereOf(found), processes });
    return { said: `Scaled ${found.app} on ${found.cluster.name} to ${joinNames(lines)}.`, output };
  };
  return {
    confirmation: {
      app: found,
      verb: 'Scale',
      effect: `It gets these numbers of processes.${offline}`,
      lines,
      warnings,
    },
    run: () => hidingValues(found, call.signal, change),
  };
};

export const rollBack: Tool = async (call) => {
  const found = findApp(call, 'release', SKIP_ARGUMENT, RESTORE_ARGUMENT);
  const { cluster, app } = found;
  const release = call.args.integer('release', { min: 1, max: 1_000_000, fallback: 0 });
  const [current, ...earlier] = (await readIfExists(found, call.signal))?.releases ?? [];
  const then = earlier.find(({ version }) => version === release)?.values;
  if (current === undefined || then === undefined)
    throw invalidInput(
      `${app} can't be rolled back to v${release}. Call deisStatus with "app" for the releases that can run again.`,
    );
  const restoreVariables = call.args.boolean(RESTORE_ARGUMENT, false);
  const context = { signal: call.signal, report: () => undefined };
  const { variables } = (await previewRollBack(found, { version: release, restoreVariables }, context)) ?? {};
  // An old agent keeps no variable.
  const changes = (name: string): boolean => variables?.changed.includes(name) ?? true;
  const { changed, added } = compareConfig(current.values, then);
  const removed = Object.keys(current.values).filter((name) => !Object.hasOwn(then, name));
  const named = [
    sentence('This changes', changed.filter(changes)),
    sentence('This removes', removed.filter(changes)),
    sentence('This brings back', added.filter(changes)),
    sentence('This keeps what was set or removed by hand:', variables?.kept ?? []),
  ].join('');
  const warnings = await checkChange(found, [{ kind: 'restart', app }], call.signal);
  const change = async () => {
    const args = { ...whereOf(found), ...skipOf(call), release, ...(restoreVariables && { restoreVariables }) };
    const output = await outputOf(call, 'deis.app.rollBack', args);
    return { said: `Rolled back ${app} on ${cluster.name} to v${release}.${named} Call deisLogs to check it.`, output };
  };
  return {
    confirmation: {
      app: found,
      verb: 'Roll back',
      effect: `The image and the configuration of v${release} take the place of v${current.version}, and all processes restart.${named} No migration is undone. ${describeReleaseCommand(call)}`,
      warnings,
    },
    run: () => hidingValues(found, call.signal, change),
  };
};

export const run: Tool = (call) => {
  const found = findApp(call, 'command');
  const command = call.args.string('command');
  refuse(found.core.apps.rulesOf(found.cluster.id).commandProblem(command));
  const start = async () => {
    const { exitCode, output } = (await call.command('deis.app.run', { ...whereOf(found), command })) as CommandOutput;
    return { said: `The command exited with code ${exitCode}.`, output: () => output };
  };
  return Promise.resolve({
    confirmation: {
      app: found,
      verb: 'Run a command in',
      effect:
        "**Read it first.** It runs with the app's secrets, so it can reveal them, and change or delete the app's data.",
      lines: [command],
    },
    run: () => hidingValues(found, call.signal, start),
  });
};
