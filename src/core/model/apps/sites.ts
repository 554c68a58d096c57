/** Which site an app belongs to, and which apps may call it at its internal names. */

/** The first version of the agent that isolates sites. */
export const ISOLATING_AGENT = 11;

/** Who may call an app, as the user sees it. */
export interface AppCallers {
  /** The apps of the owner's list that exist. */
  readonly allowed: readonly string[];
  readonly acceptsOlderApps: boolean;
  /** The apps of its site, with itself as the first. */
  readonly site: readonly string[];
  /** Present while isolation is incomplete: the causes and what to do, in whole sentences. */
  readonly gaps?: string | undefined;
}

/** With the id, the right stays with the app through a restore, and never passes to a later app of the same name. */
interface AllowedCaller {
  readonly app: string;
  readonly id?: string | undefined;
}

/** An app, as its record or its backup has it. */
export interface SiteApp {
  readonly name: string;
  /** Absent: the app is from before sites were isolated. */
  readonly id?: string | undefined;
  /** Such an older app lacks it until the leader has stored it, so ask `siteOf`. */
  readonly site?: string | undefined;
  /** The owner's list. Absent: she has given none. */
  readonly callers?: readonly AllowedCaller[] | undefined;
  readonly plan?: { readonly apps: object } | undefined;
  readonly settings?: { readonly paths?: readonly { readonly app: string }[] } | undefined;
}

/** The id of an older site comes from the name of its first app, so every node and every older backup arrives at the same one. */
export const olderSiteId = (first: string): string => `older.${first}`;

/** An older app that a folder has taken over still has its own plan. `deployedWith` is the site that its release names, and decides that case. */
export function siteOf(apps: readonly SiteApp[], app: SiteApp, deployedWith?: string): string {
  if (app.site !== undefined) return app.site;
  const owners = apps.filter(({ plan }) => Object.hasOwn(plan?.apps ?? {}, app.name));
  const first = owners.find(({ name }) => name === deployedWith) ?? (app.plan ? app : (owners[0] ?? app));
  return first.site ?? olderSiteId(first.name);
}

const isOlder = ({ id }: SiteApp): boolean => id === undefined;

/** Whether the app still accepts all apps from before sites were isolated. */
export const acceptsOlderApps = (app: SiteApp): boolean => isOlder(app) && app.callers === undefined;

export const isAllowedBy = ({ callers = [] }: SiteApp, caller: SiteApp): boolean =>
  callers.some(({ app, id }) => app === caller.name && id === caller.id);

/** `apps` are all apps of the cluster. */
export const mayCall = (apps: readonly SiteApp[], caller: SiteApp, target: SiteApp): boolean =>
  siteOf(apps, caller) === siteOf(apps, target) ||
  caller.settings?.paths?.some(({ app }) => app === target.name) === true ||
  isAllowedBy(target, caller) ||
  (isOlder(caller) && acceptsOlderApps(target));
