/** Turns a password, paused work and maintenance on and off. It takes no lock, so a site can be closed in the middle of a deploy. */
import { randomInt } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { STOP_SECONDS } from '../../core/defaults/apps';
import { hasGate, pausesWork, type ChangedModes, type ModeChanges } from '../../core/model/apps/modes';
import { joinNames } from '../../core/model/format';
import type { Input } from '../../protocol';
import { noSuchApp, updateApp, type AppRecord } from '../cluster/appRecord';
import type { ModesRecord } from '../cluster/modesRecord';
import { readReported } from '../cluster/peers';
import { readState, type State } from '../cluster/state';
import { AgentError, hasCode, messageOf } from '../errors';
import { ownAddresses } from '../git/addresses';
import { describeJobs } from '../jobs/definitions/describeJobs';
import { OWNER_PATH } from '../router/gateRules';
import { gateChangedAt, newKey } from '../router/gates';
import { describeLateRouters, waitForRouters } from '../router/waitForRouters';
import type { Stream } from '../stream';
import { every, SECOND } from '../system/timing';
import type { Agent } from '../apps/agent';
import { appsOfSite } from '../apps/releases/keptPlans';
import { requireOpenPaths } from './requireOpenPaths';
import { gate } from '../apps/changes/gate';
import { warnOfPaused } from '../apps/deploys/pausedApps';
import { waitForResumed } from './resumedWorkers';

/** None of these looks like another. */
const CHARACTERS = 'abcdefghjkmnpqrstuvwxyz23456789';

/** It has 99 random bits, so it needs no limit on guesses. */
const newPassword = (): string =>
  Array.from({ length: 4 }, () =>
    Array.from({ length: 5 }, () => CHARACTERS.charAt(randomInt(CHARACTERS.length))).join(''),
  ).join('-');

type SiteModes = Pick<ModesRecord, 'password' | 'maintenance'>;

const refusal = (message: string): AgentError => new AgentError('invalidInput', message);

function decidePassword(site: readonly AppRecord[], { password: wish, openPaths }: ModeChanges) {
  if (wish === undefined && openPaths === undefined) return {};
  const old = site.find(({ modes }) => modes?.password)?.modes?.password;
  if (wish === 'off' || (wish === undefined && old === undefined)) {
    if (openPaths?.[0] !== undefined) throw refusal('Only a site with a password has open paths. Turn it on first.');
    return { modes: { password: undefined } };
  }
  const open = [...new Set(openPaths ?? old?.open)];
  if (old !== undefined && wish !== 'new') return { modes: { password: { text: old.text, open } } };
  const generated = newPassword();
  return { modes: { password: { text: generated, open } }, generated };
}

/** A site that is closed again keeps its link and its page. */
function decideMaintenance(site: readonly AppRecord[], { isClosed, page }: ModeChanges): SiteModes {
  if (isClosed !== true && page !== undefined) throw refusal('A maintenance page needs maintenance to be turned on.');
  if (isClosed !== true) return isClosed === false ? { maintenance: undefined } : {};
  const old = site.find(({ modes }) => modes?.maintenance)?.modes?.maintenance;
  return { maintenance: { since: Date.now(), key: newKey(), ...old, ...(page !== undefined && { page }) } };
}

function withModes(app: AppRecord, changes: SiteModes & Pick<ModesRecord, 'areJobsOff'>): AppRecord {
  const modes = { ...app.modes, ...changes };
  const differs = (name: keyof typeof changes): boolean => !isDeepStrictEqual(modes[name], app.modes?.[name]);
  if (differs('password') || differs('maintenance'))
    return { ...app, modes: { ...modes, gateChangedAt: Math.max(Date.now(), gateChangedAt(app) + 1) } };
  return differs('areJobsOff') ? { ...app, modes } : app;
}

async function waitForGates({ peers }: Agent, apps: readonly AppRecord[]): Promise<string[]> {
  const late = await Promise.all(
    apps.map(({ name, modes }) =>
      waitForRouters(peers, name, ({ gateChangedAt: served }) =>
        hasGate(modes) ? (served ?? 0) >= (modes?.gateChangedAt ?? 0) : served === undefined,
      ),
    ),
  );
  const routers = [...new Set(late.flat())];
  return describeLateRouters(routers);
}

/** The leader stops them. A migration may follow, so the user must know what still runs. */
async function waitForWorkers(agent: Agent, stream: Stream, paused: readonly AppRecord[]): Promise<string[]> {
  const findWorking = (apps: readonly AppRecord[]): string[] => {
    const workers = readReported(agent.peers).containers.filter(({ type }) => type !== 'web');
    return apps.flatMap(({ name }) => (workers.some(({ app }) => app === name) ? name : []));
  };
  const unlocked = paused.filter(({ change }) => change === undefined);
  for await (const waited of every(250, stream.signal)) {
    if (findWorking(unlocked).length === 0 || waited > (STOP_SECONDS.max + 30) * SECOND) break;
    if (waited < 250) stream.send({ event: 'step', step: 'start', text: 'Waiting for the workers to stop' });
  }
  const { state } = agent.view.known;
  return paused.flatMap((app) => [
    ...findWorking([app]).map(
      (name) =>
        `The workers of ${name} still run${app.change === undefined ? '' : `, and stop when its ${app.change.job} has ended`}.`,
    ),
    ...describeJobs(state, app, Date.now())
      .filter(({ runningSince }) => runningSince !== undefined)
      .map(({ name }) => `The scheduled job ${name} of ${app.name} has already begun, and runs to its end.`),
  ]);
}

const listLinks = (state: State, site: readonly AppRecord[], key: string): ChangedModes['links'][number][] =>
  site.flatMap(({ name: app, settings }) => {
    const own = ownAddresses(state, app);
    // The other addresses redirect to that one.
    const primary = own.filter((address) => new URL(address).hostname === settings?.primaryDomain);
    return (primary.length > 0 ? primary : own).map((address) => ({ app, url: `${address}${OWNER_PATH}?key=${key}` }));
  });

const warnOfAddresses = (state: State, site: readonly AppRecord[]): string[] => {
  const mayHaveWeb = ({ scale }: AppRecord): boolean => 'web' in scale || Object.keys(scale).length === 0;
  const served = site.filter((app) => mayHaveWeb(app) && ownAddresses(state, app.name).length > 0);
  return served.length < 2
    ? []
    : [
        `${joinNames(served.map(({ name }) => name))} have addresses of their own, and each asks for the password once. A page can call another address only after that, and must send cookies, as fetch does with credentials: "include". A path such as /api needs nothing.`,
      ];
};

export async function setModes(agent: Agent, stream: Stream, { app, ...changes }: Input<'setModes'>) {
  const state = await readState();
  const site = appsOfSite(state, app).flatMap((name) => state.apps.find((each) => each.name === name) ?? []);
  if (site[0]?.name !== app) throw noSuchApp(app);
  requireOpenPaths(agent, changes.openPaths);
  const { modes, generated } = decidePassword(site, changes);
  const ofSite = { ...modes, ...decideMaintenance(site, changes) };
  const ofApp = changes.areJobsOff === undefined ? {} : { areJobsOff: changes.areJobsOff || undefined };
  const original = state.apps.find(({ name }) => name === changes.copyOf);
  const ofCopy = original && { copyOf: { app: original.name, id: original.id } };
  const edit = (record: AppRecord): AppRecord =>
    withModes(ofCopy ? { ...record, ...ofCopy } : record, { ...ofSite, ...(record.name === app && ofApp) });
  const concerned = Object.keys(ofSite).length > 0 ? site : site.slice(0, 1);
  await gate(
    agent,
    stream,
    concerned.map((old) => ({ what: 'scale', old, app: edit(old) })),
  );
  const changed: AppRecord[] = [];
  for (const { name } of concerned) changed.push(await updateApp(name, edit));

  stream.send({ event: 'step', step: 'route', text: 'Waiting for the routers' });
  const warnings = await waitForGates(agent, changed);
  const paused = changed.filter(({ name }) => changes.isClosed === true || (name === app && changes.areJobsOff));
  warnings.push(...(await waitForWorkers(agent, stream, paused)));
  if (changes.areJobsOff === false && pausesWork(changed[0]?.modes))
    warnings.push(`${app} is closed for maintenance, so its jobs and workers stay paused until that ends.`);
  const resumed = changed.filter(
    ({ name }) => changes.isClosed === false || (name === app && changes.areJobsOff === false),
  );
  for (const { name } of resumed) {
    const warning = await waitForResumed(agent, stream, name).catch((error: unknown) => {
      // A new password is shown only once.
      if (generated === undefined || !hasCode(error, 'unhealthy')) throw error;
      return messageOf(error);
    });
    if (warning !== undefined) warnings.push(warning);
  }
  const apps = state.apps.map((each) => changed.find(({ name }) => name === each.name) ?? each);
  if (resumed.length > 0) warnings.push(...warnOfPaused({ apps }, [app]));
  if (generated !== undefined) warnings.push(...warnOfAddresses(state, site));
  return {
    apps: changed.map(({ name }) => name),
    password: generated,
    links: ofSite.maintenance === undefined ? [] : listLinks(state, site, ofSite.maintenance.key),
    warnings,
  } satisfies ChangedModes;
}
