import * as vscode from 'vscode';
import type { DatabasePlan } from '../../core/database/databaseOperations';
import { hasAbility } from '../../core/model/abilities';
import { DATABASE_VARIABLE } from '../../core/model/databases';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import { isBilled } from '../../core/model/providers';
import type { DeploySource } from '../../core/ports/apps';
import { findApp, type FoundApp } from '../apps/findApp';
import type { Command, Services } from '../calls/services';
import { choose, confirm, showInfo } from '../dialogs';
import { withProgress } from '../progress';
import { Target } from '../target';

const ADD = { label: 'Add Database', detail: `The app gets the connection URL as ${DATABASE_VARIABLE}` };
const SKIP = { label: 'Deploy Without a Database', detail: 'You can run Add Database later' };

export const addDatabase: Command = async (services, call) => {
  const found = await findApp(services, call, 'add a database to', 'inherit', 'replace', 'confirmed');
  if (found === undefined) return;
  const { core, cluster, app } = found;
  if (call.by === 'program') {
    const choices = { inherit: call.args.boolean('inherit', false), replace: call.args.boolean('replace', false) };
    await withProgress(`Adding a database to ${app}`, (context) =>
      core.databases.add(cluster.id, app, context, choices),
    );
    return;
  }
  const plan = await readPlan(found);
  const question = `Set up PostgreSQL on ${cluster.name}?`;
  if (plan.setup !== undefined && (await ask(services, plan, question, [ADD])) === undefined) return;
  if (!(await confirmAndAdd(found, plan))) return;
  void showInfo(
    `${app} ${plan.existing === 'attached' ? 'already' : 'now'} has a database. Its connection URL is in ${DATABASE_VARIABLE}.`,
  );
};

/** Offers a database before the first release of an app that seems to need one. False: the user has cancelled the deploy. */
export async function offerDatabase(
  services: Services,
  { cluster, app, source }: { cluster: ClusterSnapshot; app: string; source: DeploySource },
): Promise<boolean> {
  if (source.kind === 'image' || !hasAbility(cluster, 'databases')) return true;
  const core = await services.operator.get();
  const client = await core.databases.findClient(source.folder);
  if (client === undefined) return true;
  const found = { core, cluster, app };
  const plan = await readPlan(found);
  if (plan.isDeployed || plan.hasOwnValue || plan.existing === 'attached') return true;
  const chosen = await ask(services, plan, `${app} uses ${client}. Add a PostgreSQL database?`, [ADD, SKIP]);
  return chosen === ADD ? await confirmAndAdd(found, plan) : chosen === SKIP;
}

const readPlan = ({ core, cluster, app }: FoundApp): Promise<DatabasePlan> =>
  withProgress(`Checking ${cluster.name}`, ({ signal }) => core.databases.plan(cluster.id, app, signal));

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
  `A database needs nodes with ${nodeMb / 1024} GB of memory, and these nodes have less.`;

/** False: the user has cancelled. */
async function confirmAndAdd(found: FoundApp, plan: DatabasePlan): Promise<boolean> {
  const { core, cluster, app } = found;
  const choices = { inherit: plan.existing === 'kept', replace: plan.hasOwnValue };
  if (choices.inherit && !(await confirmInherit(app))) return false;
  if (choices.replace && !(await confirmReplace(app))) return false;
  if (plan.setup?.hasSmallNodes === true && isBilled(cluster) && !(await resize(found, plan.setup.nodeMb)))
    return false;
  await withProgress(`Adding a database to ${app}`, async (context) => {
    if (!plan.appExists) await core.apps.create(cluster.id, app, context);
    await core.databases.add(cluster.id, app, context, choices);
  });
  return true;
}

const confirmInherit = (app: string): Promise<boolean> =>
  confirm(
    `Give ${app} the data of the earlier app with that name?`,
    'Its database was kept when that app was destroyed. To start with an empty database, cancel and run Destroy Database first.',
    'Use Existing Data',
  );

const confirmReplace = (app: string): Promise<boolean> =>
  confirm(
    `Replace the ${DATABASE_VARIABLE} that you have set for ${app}?`,
    'The app stops using its current database, and no data is copied from there. A rollback does not bring your value back.',
    'Replace',
  );

/** Resolves with whether the nodes are large enough afterwards. */
async function resize(found: FoundApp, nodeMb: number): Promise<boolean> {
  const detail =
    'The nodes are resized one at a time, after you have confirmed the new price. Then the database is added.';
  if (!(await confirm(describeSmallNodes(nodeMb), detail, 'Resize Nodes…'))) return false;
  await vscode.commands.executeCommand('deis.cluster.resizeNodes', new Target(found.cluster.id));
  await found.core.refresh(found.cluster.id);
  return (await readPlan(found)).setup?.hasSmallNodes !== true;
}
