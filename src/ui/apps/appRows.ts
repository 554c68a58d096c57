import * as vscode from 'vscode';
import { appRedisRows } from '../redis/redisRows';
import { hasAbility } from '../../core/model/cluster/abilities';
import { APP_FILE } from '../../core/model/apps/appFile';
import { describePublicPaths } from '../../core/model/apps/appPaths';
import { nameModes } from '../../core/model/apps/modes';
import {
  appsToShow,
  hasPlatform,
  type App,
  type AppDetails,
  type AppRelease,
  type ClusterApps,
} from '../../core/model/cluster/apps';
import { formatMb, joinNames } from '../../core/model/format';
import { internalAddress } from '../../core/model/cluster/names';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import { menuSuffix } from '../needs';
import { platformWords } from '../platformWords';
import { appTarget, Target } from '../target';
import { ago, lastSeen, READING } from '../words';
import { healthsOf, processesOf, summarizeProcesses, type ShownProcess } from './appProcesses';
import { describeIncidents, healthsOfIncidents, incidentRows, failedRequestRows } from '../health/incidentRows';
import { describeDataAtRisk, describeWarnings, healthsOfWarnings, warningRows } from '../checks/warningRows';
import { appSettingsRows } from './appSettingsRows';
import { describeHttps, explainHttps, updateVariablesRows } from '../https/appHttps';
import { configRow } from './configRow';
import { domainsRow } from '../router/domainsRow';
import { describeFolderTrouble, folderRows, healthsOfFolder } from '../folders/folderRows';
import { groupIcon, UNIT_ICONS } from '../rows/icons';
import { Row, fitParts } from '../rows/row';
import { tooltip } from '../rows/tooltip';
import { summarizeUnits, worstHealth } from '../rows/unitSummary';
import { appDatabaseRows } from '../database/databaseRows';
import { describeJobTrouble, healthsOfJobs, jobRows } from '../jobs/jobRows';

/** Older releases are offered by Roll Back. */
const MAX_RELEASES = 20;

/** The Apps section of a cluster. Undefined without a running platform. */
export function appsRow(cluster: ClusterSnapshot, operator: Operator): Row | undefined {
  if (!hasPlatform(cluster)) return undefined;
  const known = operator.apps.appsOf(cluster.id);
  const apps = appsToShow(known?.apps ?? [], known !== undefined && known.problem === undefined, cluster);
  const newApps = operator.deploys.building(cluster.id).filter((name) => !apps.some(({ id }) => id === name));
  const total = apps.length + newApps.length;
  const healths = apps.flatMap(({ id }) => shownProcesses(cluster, operator, id).map(({ health }) => health));
  return new Row({
    id: `${cluster.id}/apps`,
    label: 'Apps',
    description: describeApps(cluster, known, total),
    icon: groupIcon(
      'package',
      worstHealth([...healths, ...apps.flatMap(healthsOfIncidents), ...apps.flatMap(healthsOfWarnings)]),
    ),
    context: 'apps',
    target: new Target(cluster.id),
    tooltip: tooltip(
      'Apps',
      [['Processes', healths.length === 0 ? undefined : summarizeUnits(healths)]],
      'Deploy a folder or an image as an app. The platform runs its processes on several nodes.',
      known?.problem,
    ),
    isExpanded: true,
    children: () => [
      ...(known?.needsLogin === true ? [loginRow(cluster)] : []),
      ...apps.map((app) => appRow(cluster, operator, app)),
      ...newApps.map((name) => newAppRow(cluster, name)),
      ...(known !== undefined && known.problem === undefined && total === 0 ? [firstDeployRow(cluster)] : []),
    ],
  });
}

/** All rows of an app count the same processes. */
const shownProcesses = (cluster: ClusterSnapshot, { apps }: Operator, app: string): ShownProcess[] =>
  processesOf(cluster, app, apps.currentDetailsOf(cluster.id, app)?.processes);

function describeApps(cluster: ClusterSnapshot, known: ClusterApps | undefined, number: number): string {
  if (known === undefined) return READING;
  const apps = number === 0 ? 'none' : String(number);
  if (known.needsLogin === true) return 'not logged in';
  if (known.problem === undefined) return apps;
  if (known.seenAt === undefined) return platformWords(cluster).appsUnavailable;
  const seen = lastSeen(known);
  return seen === undefined ? apps : `${apps} · seen ${seen}`;
}

const firstDeployRow = (cluster: ClusterSnapshot): Row =>
  new Row({
    id: `${cluster.id}/apps/first`,
    label: 'Deploy your first app…',
    icon: new vscode.ThemeIcon('cloud-upload'),
    context: 'firstApp',
    target: new Target(cluster.id),
    tooltip: 'Click to deploy the open folder, the sample app or an image.',
    command: { command: 'deis.app.deploy', title: 'Deploy App', arguments: [new Target(cluster.id)] },
  });

const loginRow = (cluster: ClusterSnapshot): Row =>
  new Row({
    id: `${cluster.id}/apps/login`,
    label: 'Log in as administrator…',
    icon: new vscode.ThemeIcon('key'),
    context: 'appsLogin',
    target: new Target(cluster.id),
    tooltip: 'No administrator login for the platform is stored on this computer. Click to log in.',
    command: { command: 'deis.admin.logIn', title: 'Log In as Administrator', arguments: [new Target(cluster.id)] },
  });

const BUILDING_ICON = new vscode.ThemeIcon('loading~spin');

/** An app during its first deploy, before the platform lists it. */
const newAppRow = (cluster: ClusterSnapshot, name: string): Row =>
  new Row({
    id: `${cluster.id}/newApp/${name}`,
    label: name,
    description: 'building',
    icon: BUILDING_ICON,
    tooltip: `${name} is being deployed for the first time.`,
    screenReaderText: 'App',
  });

function describeVisibility({ isPrivate, publicPaths }: App): string[] {
  if (isPrivate !== true) return [];
  return [publicPaths === undefined ? 'private' : `public at ${describePublicPaths(publicPaths)}`];
}

function describeAddress({ id, isPrivate, publicPaths }: App, hostOf: (app: string) => string | undefined) {
  if (isPrivate !== true) return hostOf(id);
  if (publicPaths === undefined) return 'none, because the app is private';
  const addresses = publicPaths.map(({ prefix, app }) => (hostOf(app) ?? app) + prefix);
  return `${addresses.join(', ')}, through which every visitor reaches the app`;
}

function appRow(cluster: ClusterSnapshot, operator: Operator, app: App): Row {
  const processes = shownProcesses(cluster, operator, app.id);
  const healths = healthsOf(app, processes);
  const port = operator.apps.appsOf(cluster.id)?.localPort;
  const hostOf = (name: string) => cluster.domain && `${name}.${cluster.domain}${port === undefined ? '' : `:${port}`}`;
  const isBuilding = operator.deploys.building(cluster.id).includes(app.id);
  const memory = app.memoryMb === undefined ? undefined : formatMb(app.memoryMb);
  return new Row({
    id: `${cluster.id}/app/${app.id}`,
    label: app.id,
    description: [
      ...describeDataAtRisk(app),
      ...nameModes(app.modes),
      ...(isBuilding ? ['building'] : []),
      ...describeFolderTrouble(app),
      ...describeIncidents(app),
      ...describeJobTrouble(app),
      ...describeWarnings(app),
      healths.length === 0 ? 'no processes' : summarizeProcesses(cluster, app, processes),
      ...describeHttps(cluster, app),
      ...describeVisibility(app),
      ...(app.isPaused === true ? ['paused'] : []),
      ...(app.differsFromFile ? [`differs from ${APP_FILE} in ${joinNames(app.differsFromFile)}`] : []),
      ...(memory === undefined ? [] : [memory]),
    ].join(' · '),
    icon: isBuilding
      ? BUILDING_ICON
      : groupIcon(
          'package',
          worstHealth([
            ...healths,
            ...healthsOfIncidents(app),
            ...healthsOfJobs(app),
            ...healthsOfFolder(app),
            ...healthsOfWarnings(app),
          ]),
        ),
    context: `app${menuSuffix(cluster)}`,
    target: appTarget(cluster, { name: app.id }),
    tooltip: tooltip(app.id, [
      ['Processes', healths.length === 0 ? 'none' : summarizeUnits(healths)],
      ['Memory', memory && `about ${memory}, for all its processes together`],
      ['Staging copy of', app.copyOf],
      ['Owner', app.owner === '' ? undefined : app.owner],
      ['Address', describeAddress(app, hostOf)],
      ['HTTPS', explainHttps(cluster, app)],
      ['For other apps', hasAbility(cluster, 'appSettings') ? internalAddress(app.id) : undefined],
      [`Differs from ${APP_FILE}`, app.differsFromFile && joinNames(app.differsFromFile, Infinity)],
    ]),
    screenReaderText: 'App',
    // The details are read while the row is open.
    children: () => {
      const details = operator.apps.detailsOf(cluster.id, app.id);
      const isUnreadable = details === undefined && operator.apps.appsOf(cluster.id)?.problem !== undefined;
      const detailRows = [
        releasesRow(cluster, app.id, details),
        domainsRow(cluster, app, details),
        configRow(cluster, app.id, details),
      ];
      return [
        ...failedRequestRows(cluster, app),
        ...incidentRows(cluster, app),
        ...warningRows(cluster, app),
        ...updateVariablesRows(cluster, app),
        ...typeRows(cluster, app, processes),
        ...jobRows(cluster, app),
        ...detailRows.map((row) => (isUnreadable ? new Row({ ...row.facts, description: 'unknown' }) : row)),
        ...appDatabaseRows(cluster, operator, app.id),
        ...appRedisRows(cluster, app.id),
        ...folderRows(cluster, app),
        ...appSettingsRows(cluster, app, details),
      ];
    },
  });
}

function typeRows(cluster: ClusterSnapshot, app: App, processes: readonly ShownProcess[]): Row[] {
  const types = new Set([...Object.keys(app.structure), ...processes.map(({ type }) => type)]);
  return [...types].sort().map((type) => {
    const own = processes.filter((process) => process.type === type);
    const healths = healthsOf(app, own, type);
    const idle = (app.structure[type] ?? 0) === 0 ? 'scaled to 0' : 'paused';
    return new Row({
      id: `${cluster.id}/app/${app.id}/processes/${type}`,
      label: type,
      description: healths.length === 0 ? idle : summarizeProcesses(cluster, app, own, type),
      icon: groupIcon('server-process', worstHealth(healths)),
      context: 'appProcesses',
      target: appTarget(cluster, { name: app.id, processType: type }),
      tooltip: tooltip(`${type} processes of ${app.id}`, [['State', summarizeUnits(healths)]]),
      screenReaderText: 'Processes',
      ...(own.length === 0
        ? {}
        : { isExpanded: true, children: () => own.map((process) => processRow(cluster, process)) }),
    });
  });
}

function processRow(cluster: ClusterSnapshot, process: ShownProcess): Row {
  const { app, type, number, release, node, machineId, health, state, unit } = process;
  const place = [node, release].filter((part) => part !== undefined);
  return new Row({
    id: `${cluster.id}/app/${app}/process/${release}.${type}.${number}/${machineId ?? ''}`,
    label: `${type}.${number}`,
    // A problem comes first, because a narrow sidebar cuts off the end.
    description: health === 'running' ? place.join(' · ') : fitParts([state, ...place], 26),
    icon: UNIT_ICONS[health],
    context: `appProcess${menuSuffix(cluster)}`,
    target: new Target(cluster.id, node, unit, { name: app, processType: type }),
    tooltip: tooltip(`${app} ${type}.${number}`, [
      ['State', state],
      ['Node', node],
      ['Release', release],
      ['Unit', unit],
    ]),
    screenReaderText: `Process, ${state}`,
  });
}

function releasesRow(cluster: ClusterSnapshot, app: string, details: AppDetails | undefined): Row {
  const [newest] = details?.releases ?? [];
  return new Row({
    id: `${cluster.id}/app/${app}/releases`,
    label: 'Releases',
    description: details === undefined ? READING : newest === undefined ? 'none' : `v${newest.version}`,
    icon: new vscode.ThemeIcon('history'),
    context: `appReleases${menuSuffix(cluster)}`,
    target: appTarget(cluster, { name: app }),
    tooltip: 'Every deploy and every configuration change creates a release. Roll Back runs an earlier one again.',
    ...(details === undefined || newest === undefined
      ? {}
      : {
          children: () =>
            details.releases.slice(0, MAX_RELEASES).map((release) => releaseRow(cluster, app, release, details)),
        }),
  });
}

function releaseRow(
  cluster: ClusterSnapshot,
  app: string,
  { version, summary, createdAt, by }: AppRelease,
  { releases, withImage }: AppDetails,
): Row {
  const isCurrent = version === releases[0]?.version;
  const when = createdAt === undefined ? undefined : ago(createdAt);
  return new Row({
    id: `${cluster.id}/app/${app}/release/${version}`,
    label: `v${version}`,
    description: [isCurrent ? 'current' : undefined, summary, by && `by ${by}`, when]
      .filter((part) => part)
      .join(' · '),
    icon: new vscode.ThemeIcon(isCurrent ? 'pass' : 'circle-outline'),
    // Roll Back is offered for earlier releases that have an image.
    context: isCurrent || !withImage.includes(version) ? 'appReleaseFixed' : 'appRelease',
    target: appTarget(cluster, { name: app, release: version }),
    tooltip: tooltip(
      `Release v${version} of ${app}`,
      [
        ['Created', when],
        ['By', by],
      ],
      summary,
    ),
  });
}
