/** The commands that only show something: apps, info and releases. Scripts read the JSON, so its fields keep their names. */
import { nameDrift, summarizeFile } from '../../core/deploy/file/drift';
import { APP_FILE } from '../../core/model/apps/appFile';
import { withoutDismissed } from '../../core/model/apps/checks';
import { modesForApiCallers, nameModes } from '../../core/model/apps/modes';
import { formatMb, joinNames } from '../../core/model/format';
import { describeIncident } from '../../core/model/apps/health';
import { internalAddress } from '../../core/model/cluster/names';
import { describeFailedRequests } from '../../core/model/apps/traffic';
import { hideInCause } from '../../core/hiding/hideInCause';
import type { App, Release } from '../../protocol';
import { withDatabase } from '../apps/variables/databaseVariables';
import { printerOf } from '../apps/variables/hideOutput';
import { scaleWithoutPause } from '../apps/releases/pause';
import { namingOf } from '../cluster/connectionHolders';
import { readTroubles } from '../cluster/peers';
import { settingsOf } from '../cluster/appRecord';
import { readRelease } from '../cluster/releaseRecord';
import type { State } from '../cluster/state';
import { warnOfTrouble } from '../database/server/appTroubles';
import { addressesOf } from '../git/addresses';
import { TerminalAdvice } from '../git/terminalAdvice';
import { showBackups, showJobs, timeOf } from './backupsAndJobs';
import { showDomains } from './domains';
import { describeModes } from './modes';
import type { Operation } from './operation';
import type { RequestOf, TerminalResult } from './request';
import { showSlowPaths } from './slowPaths';
import { asTable } from './usage';

const asJson = (value: unknown): TerminalResult => ({ lines: JSON.stringify(value, undefined, 2).split('\n') });

const releaseOf = ({ version, summary, createdAt, by, canRollBack }: Release) => ({
  version,
  summary,
  createdAt: timeOf(createdAt),
  by: by ?? null,
  canRollBack,
});

const describeScale = (scale: App['scale']): string =>
  Object.entries(scale)
    .map(([type, count]) => `${type}=${count}`)
    .join(' ') || 'not deployed';

function warnOfRejected({ rejectedVersion, releases: [release] }: App): string[] {
  if (rejectedVersion === undefined) return [];
  const change = rejectedVersion === release?.version ? 'A change' : `The change to v${rejectedVersion}`;
  return [`${change} has failed, but processes of it still serve, until the cluster has replaced them.`];
}

/** `hide` is for the sentences that quote the app. */
function listWarnings(app: App, hide = (text: string): string => text): string[] {
  const { isFailing, requestFailures, incidents = [], warnings, isPaused } = app;
  return [
    ...(isPaused === true ? ['The app was restored, and is paused until the old cluster is gone.'] : []),
    ...(isFailing === true ? ['All processes of a type fail their health check or keep ending.'] : []),
    ...warnOfRejected(app),
    ...(requestFailures === undefined ? [] : [`${describeFailedRequests(requestFailures)}.`]),
    ...incidents.map(({ type, number, kind, detail }) => `${type}.${number}: ${describeIncident(kind)}. ${detail}`),
    ...showDomains(app).warnings,
    ...withoutDismissed(warnings).map(({ text }) => hide(text)),
  ];
}

const describeSettings = (app: App | undefined): string =>
  (app === undefined ? [] : [...nameModes(app.modes), ...showDomains(app).notes]).join(', ') || 'none';

export function listApps(state: State, live: readonly App[], { json }: RequestOf<'apps'>): TerminalResult {
  const apps = live.map((app) => ({
    name: app.name,
    release: app.releases[0]?.version ?? null,
    scale: app.scale,
    addresses: addressesOf(state, app.name),
    warnings: listWarnings(app).length,
    modes: modesForApiCallers(app.modes),
    ...showDomains(app).json,
  }));
  if (json) return asJson(apps);
  const rows = apps.map(({ name, release, scale, addresses, warnings }, index) => [
    name,
    release === null ? 'none' : `v${release}`,
    describeScale(scale),
    `${warnings}`,
    addresses[0] ?? 'none',
    describeSettings(live[index]),
  ]);
  return { lines: asTable([['APP', 'RELEASE', 'PROCESSES', 'WARNINGS', 'ADDRESS', 'NOTES'], ...rows]) };
}

export async function showInfo(operation: Operation, app: App, { json }: RequestOf<'info'>): Promise<TerminalResult> {
  const { agent, state, app: record } = operation;
  const data = await readRelease(record.releases[0]);
  const { hide } = printerOf(state, record, data);
  const advice = new TerminalAdvice(app.name);
  const [release] = app.releases;
  const hostnameOf = (node: string | undefined): string | null =>
    agent.view.known.members.find(({ address }) => address === node)?.hostname ?? null;
  // The entry of a release that an older agent has made lacks this.
  const file = summarizeFile(data.build?.record, data.config);
  const jobs = showJobs(app);
  const domains = showDomains(app);
  const backups = showBackups(state, record);
  const ofAllApps = record.database?.url === undefined ? [] : readTroubles(agent.peers, '');
  const troubles = [...readTroubles(agent.peers, app.name), ...ofAllApps];
  const slow = await showSlowPaths(agent, app.name, hide);
  const info = {
    name: app.name,
    addresses: addressesOf(state, app.name),
    internalAddress: internalAddress(app.name),
    ...domains.json,
    release: release === undefined ? null : releaseOf(release),
    changeInProgress: app.busyWith ?? null,
    modes: modesForApiCallers(app.modes),
    scale: app.scale,
    memoryMb: app.memoryMb ?? null,
    processes: app.processes.map(({ node, ...process }) => ({ ...process, node: hostnameOf(node) })),
    warnings: [
      ...troubles.map((trouble) => warnOfTrouble(trouble, namingOf(state.apps))),
      ...listWarnings(app, (text) => advice.addTo(hideInCause(text, hide))),
    ],
    slowPaths: slow.json,
    jobs: jobs.json,
    backups: backups.json,
    valueNames: Object.keys(withDatabase(record, data).config).sort(),
    differsFromFile: file === undefined ? [] : nameDrift(file, settingsOf(record), scaleWithoutPause(record)),
  };
  if (json) return asJson(info);
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [`${title}: none`] : [`${title}:`, ...lines.map((line) => `  ${line}`)];
  const by = release?.by === undefined ? '' : `, by ${release.by}`;
  const processes = info.processes.map((each) => [
    `${each.type}.${each.number}`,
    `v${each.version}`,
    each.state,
    each.node ?? '',
  ]);
  return {
    lines: [
      `App: ${app.name}`,
      `Address: ${info.addresses.join(' ') || `none. Other apps reach it at ${info.internalAddress}`}`,
      ...domains.lines,
      `Release: ${release === undefined ? 'none' : `v${release.version}, ${release.summary}, ${timeOf(release.createdAt)}${by}`}`,
      ...(app.busyWith === undefined ? [] : [`Change in progress: ${app.busyWith}`]),
      `Processes: ${describeScale(app.scale)}`,
      ...asTable(processes).map((line) => `  ${line}`),
      ...(app.memoryMb === undefined ? [] : [`Memory: ${formatMb(app.memoryMb)}, for all its processes together`]),
      ...describeModes(app),
      ...section('Warnings', info.warnings),
      ...section('Slowest paths of the last hour', slow.lines),
      ...section('Certificates', domains.certificates),
      ...section('Scheduled jobs', jobs.lines),
      ...section('Last backups', backups.lines),
      `Names of variables: ${joinNames(info.valueNames, Infinity) || 'none'}`,
      ...(file === undefined
        ? []
        : [`Differs from ${APP_FILE} in: ${joinNames(info.differsFromFile, Infinity) || 'nothing'}`]),
    ],
  };
}

export function listReleases(app: App, { json }: RequestOf<'releases'>): TerminalResult {
  const releases = app.releases.map(releaseOf);
  if (json) return asJson(releases);
  const rows = releases.map(({ version, createdAt, canRollBack, by, summary }, index) => [
    `v${version}`,
    createdAt,
    index === 0 ? 'current' : canRollBack ? 'possible' : 'no image',
    by ?? '',
    summary,
  ]);
  return { lines: asTable([['RELEASE', 'TIME', 'ROLLBACK', 'BY', 'CHANGE'], ...rows]) };
}
