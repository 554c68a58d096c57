import * as vscode from 'vscode';
import { hasAbility } from '../../core/model/cluster/abilities';
import { suggestAppName, type AppRules } from '../../core/model/apps/appRules';
import { appOfDatabase } from '../../core/model/data/databaseNames';
import { isCancelled } from '../../core/model/errors';
import { joinNames } from '../../core/model/format';
import { warnOfSecrets } from '../backups/unsavedSecrets';
import { findPlatform, offerDeploy, type FoundApp } from '../calls/findApp';
import { appCommand } from '../calls/frames';
import type { Command } from '../calls/services';
import { confirmByTyping } from '../confirmLoss';
import { tell, confirm } from '../dialogs';
import { describeFilesOfApp } from '../folders/appFolder';
import { disableHttps, enableHttps, showCertificates } from '../https/commands';
import { updateVariables } from '../https/updateVariables';
import { runJob } from '../jobs/commands';
import { withProgress } from '../progress';
import { addDomain, removeDomain } from '../router/domains';
import { trustProxy } from '../router/trustProxy';
import { appTarget } from '../target';
import { appSettings } from './appSettings';
import { askForAppName } from './askForAppName';
import { showLogs } from './logTerminal';
import { openApp } from './open';
import { scaleApp } from './scale';
import { setConfig } from './setConfig';
import { rollBack } from './rollBack';
import { runInApp } from './runInApp';

const stopReleaseCommand = appCommand(
  { verb: 'stop the release command of', confirms: 'Stopping a release command' },
  async ({ core, cluster, app }, call) => {
    const detail =
      'The command is killed, and nothing is released. PostgreSQL rolls back its open transaction and frees its locks. What it has already committed stays, so a migration without a transaction may be left half done.';
    if (
      call.by === 'user' &&
      !(await confirm(`Stop the release command of ${app} on ${cluster.name}?`, detail, 'Stop'))
    )
      return undefined;
    const { wasRunning } = await withProgress(`Stopping the release command of ${app}`, (context) =>
      core.ask(cluster.id, 'databases', 'stopReleaseCommand', { app }, context),
    );
    tell(call, wasRunning ? `The release command of ${app} is stopped.` : `No release command of ${app} is running.`);
    return call.by === 'apiCaller' ? { wasRunning } : undefined;
  },
);

/** An app can be destroyed even if this can't be read. */
async function describeRestOfSite({ core, cluster, app }: FoundApp): Promise<string> {
  if (!hasAbility(cluster, 'appSettings')) return '';
  const others = await withProgress(`Reading ${app}`, (context) =>
    core.plans.findRestOfSite(cluster.id, app, context),
  ).catch((error: unknown) => {
    if (isCancelled(error)) throw error;
    return [];
  });
  if (others.length === 0) return '';
  const stays = others.length === 1 ? 'keeps running until you destroy it' : 'keep running until you destroy them';
  return ` ${joinNames(others)}, which ${app} was deployed with, ${stays} too.`;
}

export const destroyApp = appCommand({ verb: 'destroy', confirms: 'Destroying an app' }, async (found, call) => {
  const { core, cluster, app } = found;
  const { length } = cluster.database?.databases.filter((each) => appOfDatabase(each.app) === app) ?? [];
  const subject = length === 1 ? 'database is' : `${length} databases are`;
  const files = call.by === 'user' ? await describeFilesOfApp(found) : '';
  const hasRedis = cluster.redis?.some((each) => each.app === app) === true;
  const kept =
    (length === 0 ? '' : ` Its ${subject} kept until you run Destroy Database.`) +
    (hasRedis ? ' Its Redis is kept until you run Destroy Redis.' : '') +
    files +
    (call.by === 'user' ? await describeRestOfSite(found) : '');
  const secrets = call.by === 'user' ? await warnOfSecrets(core, cluster, app) : '';
  const prompt = `This stops ${app} on ${cluster.name} and permanently deletes its releases, configuration, domains and logs.${kept} ${secrets}Type ${app} to confirm.`;
  if (call.by === 'user' && !(await confirmByTyping(app, `Destroy App ${app}`, prompt))) return;
  await withProgress(`Destroying ${app} on ${cluster.name}`, (context) => core.apps.destroy(cluster.id, app, context));
  tell(call, `${app} is destroyed.${kept}`);
});

/** Creates an app without a release. Resolves with its name for an API caller. */
const createApp: Command = async (services, call) => {
  if (call.by === 'apiCaller') call.args.allow('cluster', 'app');
  const cluster = await findPlatform(services, call, 'On which cluster do you want to create the app?');
  if (cluster === undefined) return undefined;
  const core = await services.operator.get();
  const rules = core.apps.rulesOf(cluster.id);
  const name =
    call.by === 'apiCaller' ? (call.args.has('app') ? call.args.string('app') : undefined) : await askForName(rules);
  if (call.by === 'user' && name === undefined) return undefined;
  const title = name === undefined ? 'Creating an app' : `Creating ${name}`;
  const { id } = await withProgress(title, (context) => core.apps.create(cluster.id, name, context));
  if (call.by === 'apiCaller') return id;
  void offerDeploy(`Created ${id}. It has no address until you deploy it.`, appTarget(cluster, { name: id }));
  return undefined;
};

/** Suggests the name of the open folder. */
async function askForName(rules: AppRules): Promise<string | undefined> {
  const folder = vscode.workspace.workspaceFolders?.[0]?.name;
  return await askForAppName({ rules, title: 'Create App', value: (folder && suggestAppName(rules, folder)) ?? '' });
}

export const appCommands: Readonly<Record<string, Command>> = {
  'deis.app.create': createApp,
  'deis.app.open': openApp,
  'deis.app.scale': scaleApp,
  'deis.app.setConfig': setConfig,
  'deis.app.settings': appSettings,
  'deis.app.trustProxy': trustProxy,
  'deis.app.addDomain': addDomain,
  'deis.app.removeDomain': removeDomain,
  'deis.app.updateValues': updateVariables,
  'deis.https.enable': enableHttps,
  'deis.https.disable': disableHttps,
  'deis.https.showCertificates': showCertificates,
  'deis.app.rollBack': rollBack,
  'deis.app.stopReleaseCommand': stopReleaseCommand,
  'deis.app.showLogs': showLogs,
  'deis.app.run': runInApp,
  'deis.app.runJob': runJob,
  'deis.app.destroy': destroyApp,
};
