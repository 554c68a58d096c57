/** Connects the front end of a site with its API, and names the calls that will not arrive. */
import path from 'node:path';
import { findText } from '../../../core/deploy/project/facts/code';
import { rulesOfProxy, type ProxyRule } from '../read/proxies';
import { isPrivateApp, inFolder, type App } from './app';
import { startsDevServer } from './apps';
import type { Arrangement } from './arrange';
import { folderOfPart } from './candidates';
import type { Link } from './link';
import type { Site } from './site';
import type { OpenPathCaveat, PathCaveat } from './caveats';
import { PATH_CAVEATS } from './caveats';
import { YES, type Remarks } from '../sheet';
import { capitalize, joinNames } from '../../../core/model/format';
import { APP_FILE } from '../../../core/model/apps/appFile';

const OF_ORIGIN = /CORS|ORIGIN|FRONT|(?:CLIENT|APP|WEB|SITE|UI|FE)\w{0,20}(?:UR[LI]|HOST)/i;
/** An option or a header that is set to an address, or to a list that starts with one. */
const FIXED_ORIGINS = /origins?["']? ?[:=,](?:\[\]string\{|[\s[]){0,40}["']https?:/i;
const ANY_ORIGIN = /origin[^\]})]{0,300}["']\*["']|\bcors\(\)|origin: true|allow_?all|origin_?(?:regex|func)|:\/\/\*/i;

function caveatOf({ way, caveat, ownsApi }: Link): PathCaveat | undefined {
  if (caveat !== undefined || way === 'paths') return caveat;
  return ownsApi ? 'ownApi' : 'noPrefix';
}

const OPEN_CAVEATS: readonly OpenPathCaveat[] = [
  'failingProxy',
  'leftOutProxy',
  'unsearched',
  'guarded',
  'unread',
  'rendered',
  'unclearCalls',
];

/** The front end may need the API, but the plan does not open it. */
const isHeldBack = (link: Link | undefined): boolean =>
  link !== undefined && (link.caveat === 'passedOn' || hasOpenCaveat(link));

/**
 * The site as its variables see it. If the API is held back, they are those that work once it is opened. But a new server of the front end gets
 * the API's internal address, because it may be the only caller.
 */
function forVariables(site: Site, link: Link): Site {
  if (site.isApiPublic || site.prefixes.length > 0 || !isHeldBack(link)) return site;
  const isForServer = !site.isStatic;
  if (link.caveat === 'passedOn') return { ...site, isForServer, prefixes: link.passedOn.map(({ prefix }) => prefix) };
  if (isForServer) return { ...site, isForServer };
  return link.way === 'paths' ? { ...site, prefixes: link.prefixes } : { ...site, isApiPublic: true };
}

export const hasOpenCaveat = ({ caveat }: Link): boolean => OPEN_CAVEATS.some((each) => each === caveat);

/** Whether the owner lets browsers call an API that the plan holds back. */
function mayOpen({ sheet }: App, { way, prefixes }: Link, caveat: PathCaveat): boolean {
  const paths = joinNames(prefixes, Infinity);
  const how = way === 'paths' ? `Browsers reach it at ${paths}` : 'It gets an address of its own';
  const remedy = way === 'paths' ? `send ${paths} to it under "paths"` : 'give it "public": true';
  const answer = sheet.ask('public', {
    title: 'May everyone on the internet call the API?',
    answers: [
      {
        label: 'Keep It Private',
        detail: `${capitalize(PATH_CAVEATS[caveat])}. Only your other apps can call a private API`,
      },
      {
        label: 'Make It Public',
        detail: `${how}. The API has to check logins itself, because no password or rule of the front end or of a proxy protects it there`,
      },
    ],
    warning: `The API stays private, because ${PATH_CAVEATS[caveat]}. If browsers have to call it and it checks logins itself, ${remedy} in ${APP_FILE}.`,
  });
  return answer === YES;
}

/** Returns the prefixes that are sent. */
function writePaths({ sheet }: App, api: App, link: Link): readonly string[] {
  const { key } = api;
  const toApi = (prefixes: readonly string[]) => ({
    paths: Object.fromEntries(prefixes.map((prefix) => [prefix, key])),
  });
  const caveat = caveatOf(link);
  const isOpened = caveat !== undefined && hasOpenCaveat(link) && mayOpen(api, link, caveat);
  if (isOpened && link.way !== 'paths') api.sheet.write({ public: undefined });
  const isPublic = 'Everyone on the internet can call the app behind a path';
  const isSent = caveat === undefined || (isOpened && link.way === 'paths');
  if (isSent) sheet.write(toApi(link.prefixes), isPublic);
  else sheet.offer(toApi(link.prefixes), `This is off, because ${PATH_CAVEATS[caveat]}. ${isPublic}`);
  const others = link.routes.filter((each) => !link.prefixes.some((prefix) => `${prefix}/`.startsWith(`${each}/`)));
  for (const route of others)
    sheet.offer(toApi([route]), `"${key}" has routes here too. Uncomment this line if visitors need them`);
  if (!isSent) return [];

  if (others.length > 0)
    sheet.leaveOut(
      api.build?.place ?? '',
      `The routes of the API below ${joinNames(others, Infinity)}. Requests for them go to the front end instead. If a link, a login or a webhook needs one of them, add it to the paths that are sent to the API`,
      { isForApiCallers: true },
    );
  const hidden = link.prefixes.filter((prefix) => link.pageRoutes.has(prefix));
  if (hidden.length > 0)
    sheet.warn(
      link.source,
      `A visitor who reloads the page ${hidden.join(' or ')} gets the API's answer instead of the page.`,
    );
  return link.prefixes;
}

function warnOfHostHeader(rules: readonly ProxyRule[], remarks: Remarks): void {
  for (const { source, host = '', keepsHost } of rules)
    if (keepsHost === true)
      remarks.warn(
        source,
        `The web server passes the visitor's Host header on to ${host}, so the routers can't tell which app is meant. For nginx, remove the line "proxy_set_header Host". For Caddy, add "header_up Host {upstream_hostport}".`,
      );
}

/** `site` is present if the app has its front end. */
function judgeCalls(app: App, { folders, link }: Arrangement, site: Site | undefined, remarks: Remarks): void {
  const folder = folderOfPart(app, folders.read);
  if (folder === undefined) return;
  const { proxies, fixedAddress } = folder.routes;
  const from = (file: string): string => path.posix.join(folder.name, file);
  const sent = site?.prefixes ?? [];
  const isSent = ({ prefix }: ProxyRule): boolean =>
    site?.isApiPublic === true || sent.some((each) => each.startsWith(prefix));
  const passedOn = link?.passedOn ?? [];
  for (const rule of folder.isStatic && !startsDevServer(app) ? proxies : []) {
    const { prefix, source, isForDevelopment } = rule;
    if (isSent(rule) || !isForDevelopment || passedOn.some((each) => each.prefix === prefix)) continue;
    if (site !== undefined && !isHeldBack(link) && (sent.length === 0 || prefix === '/api'))
      remarks.refuse(
        from(source),
        `The front end reaches ${prefix || 'its API'} only through the development server's proxy, which does not exist in production. Send those paths to ${site.api}. It gets each path unchanged, so its routes have to include the prefix.`,
      );
    else
      remarks.leaveOut(
        from(source),
        `The development server's proxy${prefix && ` for ${prefix}`}, which does not exist in production. To send its calls to another app, set Paths in App Settings`,
      );
  }
  if (site === undefined) return;
  warnOfHostHeader(
    passedOn.filter((rule) => !isSent(rule)),
    remarks,
  );
  if (fixedAddress !== undefined)
    remarks.refuse(
      from(fixedAddress.source),
      `The front end calls ${fixedAddress.host}, which is not its API in the cluster. Call a path without a host, or take the address from a public variable such as VITE_API_URL.`,
    );
}

function judgeApi(api: App, { prefixes, isApiPublic }: Site): void {
  const { code } = api.needs;
  // The front end does not call it, so it is not made public unasked.
  const [admin] = findText(code, /urls\.py$/, /["']\^?([\w-]{1,50})\/["'], ?admin\.site\.urls/);
  const prefix = `/${admin?.sign ?? ''}`;
  if (admin !== undefined && !isApiPublic && !prefixes.includes(prefix))
    api.sheet.leaveOut(
      inFolder(api, admin.source),
      `Django's admin, which browsers can't reach. To open it, add ${prefix} and /static/admin to the paths that are sent to the API`,
    );
  // At an address of its own, the API has to allow the origin of the front end.
  const isReadFromVariable = api.variables.some(({ name, isRead }) => isRead === true && OF_ORIGIN.test(name));
  if (!isApiPublic || prefixes.length > 0 || isReadFromVariable || findText(code, /./, ANY_ORIGIN).length > 0) return;
  const [fixed] = findText(code, /\.(?:py|go|[cm]?[jt]s)$/, FIXED_ORIGINS);
  if (fixed !== undefined)
    api.sheet.refuse(
      inFolder(api, fixed.place),
      'The API allows only the CORS origins that are written in its code, so browsers would block the calls of the front end. Read the origin from a variable such as CORS_ORIGIN, which the plan fills in.',
    );
}

/** Returns the site as its variables see it. */
export function connectSite(layout: Arrangement, [frontEnd, api]: readonly App[], remarks: Remarks): Site | undefined {
  const { link } = layout;
  if (frontEnd === undefined) return undefined;
  if (link === undefined || api === undefined) {
    judgeCalls(frontEnd, layout, undefined, remarks);
    warnOfHostHeader(frontEnd.services.flatMap(rulesOfProxy), remarks);
    return undefined;
  }
  if (api.sheet.isOffered || api.build?.problem !== undefined) {
    remarks.refuse(
      api.build?.place ?? '',
      `The front end would go live without its API, ${api.key}, so its calls to that API would fail.`,
    );
    return undefined;
  }
  const { isStatic, stripped, answers } = link;
  const prefixes = writePaths(frontEnd, api, link);
  const site = {
    frontEnd: frontEnd.key,
    api: api.key,
    prefixes,
    isApiPublic: !isPrivateApp(api),
    isStatic,
    stripped,
    answers,
  };
  judgeApi(api, site);
  judgeCalls(frontEnd, layout, site, remarks);
  return forVariables(site, link);
}
