import * as v from 'valibot';
import type { App, AppProcess, AppRelease } from '../../../core/model/cluster/apps';
import { parseJson, parseReply } from '../../../core/parse/reply';
import type { AppImage, AppKey, ControllerUser } from './controllerApi';

/** Replies of the Deis controller's REST API. */

const page = <const S extends v.GenericSchema>(entry: S) => v.object({ results: v.array(entry) });

const user = v.pipe(
  v.object({ username: v.string(), email: v.optional(v.string(), ''), is_superuser: v.boolean() }),
  v.transform(({ username, email, is_superuser }): ControllerUser => ({ username, email, isAdmin: is_superuser })),
);
const app = v.object({ id: v.string(), owner: v.string(), structure: v.record(v.string(), v.number()) });
const process = v.pipe(
  v.object({ type: v.string(), num: v.number(), release: v.string(), state: v.string() }),
  v.transform(({ num, ...rest }): AppProcess => ({ ...rest, number: num })),
);
const release = v.pipe(
  v.object({ version: v.number(), summary: v.optional(v.nullable(v.string()), ''), created: v.string() }),
  v.transform(({ version, summary, created }): AppRelease => {
    // The controller writes 2016-05-20T11:22:33UTC.
    const createdAt = Date.parse(created.replace(/UTC$/, 'Z'));
    return { version, summary: summary ?? '', ...(Number.isNaN(createdAt) ? {} : { createdAt }) };
  }),
);
const key = v.pipe(
  v.object({ id: v.string(), public: v.string() }),
  v.transform((entry): AppKey => ({ id: entry.id, publicKey: entry.public })),
);
/** Values that look like numbers are numbers. */
const config = v.object({ values: v.record(v.string(), v.union([v.string(), v.number(), v.boolean()])) });

export const parseUser = (text: string): ControllerUser => parseReply(user, text, "the controller's user");
export const parseUsers = (text: string): ControllerUser[] =>
  parseReply(page(user), text, "the controller's list of users").results;
export const parseLogin = (text: string): string =>
  parseReply(v.object({ token: v.string() }), text, "the controller's login").token;
export const parseApp = (text: string): App => parseReply(app, text, "the controller's app");
export const parseApps = (text: string): App[] => parseReply(page(app), text, "the controller's list of apps").results;
export const parseProcesses = (text: string): AppProcess[] =>
  parseReply(page(process), text, "the controller's list of processes").results;
export const parseReleases = (text: string): AppRelease[] =>
  parseReply(page(release), text, "the controller's list of releases").results.sort((a, b) => b.version - a.version);
export const parseKeys = (text: string): AppKey[] =>
  parseReply(page(key), text, "the controller's list of keys").results;
export const parseDomains = (text: string): string[] =>
  parseReply(page(v.object({ domain: v.string() })), text, "the controller's list of domains").results.map(
    ({ domain }) => domain,
  );
export const parseConfig = (text: string): Record<string, string> =>
  Object.fromEntries(
    Object.entries(parseReply(config, text, "the app's configuration").values).map(([name, value]) => [
      name,
      String(value),
    ]),
  );

/** The reason in an error reply: `{"detail": …}`, or messages by field. Undefined: there is none. */
export function parseControllerError(text: string): string | undefined {
  // A page of nginx or Django has none.
  const messages = collectMessages(parseJson(text));
  return messages.length === 0 ? undefined : messages.join(' ').slice(0, 500);
}

function collectMessages(value: unknown): string[] {
  if (typeof value === 'string') return value.trim() === '' ? [] : [value.trim()];
  if (Array.isArray(value)) return value.flatMap(collectMessages);
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([field, inner]) =>
    collectMessages(inner).map((text) => withField(text, field)),
  );
}

const TAKEN: Readonly<Record<string, string>> = {
  id: 'An app with this name already exists. Choose another name.',
  domain: 'Another app has this domain. Remove it there first.',
  username: 'A user with this name already exists. Choose another name.',
  public: 'This SSH key is already registered.',
};

/** Django's messages say "this field", and only their place in the reply tells which. */
const withField = (text: string, field: string): string =>
  (text === 'This field must be unique.' ? TAKEN[field] : undefined) ??
  text.replace(/\b(t)his field\b/i, `$1he field "${field}"`);

/** The controller of Deis 1.13 sends the log as it is, earlier ones as a JSON string. Log lines begin with a date, never with a quote. */
export function parseLog(reply: string): string {
  if (!reply.startsWith('"')) return reply;
  const text = parseJson(reply);
  return typeof text === 'string' ? text : reply;
}

const CLOCK = String.raw`(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?`;
const TIME = new RegExp(String.raw`^(?:${CLOCK}|(\d{4}-\d\d-\d\d)(?:T${CLOCK}(?:[+-]\d\d:\d\d)?)?)\n?$`);

/** Whether the controller's database field (django-json-field 0.5.7) turns the text into an object. */
export function looksLikeTime(value: string): boolean {
  const [whole, day] = TIME.exec(value) ?? [];
  if (day === undefined) return whole !== undefined;
  const time = Date.parse(day);
  return !Number.isNaN(time) && new Date(time).toISOString().startsWith(day);
}

const builds = v.object({
  results: v.array(
    v.object({
      uuid: v.string(),
      sha: v.nullish(v.string(), ''),
      dockerfile: v.nullish(v.string(), ''),
      procfile: v.fallback(v.record(v.string(), v.unknown()), {}),
    }),
  ),
});
const releases = v.object({ results: v.array(v.object({ version: v.number(), build: v.nullish(v.string()) })) });

/** Joins the controller's lists of builds and releases. */
export function parseBuilds(buildsText: string, releasesText: string): AppImage[] {
  const released = parseReply(releases, releasesText, "the controller's list of releases").results;
  return parseReply(builds, buildsText, "the controller's list of builds").results.map((build) => {
    // What a buildpack has built has no command of its own.
    const hasCommand = build.sha === '' || build.dockerfile !== '';
    return {
      types: [...Object.keys(build.procfile).filter((type) => type !== 'cmd'), ...(hasCommand ? ['cmd'] : [])],
      releases: released.filter((release) => release.build === build.uuid).map(({ version }) => version),
    };
  });
}
