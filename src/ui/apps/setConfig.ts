import * as v from 'valibot';
import type { AppRules } from '../../core/model/apps/appRules';
import { objectOf, type Arguments } from '../arguments';
import type { Command } from '../calls/services';
import { choose, chooseOrAdd, confirm } from '../dialogs';
import { withProgress } from '../progress';
import { askForConfigLines, askForValue } from './configInput';
import { confirmEnvFile } from './confirmEnvFile';
import { findApp, type FoundApp } from '../calls/findApp';
import { pathOf } from '../localFiles';
import { SKIP_ARGUMENT } from '../calls/skipReleaseCommand';
import { changeVariables, type VariableChanges } from '../calls/changeVariables';

/** Sets or removes the app's environment variables. */
export const setConfig: Command = async (services, call) => {
  if (call.by === 'user' && call.resource !== undefined) {
    const confirmed = await confirmEnvFile(services, call, pathOf(call.resource));
    if (confirmed !== undefined) await changeVariables(call, confirmed.found, confirmed.values);
    return undefined;
  }
  const given = call.by === 'apiCaller' ? readVariables(call.args) : undefined;
  const found = await findApp(services, call, 'configure');
  if (found === undefined) return undefined;
  const name = call.by === 'user' ? call.target?.app?.configName : undefined;
  const values = given ?? (await askForVariables(found, name));
  if (values === undefined) return undefined;
  return await changeVariables(call, found, values);
};

export function readVariables(args: Arguments): VariableChanges {
  const value = v.custom<string | null>((each) => v.is(v.nullish(v.string()), each));
  const expected = 'an object of strings, such as { "LOG_LEVEL": "debug" }. Use null to remove a variable';
  return args
    .allow('cluster', 'app', 'values', SKIP_ARGUMENT)
    .readSecret('values', v.message(objectOf(value), expected));
}

async function askForVariables({ core, cluster, app }: FoundApp, given?: string): Promise<VariableChanges | undefined> {
  const rules = core.apps.rulesOf(cluster.id);
  const title = `Configure ${app} on ${cluster.name}`;
  const chosen = given === undefined ? await chooseName(await readNames(), app) : { label: given };
  if (typeof chosen !== 'object')
    return chosen === undefined ? undefined : await askForNewVariables(rules, title, chosen);
  const name = chosen.label;
  const actions = [
    { label: 'Change Value…', erasure: undefined },
    { label: 'Make Empty…', erasure: { value: '', question: `Make ${name} empty in`, button: 'Make Empty' } },
    { label: `Remove ${name}…`, erasure: { value: null, question: `Remove ${name} from`, button: 'Remove' } },
  ];
  const action = await choose(actions, { title: `${name} of ${app} on ${cluster.name}` });
  if (action === undefined) return undefined;
  if (action.erasure === undefined) return await askForOne(rules, title, name);
  const { value, question, button } = action.erasure;
  const detail =
    'All processes of the app restart without its value. Until the next release, a rollback by one release brings it back.';
  return (await confirm(`${question} ${app} on ${cluster.name}?`, detail, button)) ? { [name]: value } : undefined;

  /** Reads the names again, because another program may have added some since the tree was refreshed. */
  async function readNames(): Promise<readonly string[]> {
    const details = await withProgress(`Reading the configuration of ${app}`, ({ signal }) =>
      core.apps.readDetails(cluster.id, app, signal),
    );
    return details.configNames;
  }
}

/** A text is the beginning of new variables. Without existing ones there is nothing to choose. */
async function chooseName(names: readonly string[], app: string): Promise<{ label: string } | string | undefined> {
  if (names.length === 0) return '';
  const items = [
    { label: '$(add) New Variables…', typed: 'new variable', mask: (text: string) => text.replace(/([=:]).*/s, '$1…') },
    ...names.map((label) => ({ label, description: 'change or remove' })),
  ];
  return await chooseOrAdd<{ label: string }>(items, { title: `Configuration of ${app}` });
}

async function askForOne(rules: AppRules, title: string, name: string): Promise<VariableChanges | undefined> {
  const value = await askForValue(rules, title, name);
  return value === undefined ? undefined : { [name]: value };
}

async function askForNewVariables(rules: AppRules, title: string, typed: string): Promise<VariableChanges | undefined> {
  const isName = typed !== '' && rules.configKeyProblem(typed) === undefined;
  const answer = isName ? typed : await askForConfigLines(rules, title, typed);
  return typeof answer === 'string' ? await askForOne(rules, title, answer) : answer;
}
