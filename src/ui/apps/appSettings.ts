import * as v from 'valibot';
import { SETTING_LIMITS } from '../../core/defaults/apps';
import type { AppPath } from '../../core/model/apps/appPaths';
import { withoutWildcards } from '../../core/model/apps/wildcards';
import type { App, AppDetails } from '../../core/model/cluster/apps';
import { cleanDomain } from '../../core/model/apps/appRules';
import {
  DEFAULT_SETTINGS,
  STICKY_CHANGES,
  type AppSettings,
  type SettingName,
} from '../../core/model/apps/appSettings';
import { invalidInput } from '../../core/model/errors';
import { joinNames } from '../../core/model/format';
import { anyObject, Arguments } from '../arguments';
import { appCommand } from '../calls/frames';
import { openWarning } from '../checks/showWarning';
import { applyCertificateArgument, askForOwnCertificate, ownCertificateItem } from '../https/ownCertificate';
import { addDomain } from '../router/domains';
import {
  askForCallers,
  describeCallers,
  describeGaps,
  readCallersArgument,
  replaceCallers,
  reportCallers,
} from '../calls/allowedCallers';
import { describeAppSettings } from './describeAppSettings';
import { describeModes } from './describeModes';
import { askAndChangeMode, changeModes, MODE_ARGUMENTS, readModeChanges, reportModes } from './modes';
import { choose, tell } from '../dialogs';
import { withProgress } from '../progress';
import { appTarget, type Call } from '../target';
import { offerDeploy, type FoundApp } from '../calls/findApp';
import { askForChange, type SettingsOfApp } from './settingQuestions';
import { withConsent } from '../calls/consent';
import { followDomain } from '../calls/newAddresses';

/** A user changes one setting at a time. An API caller changes any number, and gets all settings back. */
export const appSettings = appCommand(
  {
    verb: 'change the settings of',
    allow: [...Object.keys(DEFAULT_SETTINGS), ...MODE_ARGUMENTS, 'stickyOnCookie', 'certificate', 'allowedCallers'],
  },
  async (found, call, services) => {
    const followPrimary = async ({ primaryDomain: domain }: Partial<AppSettings>) =>
      typeof domain === 'string'
        ? await followDomain(services, call, found.cluster, { app: found.app, kind: 'primary', domain })
        : undefined;
    if (call.by === 'apiCaller') {
      const changes = readChanges(call.args);
      const callers = readCallersArgument(found, call.args);
      // First, so that an app which this call makes public has its password by then.
      const changed = await changeModes(call, found, readModeChanges(call.args));
      const ofCertificate = await applyCertificateArgument(found, call.args);
      const erased = Object.keys(changes).length > 0 ? await change(call, found, changes) : undefined;
      const ofCallers = callers === undefined ? [] : await replaceCallers(found, callers);
      const now = await read(found);
      const settings = { ...now.settings, ...reportModes(now.modes, changed), ...reportCallers(now.callers) };
      // An API caller may pass the result back, and can't set this.
      delete settings.prefersHttps;
      const warnings = [
        ...changed.warnings,
        ...ofCallers,
        ...(callers ? describeGaps(now.callers) : []),
        ofCertificate,
        erased?.warning,
        await followPrimary(changes),
      ].filter((text) => text !== undefined);
      return warnings.length === 0 ? settings : { ...settings, warning: warnings.join(' ') };
    }
    const warning = call.target?.app?.warning;
    if (warning !== undefined) {
      await openWarning(found, warning);
      return undefined;
    }
    const { cluster, app } = found;
    const current = await read(found);
    const title = `Settings of ${app} on ${cluster.name}`;
    const chooseSetting = async () =>
      await choose(
        [
          ...describeModes(current.modes),
          ...describeAppSettings(current.settings, await current.readPublicPaths()),
          describeCallers(current.callers),
          domainsItem(current.domains),
          ownCertificateItem(current.certificates),
        ],
        { title },
      );
    const name = call.target?.app?.setting ?? (await chooseSetting())?.name;
    if (name === undefined) return undefined;
    if (name === 'domains') return await addDomain(services, { ...call, target: appTarget(cluster, { name: app }) });
    if (name === 'certificate') {
      await askForOwnCertificate(found, current.certificates);
      return undefined;
    }
    if (name === 'allowedCallers') {
      await askForCallers(found, current.callers, await current.listApps());
      return undefined;
    }
    if (name === 'password' || name === 'jobs' || name === 'maintenance') {
      await askAndChangeMode(services, call, found, name, current.modes);
      return undefined;
    }
    const changes = await askForChange(name, current);
    if (changes === undefined) return undefined;
    await change(call, found, changes);
    if (name === 'buildValues' || name === 'commands')
      void offerDeploy(
        `The ${name === 'commands' ? name : 'build-time variables'} of ${app} take effect with a new deploy.`,
        appTarget(cluster, { name: app }),
      );
    else tell(call, `Changed the settings of ${app}.`);
    await followPrimary(changes);
    return undefined;
  },
);

const change = (call: Call, { core, cluster, app }: FoundApp, changes: Partial<AppSettings>) =>
  withConsent(call, { core, cluster }, `Changing the settings of ${app} on ${cluster.name}`, (context) =>
    core.apps.setSettings(cluster.id, app, changes, context),
  );

const domainsItem = (domains: readonly string[]) =>
  ({
    name: 'domains',
    label: 'Domains',
    description: joinNames(domains, 3) || 'none of its own',
    detail: 'Adds a domain, or a wildcard such as *.shop.example.',
  }) as const;

async function read({ core, cluster, app }: FoundApp): Promise<
  SettingsOfApp &
    Required<Pick<AppDetails, 'domains' | 'certificates'>> & {
      modes: AppDetails['modes'];
      callers: AppDetails['callers'];
      listApps: () => Promise<App[]>;
    }
> {
  const {
    settings,
    domains,
    certificates = [],
    configNames,
    modes,
    callers,
  } = await withProgress(`Reading ${app}`, ({ signal }) => core.apps.readDetails(cluster.id, app, signal));
  if (settings === undefined)
    throw invalidInput(`The apps of ${cluster.name} have no settings. Only Docker Swarm offers them.`);
  const hosts = [...withoutWildcards(domains), ...(cluster.domain === undefined ? [] : [`${app}.${cluster.domain}`])];
  const listApps = () => withProgress('Reading the apps', ({ signal }) => core.apps.list(cluster.id, signal));
  const listOtherApps = async () => (await listApps()).map(({ id }) => id).filter((id) => id !== app);
  const readPublicPaths = async () => (await listApps()).find(({ id }) => id === app)?.publicPaths ?? [];
  return {
    app,
    settings,
    domains,
    certificates,
    hosts,
    configNames,
    modes,
    callers,
    listApps,
    listOtherApps,
    readPublicPaths,
  };
}

function readPaths(args: Arguments): AppPath[] {
  const list = v.message(v.array(anyObject()), 'a list such as [{ "prefix": "/api", "app": "shop-api" }]');
  return args.read('paths', list).map((each) => {
    const path = new Arguments({ ...each }).allow('prefix', 'app', 'strip');
    return {
      prefix: path.string('prefix'),
      app: path.string('app'),
      ...(path.boolean('strip', false) && { strip: true }),
    };
  });
}

function readChanges(args: Arguments): Partial<AppSettings> {
  const { least: min, most: max } = SETTING_LIMITS.memoryMb;
  const readers: { [Name in SettingName]: (name: string) => AppSettings[Name] } = {
    memoryMb: (name) => args.integer(name, { min, max, fallback: min }),
    healthCheck: (name) => args.string(name),
    buildValues: (name) => args.strings(name),
    stickySessions: (name) => args.boolean(name, false),
    compression: (name) => args.boolean(name, false),
    primaryDomain: (name) => cleanDomain(args.string(name)),
    refuseStalePushes: (name) => args.boolean(name, false),
    isPrivate: (name) => args.boolean(name, false),
    commands: (name) => args.strings(name),
    internalName: (name) => args.string(name),
    paths: () => readPaths(args),
  };
  const names = (Object.keys(readers) as SettingName[]).filter((name) => args.has(name));
  const changes = Object.fromEntries(
    names.map((name) => [name, args.value(name) === null ? DEFAULT_SETTINGS[name] : readers[name](name)]),
  );
  if (args.has('stickyOnCookie')) return { ...changes, stickyOnCookie: args.boolean('stickyOnCookie', true) };
  // On its own, this argument has always meant that all requests rotate.
  return args.value('stickySessions') === false ? { ...changes, ...STICKY_CHANGES.off } : changes;
}
