/** Which apps may call each other, as the router gets it. */
import { mayCall, siteOf, type SiteApp } from '../../core/model/apps/sites';

export interface AllowedCalls {
  readonly target: string;
  readonly site: string;
  readonly callers: readonly string[];
}

/** The key of a call has it between the caller and the target. */
export const CALL_SIGN = '>';

/** The router's loop asks every second, and the work grows with the square of the apps. */
const planned = new WeakMap<readonly SiteApp[], AllowedCalls[]>();

export function planCalls(apps: readonly SiteApp[]): AllowedCalls[] {
  const calls =
    planned.get(apps) ??
    apps.map((target) => ({
      target: target.name,
      site: siteOf(apps, target),
      callers: apps.filter((caller) => mayCall(apps, caller, target)).map(({ name }) => name),
    }));
  planned.set(apps, calls);
  return calls;
}

/** They are entries of `PROCESS_MAP`, so a change needs no reload. */
export const callEntries = (calls: readonly AllowedCalls[] = []): [string, string][] =>
  calls.flatMap(({ target, callers }) =>
    callers.map((caller): [string, string] => [caller + CALL_SIGN + target, 'ok']),
  );
