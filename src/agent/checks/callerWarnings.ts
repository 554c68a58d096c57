/** The warnings about calls between sites. They are not stored, so each ends with its cause. */
import { OPEN_SITE, REFUSED_CALL, type AppWarning } from '../../core/model/apps/checks';
import { acceptsOlderApps, mayCall } from '../../core/model/apps/sites';
import { originalOf } from '../../core/model/apps/stagingCopies';
import { internalAddress } from '../../core/model/cluster/names';
import { joinNames } from '../../core/model/format';
import { appsOfSite } from '../apps/releases/keptPlans';
import { settingsOf, type AppRecord } from '../cluster/appRecord';
import { keysOf } from '../cluster/gitRecord';
import type { Peers } from '../cluster/peers';
import type { State } from '../cluster/state';
import { hasDismissed } from './warnings';

/** An app that tries every name gets no longer list. */
const MAX_REFUSED = 5;

const hasPassword = ({ modes }: AppRecord): boolean => modes?.password !== undefined;

function describeOffer(state: State, caller: AppRecord, target: AppRecord): string {
  const { isPrivate, paths } = settingsOf(target);
  const behind = [...new Set(paths.map(({ app }) => app))];
  const original = originalOf(state.apps, caller);
  const isLimited = keysOf(state.git).some(({ apps }) => apps?.includes(caller.name) && !apps.includes(target.name));
  return [
    `If you allow it, all code that runs as ${caller.name} can request every path of ${target.name}, and read or change what that offers.`,
    isPrivate && `${target.name} is private, so it may ask for no login.`,
    hasPassword(target) && `The password of ${target.name} does not stop such calls.`,
    behind.length > 0 && `Its paths also lead to ${joinNames(behind)}.`,
    original !== undefined &&
      `${caller.name} belongs to a staging copy of ${original}, so untested code would get this access.`,
    // Earlier versions did not record a copy's original.
    original === undefined && hasPassword(caller) && `${caller.name} has a password, so it may be a staging copy.`,
    isLimited &&
      `${caller.name} has a limited git key that does not reach ${target.name}. The holder of that key would get this access too.`,
  ]
    .filter((text) => text !== false)
    .join(' ');
}

function warnOfRefusals(state: State, peers: Peers, caller: AppRecord): AppWarning[] {
  const refused = peers.living
    .flatMap((address) => peers.lastReport(address)?.refusedCalls ?? [])
    .filter((call) => call.caller === caller.name && call.at >= (caller.createdAt ?? 0));
  // An earlier call concerned a destroyed app of that name.
  const wasCalled = ({ name, createdAt = 0 }: AppRecord): boolean =>
    refused.some(({ target, at }) => target === name && at >= createdAt);
  return state.apps
    .filter((target) => wasCalled(target) && !mayCall(state.apps, caller, target))
    .map((target) => ({
      kind: REFUSED_CALL,
      subject: target.name,
      text: `A call from ${caller.name} to ${internalAddress(target.name)} was refused, because ${target.name} belongs to another site. If it is intended, add ${caller.name} to Allowed callers in App Settings of ${target.name}.`,
      offer: describeOffer(state, caller, target),
    }));
}

/** A site gets one, at the first of its apps that hides something from visitors. */
function warnIfOpen(state: State, app: AppRecord): AppWarning[] {
  const hides = (each: AppRecord): boolean =>
    acceptsOlderApps(each) && (hasPassword(each) || settingsOf(each).isPrivate);
  if (!hides(app)) return [];
  const site = appsOfSite(state, app.name);
  if (state.apps.some((each) => site.includes(each.name) && each.name < app.name && hides(each))) return [];
  const strangers = state.apps.filter(({ name, id }) => id === undefined && !site.includes(name));
  if (strangers.length === 0) return [];
  const names = joinNames(strangers.map(({ name }) => name).sort());
  const text = `${app.name} ${hasPassword(app) ? 'has a password' : 'is private'}, but ${names} can still call it at ${internalAddress(app.name)}, because apps from before sites were isolated keep accepting each other. To end that, isolate its site, or choose its Allowed callers in App Settings.`;
  return [{ kind: OPEN_SITE, subject: app.name, text }];
}

/** They name only apps of `state`, so a limited key learns of no others. */
export function warningsOfCalls(state: State, peers: Peers, app: AppRecord): AppWarning[] {
  const all = [...warnIfOpen(state, app), ...warnOfRefusals(state, peers, app)];
  const dismissed = all.filter((each) => hasDismissed(app, each));
  return [
    ...all.filter((each) => !dismissed.includes(each)).slice(0, MAX_REFUSED),
    ...dismissed.map((each) => ({ ...each, isDismissed: true })),
  ];
}
