import type { AppRules } from '../../core/model/apps/appRules';
import { invalidInput } from '../../core/model/errors';
import type { Arguments } from '../arguments';
import type { Command } from '../calls/services';
import { choose } from '../dialogs';
import { withProgress } from '../progress';
import { askForConfigLines, askForValue } from './configInput';
import { confirmEnvFile } from './confirmEnvFile';
import { findApp, type FoundApp } from '../calls/findApp';
import { pathOf } from '../localFiles';
import { SKIP_ARGUMENT } from '../calls/skipReleaseCommand';
import { changeValues, type Values } from '../calls/changeValues';

/** Sets or removes values of the app's configuration, its environment variables. */
export const setConfig: Command = async (services, call) => {
  if (call.by === 'user' && call.resource !== undefined) {
    const confirmed = await confirmEnvFile(services, call, pathOf(call.resource));
    if (confirmed !== undefined) await changeValues(call, confirmed.found, confirmed.values);
    return undefined;
  }
  const given = call.by === 'program' ? readValues(call.args) : undefined;
  const found = await findApp(services, call, 'configure');
  if (found === undefined) return undefined;
  const name = call.by === 'user' ? call.target?.app?.configName : undefined;
  const values = given ?? (await askForValues(found, name));
  if (values === undefined) return undefined;
  return await changeValues(call, found, values);
};

export function readValues(args: Arguments): Values {
  const value = args.allow('cluster', 'app', 'values', SKIP_ARGUMENT).value('values');
  const entries = typeof value === 'object' && value !== null && !Array.isArray(value) ? Object.entries(value) : [];
  const texts = entries.filter((entry): entry is [string, string | null] => typeof (entry[1] ?? '') === 'string');
  if (texts.length === 0 || texts.length < entries.length) {
    throw invalidInput(
      '"values" must be an object of strings, such as { "LOG_LEVEL": "debug" }. Use null to remove a value.',
    );
  }
  return Object.fromEntries(texts);
}

async function askForValues({ core, cluster, app }: FoundApp, given?: string): Promise<Values | undefined> {
  const rules = core.apps.rulesOf(cluster.id);
  const name = given ?? (await chooseName(await readNames(), app));
  if (name === undefined) return undefined;
  const title = `Configure ${app} on ${cluster.name}`;
  if (name === NEW) return await askForNewValues(rules, title);
  const change = { label: 'Change Value…', isRemoval: false };
  const remove = { label: `Remove ${name}`, isRemoval: true };
  const action = await choose([change, remove], { title: `${name} of ${app} on ${cluster.name}` });
  if (action === undefined) return undefined;
  if (action.isRemoval) return { [name]: null };
  const value = await askForValue(rules, title, name);
  return value === undefined ? undefined : { [name]: value };

  /** Reads the names again, because another program may have added some since the tree was refreshed. */
  async function readNames(): Promise<readonly string[]> {
    const details = await withProgress(`Reading the configuration of ${app}`, ({ signal }) =>
      core.apps.readDetails(cluster.id, app, signal),
    );
    return details.configNames;
  }
}

/** No variable can have this name. */
const NEW = '+';

/** Without existing values there is nothing to choose. */
async function chooseName(names: readonly string[], app: string): Promise<string | undefined> {
  if (names.length === 0) return NEW;
  const items = [
    { label: '$(add) New Values…', name: NEW },
    ...names.map((name) => ({ label: name, description: 'change or remove', name })),
  ];
  return (await choose(items, { title: `Configuration of ${app}` }))?.name;
}

async function askForNewValues(rules: AppRules, title: string): Promise<Values | undefined> {
  const answer = await askForConfigLines(rules, title);
  if (answer === undefined || typeof answer !== 'string') return answer;
  const value = await askForValue(rules, title, answer);
  return value === undefined ? undefined : { [answer]: value };
}
