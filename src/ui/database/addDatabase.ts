import * as vscode from 'vscode';
import { addWanted } from '../../core/database/addWanted';
import type { DatabasePlan } from '../../core/database/databaseOperations';
import { DATABASE_VARIABLE, type AppBeforeDatabase } from '../../core/model/data/database';
import {
  appOfDatabase,
  additionalNameOf,
  additionalNamesProblem,
  variableOf,
} from '../../core/model/data/databaseNames';
import { invalidInput } from '../../core/model/errors';
import { formatMb, joinNames } from '../../core/model/format';
import { isBilled } from '../../core/model/machines/providers';
import type { FoundApp } from '../calls/findApp';
import type { Arguments } from '../arguments';
import { offerBackups } from '../backups/offerBackups';
import { appCommand } from '../calls/frames';
import type { Services } from '../calls/services';
import { withConsent } from '../calls/consent';
import { choose, confirm, showInfo, showInputBox } from '../dialogs';
import { withProgress } from '../progress';
import { appTarget, Target } from '../target';

const ADD = { label: 'Add Database', detail: `The app gets the connection URL as ${DATABASE_VARIABLE}` };

export const addDatabase = appCommand(
  { verb: 'add a database to', allow: ['name', 'names', 'inherit', 'replace', 'confirmed'] },
  async (chosen, call, services) => {
    const { core, cluster } = chosen;
    if (call.by === 'apiCaller') {
      const { args } = call;
      const options = {
        inherit: args.boolean('inherit', false),
        replace: args.boolean('replace', false),
        names: readNames(args),
      };
      return await withConsent(call, chosen, `Adding a database to ${chosen.app}`, (context) =>
        core.databases.add(cluster.id, chosen.app, context, options),
      );
    }
    // The row of an unfinished additional database passes its id.
    const app = appOfDatabase(chosen.app);
    const name = additionalNameOf(chosen.app);
    const found = { core, cluster, app };
    call.target = appTarget(cluster, { name: app });
    let plan = await readPlan(found, name === '' ? undefined : [name]);
    if (name === '' && plan.existing === 'attached') {
      const names = await askForNames(found);
      if (names === undefined) return undefined;
      plan = await readPlan(found, names);
    }
    const question = `Set up PostgreSQL on ${cluster.name}?`;
    if (plan.setup !== undefined && (await ask(services, plan, question, [ADD])) === undefined) return undefined;
    const wanted = plan.additional.length === 0 ? [plan] : plan.additional;
    if (!(await confirmDatabases(found, plan, wanted))) return undefined;
    await withConsent(call, found, `Adding a database to ${app}`, (context) =>
      addWanted(core.databases, cluster.id, plan, wanted, context),
    );
    const variables = joinNames(wanted.map(variableFor), Infinity);
    const when = wanted.every(({ existing }) => existing === 'attached') ? 'already' : 'now';
    void showInfo(
      wanted.length === 1
        ? `${app} ${when} has ${wanted[0] === plan ? 'a' : 'that'} database. Its connection URL is in ${variables}.`
        : `${app} ${when} has these databases. Their connection URLs are in ${variables}.`,
    );
    void offerBackups(services, cluster);
    return undefined;
  },
);

function readNames(args: Arguments): string[] | undefined {
  if (args.has('name') && args.has('names')) throw invalidInput('Pass either "name" or "names".');
  if (args.has('name')) return [args.string('name')];
  return args.has('names') ? args.strings('names') : undefined;
}

const variableFor = ({ app }: AppBeforeDatabase): string => variableOf(additionalNameOf(app));
const splitNames = (text: string): string[] => [...new Set(text.split(/[\s,]+/).filter((name) => name !== ''))];

/** Suggests those that the cluster has, but the app does not use. */
async function askForNames({ cluster, app }: FoundApp): Promise<string[] | undefined> {
  const unused = cluster.database?.databases.filter(
    (each) => each.app.startsWith(`${app}.`) && each.state !== 'attached',
  );
  const text = await showInputBox({
    title: `Additional Databases for ${app} on ${cluster.name}`,
    prompt: `${app} already has a database. Enter names for additional ones. The app gets the URL of cache as CACHE_DATABASE_URL.`,
    placeHolder: 'cache, queue, cable',
    value: unused?.map((each) => additionalNameOf(each.app)).join(', ') ?? '',
    ignoreFocusOut: true,
    validateInput: (given) => additionalNamesProblem(splitNames(given)),
  });
  return text === undefined ? undefined : splitNames(text);
}

const readPlan = ({ core, cluster, app }: FoundApp, names?: readonly string[]): Promise<DatabasePlan> =>
  withProgress(`Checking ${cluster.name}`, ({ signal }) => core.databases.plan(cluster.id, app, signal, names));

/** Shows the plan meanwhile, if the nodes have to be set up. */
async function ask(
  { documents }: Services,
  { app, setup, isDeployed }: DatabasePlan,
  title: string,
  items: readonly vscode.QuickPickItem[],
): Promise<vscode.QuickPickItem | undefined> {
  const pick = () => choose(items, { title });
  if (setup === undefined) return await pick();
  const steps = [
    ...setup.steps,
    `Create a role and a database for ${app}`,
    `${isDeployed ? 'Release and restart' : 'Provide'} ${app} with \`${DATABASE_VARIABLE}\``,
  ];
  const markdown = [
    `# A database for ${app}`,
    "This is the cluster's first database, so the nodes are set up for it. Apps keep running meanwhile.",
    ...(setup.hasSmallNodes ? [`**${describeSmallNodes(setup.nodeMb)}**`] : []),
    setup.facts.map((fact) => `- ${fact}`).join('\n'),
    '## Steps',
    steps.map((step, index) => `${index + 1}. ${step}`).join('\n'),
    'If the setup is interrupted, run _Add Database_ again to resume it.',
    '## Afterwards',
    'Copies are not a backup: a deleted row is deleted on every node. Run _Set Up Backups_.',
  ];
  return await documents.showWhile(`A database for ${app}`, `${markdown.join('\n\n')}\n`, pick);
}

const describeSmallNodes = (nodeMb: number): string =>
  `A database needs nodes with ${formatMb(nodeMb)} of memory, and these nodes have less.`;

/** False: the user has cancelled. */
export async function confirmDatabases(
  found: FoundApp,
  plan: DatabasePlan,
  wanted: readonly AppBeforeDatabase[],
): Promise<boolean> {
  const kept = wanted.flatMap((each) => (each.existing === 'kept' ? each.app : []));
  const replaced = wanted.filter(({ hasOwnVariable }) => hasOwnVariable).map(variableFor);
  if (kept.length > 0 && !(await confirmInherit(found, kept))) return false;
  if (replaced.length > 0 && !(await confirmReplace(found, replaced))) return false;
  return await resizeForDatabase(found, plan);
}

const confirmInherit = ({ cluster, app }: FoundApp, kept: readonly string[]): Promise<boolean> =>
  confirm(
    `Give ${app} on ${cluster.name} the data of the earlier app with that name?`,
    `The cluster kept the data of ${joinNames(kept, Infinity)} when that app was destroyed. If it encrypted any of it, the new app needs the same keys instead of generated ones. To start with an empty database, cancel and run Destroy Database first.`,
    'Use Existing Data',
  );

const confirmReplace = ({ cluster, app }: FoundApp, variables: readonly string[]): Promise<boolean> =>
  confirm(
    `Replace the ${joinNames(variables, Infinity)} that you have set for ${app} on ${cluster.name}?`,
    'The app stops using its current database, and no data is copied from there. A rollback does not bring your value back.',
    'Replace',
  );

/** Offers larger nodes if a database needs them. Resolves with whether they are large enough afterwards. */
export async function resizeForDatabase(found: FoundApp, plan?: DatabasePlan): Promise<boolean> {
  if (!isBilled(found.cluster)) return true;
  const { setup } = plan ?? (await readPlan(found));
  if (setup?.hasSmallNodes !== true) return true;
  const detail =
    'The nodes are resized one at a time, after you have confirmed the new price. Then the database is added.';
  if (!(await confirm(describeSmallNodes(setup.nodeMb), detail, 'Resize Nodes…'))) return false;
  await vscode.commands.executeCommand('deis.cluster.resizeNodes', new Target(found.cluster.id));
  await found.core.refresh(found.cluster.id);
  return (await readPlan(found)).setup?.hasSmallNodes !== true;
}
