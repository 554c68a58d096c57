import * as vscode from 'vscode';
import { describeDataAtRisk, URL_SCHEMES, type UrlScheme } from '../../core/model/data/database';
import { appOfDatabase, additionalNameOf, variableOf } from '../../core/model/data/databaseNames';
import { invalidInput } from '../../core/model/errors';
import { databaseCommand } from '../calls/findData';
import { AppCommandTerminal } from '../terminals/commandTerminal';
import type { FoundApp } from '../calls/findApp';
import type { Command } from '../calls/services';
import { confirmByTyping } from '../confirmLoss';
import { choose, showInfo, tell } from '../dialogs';
import { withProgress } from '../progress';
import { openClusterTerminal } from '../terminals/clusterTerminal';
import { addDatabase } from './addDatabase';
import { withConsent } from '../calls/consent';
import { MAX_PORT } from '../../core/model/network';

/** An API caller passes `sql`, and gets the exit code and the output instead of a terminal. */
const openPsql = databaseCommand({ verb: 'open', allow: ['sql'] }, async ({ core, cluster, app }, call) => {
  if (call.by === 'apiCaller') {
    const sql = call.args.string('sql');
    return await withProgress(`Running SQL in the database of ${app}`, (context) =>
      core.databases.runPsql(cluster.id, app, sql, context),
    );
  }
  const pty = new AppCommandTerminal();
  const options = { name: `psql: ${app}`, pty, iconPath: new vscode.ThemeIcon('database'), isTransient: true };
  openClusterTerminal(core, { clusterId: cluster.id }, options);
  await pty.run(async (context) => (await core.databases.runPsql(cluster.id, app, pty, context)).exitCode);
  return undefined;
});

const connect = databaseCommand({ verb: 'connect to', allow: ['port'] }, async ({ core, cluster, app }, call) => {
  const wanted =
    call.by === 'apiCaller' && call.args.has('port')
      ? call.args.integer('port', { min: 1, max: MAX_PORT, fallback: 0 })
      : undefined;
  const { url, port } = await withProgress(`Connecting to the database of ${app}`, ({ signal }) =>
    core.databases.connect(cluster.id, app, signal, wanted),
  );
  if (call.by === 'apiCaller') return { url, port };
  const remote =
    vscode.env.remoteName === undefined
      ? ''
      : ' That port is on the remote computer; forward it in the Ports view to use it here.';
  const { host, username, pathname } = new URL(url);
  const message = `The database of ${app} is at ${host} until you disconnect or close this window. Connect as the user ${username} to the database ${pathname.slice(1)}.${remote}`;
  void showInfo(message, 'Copy URL with Password').then(async (chosen) => {
    if (chosen !== undefined) await vscode.env.clipboard.writeText(url);
  });
  return undefined;
});

const disconnect = databaseCommand({ verb: 'disconnect from' }, ({ core, cluster, app }) => {
  core.databases.disconnect(cluster.id, app);
});

const enableVector = databaseCommand({ verb: 'turn on pgvector in' }, async ({ core, cluster, app }, call) => {
  await withProgress(`Turning on pgvector for ${app}`, async (context) => {
    await core.databases.ensureExists(cluster.id, app, context.signal);
    await core.ask(cluster.id, 'databases', 'enableVector', { app }, context);
  });
  tell(call, `pgvector is on in the database of ${app}.`);
});

const SCHEME_HINTS: Readonly<Record<UrlScheme, string>> = {
  postgresql: 'SQLAlchemy needs this form. New databases get it.',
  postgres: 'For a client that knows only the short form.',
};

async function askForScheme({ cluster, app }: FoundApp): Promise<UrlScheme | undefined> {
  const current = cluster.database?.databases.find((each) => each.app === app)?.scheme;
  const items = URL_SCHEMES.map((scheme) => ({
    label: `${scheme}://`,
    description: scheme === current ? 'current' : '',
    detail: SCHEME_HINTS[scheme],
    scheme,
  }));
  const title = `${variableOf(additionalNameOf(app))} of ${appOfDatabase(app)} on ${cluster.name}`;
  return (await choose(items, { title, placeHolder: "A change restarts the app's processes" }))?.scheme;
}

const setScheme = databaseCommand({ verb: 'change the URL of', allow: ['scheme'] }, async (found, call) => {
  const { core, cluster, app } = found;
  if (call.by === 'apiCaller' && !call.args.has('scheme'))
    throw invalidInput(`"scheme" must be one of ${URL_SCHEMES.join(', ')}, but is missing.`);
  const scheme =
    call.by === 'apiCaller' ? call.args.oneOf('scheme', URL_SCHEMES, 'postgresql') : await askForScheme(found);
  if (scheme === undefined) return undefined;
  const erased = await withConsent(call, found, `Restarting ${appOfDatabase(app)} with ${scheme}://`, (context) =>
    core.databases.setUrlScheme(cluster.id, app, scheme, context),
  );
  tell(call, `${variableOf(additionalNameOf(app))} of ${appOfDatabase(app)} begins with ${scheme}://.`);
  return erased;
});

const destroy = databaseCommand(
  { verb: 'destroy', confirms: 'Destroying a database' },
  async ({ core, cluster, app }, call) => {
    if (call.by === 'user') {
      const server = await withProgress(`Checking ${cluster.name}`, ({ signal }) =>
        core.databases.read(cluster.id, signal),
      );
      const database = server?.databases.find((each) => each.app === app);
      const loss = describeDataAtRisk({
        databases: [database ?? { app }],
        lastBackupAt: server?.backups?.lastAt,
        isCurrent: true,
      });
      const restart =
        database?.state === 'attached'
          ? ` The app restarts without ${variableOf(additionalNameOf(app))}, and without the variables that refer to this database.`
          : '';
      const prompt = `${loss}${restart} Type ${app} to destroy it on ${cluster.name}.`;
      if (!(await confirmByTyping(app, `Destroy Database of ${app} on ${cluster.name}`, prompt))) return undefined;
    }
    const erased = await withConsent(
      call,
      { core, cluster },
      `Destroying the database of ${app} on ${cluster.name}`,
      (context) => core.databases.destroy(cluster.id, app, context),
    );
    tell(call, `The database of ${app} on ${cluster.name} is destroyed.`);
    return erased;
  },
);

export const databaseCommands: Readonly<Record<string, Command>> = {
  'deis.database.add': addDatabase,
  'deis.database.openPsql': openPsql,
  'deis.database.connect': connect,
  'deis.database.disconnect': disconnect,
  'deis.database.enableVector': enableVector,
  'deis.database.setUrlScheme': setScheme,
  'deis.database.destroy': destroy,
};
