/**
 * Looks at an app's home page. It asks one process directly, with the headers of a router: a router would also pass a request for a
 * missing file to the previous release.
 */
import { joinNames } from '../../core/model/format';
import { PROBE_AGENT } from '../../core/model/apps/traffic';
import { PORTS } from '../../protocol';
import { MAX_SUBJECT, type Finding } from '../../protocol/checks';
import { open, type Target } from '../system/http';
import { SECOND } from '../system/timing';
import { findDebugModes, PROBED_PATHS, type Answer } from './debugSigns';
import { findHttpsNeed, findRedirectLoop, setsSecureCookie, type SiteHttps } from './httpsSigns';
import { readLinks, resolveLink } from './pageLinks';
import { reportIfUnexpected } from '../system/unexpected';

const LIMITS = {
  /** So many of the app's names are tried while it refuses them. The last one is always among them. */
  origins: 3,
  redirects: 5,
  files: 8,
  pageBytes: 512 * 1024,
  fileBytes: 512,
  requestMs: 5 * SECOND,
} as const;

/** APP.localhost is not among them, because that is an app's real name on the user's computer. */
const LOOPBACK = /^(?:localhost|127(?:\.\d{1,3}){3}|0\.0\.0\.0|\[::1?\])$/;

export interface Site {
  readonly process: Target;
  /** Where visitors reach the app, the most usual first. */
  readonly origins: readonly URL[];
  /** Absent if no visitor reaches the app. */
  readonly https?: SiteHttps | undefined;
  /** The paths that the routers send to other apps. */
  readonly foreignPrefixes?: readonly string[];
}

/** Undefined if the process does not answer. Of a page that is too long or too slow, it gives the start. */
async function get({ process }: Site, url: URL, kind: 'page' | 'file'): Promise<Answer | undefined> {
  const isSecure = url.protocol === 'https:';
  const headers = {
    host: url.host,
    accept: kind === 'page' ? 'text/html,*/*;q=0.8' : '*/*',
    'user-agent': PROBE_AGENT,
    'x-forwarded-host': url.host,
    'x-forwarded-proto': isSecure ? 'https' : 'http',
    'x-forwarded-port': isSecure ? PORTS.https : PORTS.router,
  };
  const signal = AbortSignal.timeout(LIMITS.requestMs);
  const reply = await open(process, url.pathname + url.search, { headers, signal }).catch(reportIfUnexpected);
  if (reply === undefined) return undefined;
  const most = kind === 'page' ? LIMITS.pageBytes : LIMITS.fileBytes;
  let body = '';
  try {
    for await (const chunk of reply.setEncoding('utf8') as AsyncIterable<string>)
      if ((body += chunk).length >= most) break;
  } catch (error) {
    // What has arrived still counts.
    reportIfUnexpected(error);
  }
  const isPage = kind === 'page' && /html/i.test(reply.headers['content-type'] ?? '');
  const links = readLinks(isPage ? body : '', url);
  return { url, status: reply.statusCode ?? 0, headers: reply.headers, body, ...links };
}

const isOwn = ({ origins, foreignPrefixes = [] }: Site, url: URL): boolean =>
  /^https?:$/.test(url.protocol) &&
  origins.some(({ hostname }) => hostname === url.hostname) &&
  !foreignPrefixes.some((prefix) => `${url.pathname}/`.startsWith(`${prefix}/`));

const redirectOf = ({ status, headers, url }: Answer): URL | undefined =>
  status >= 300 && status < 400 ? resolveLink(headers.location, url) : undefined;

/** All answers on the way to the page, which comes last. */
async function follow(site: Site, start: URL): Promise<Answer[]> {
  const answers: Answer[] = [];
  for (let url: URL | undefined = start; url !== undefined && answers.length <= LIMITS.redirects;) {
    const answer = await get(site, url, 'page');
    if (answer === undefined) break;
    answers.push(answer);
    url = redirectOf(answer);
    if (url !== undefined && !isOwn(site, url)) break;
  }
  return answers;
}

/** It leaves out a query or a login, which may be secret. */
const nameOf = ({ protocol, host, pathname }: URL): string => `${protocol}//${host}${pathname}`.slice(0, MAX_SUBJECT);

function findLocalhost(page: Answer): Finding[] {
  const redirect = redirectOf(page);
  // An outside login sends the visitor back to this address.
  const returnsTo = resolveLink(redirect?.searchParams.get('redirect_uri') ?? undefined, page.url);
  const links = page.status < 300 ? [...page.targets, ...page.files] : [];
  const found = [redirect, returnsTo, ...links].find((url) => url !== undefined && LOOPBACK.test(url.hostname));
  if (found === undefined) return [];
  const subject = nameOf(found);
  const text = `The first page sends the browser to ${subject}, which is the visitor's own computer. Usually the app's public address is missing in a value such as APP_URL, ORIGIN or AUTH_URL, or is written in its code.`;
  return [{ kind: 'localhost', subject, text }];
}

/** A single-page app answers every unknown path with its page. */
const isMissing = ({ status, body }: Answer): boolean =>
  status === 404 || status === 410 || (status === 200 && /^<(?:!doctype html|html)/i.test(body.trimStart()));

async function findMissingFiles(site: Site, page: Answer): Promise<Finding[]> {
  // Cloudflare answers below /cdn-cgi/ itself.
  const own = page.files.filter((url) => isOwn(site, url) && !url.pathname.startsWith('/cdn-cgi/'));
  const asked = page.status === 200 ? [...new Map(own.map((url) => [url.href, url])).values()] : [];
  const answers = await Promise.all(asked.slice(0, LIMITS.files).map((url) => get(site, url, 'file')));
  const paths = answers.flatMap((each) => (each && isMissing(each) ? each.url.pathname.slice(0, MAX_SUBJECT) : []));
  const [subject] = paths;
  if (subject === undefined) return [];
  const text = `The first page needs ${joinNames(paths, 2)}, which the app does not serve. Usually the image's build does not make or collect the static files, or the app serves them only in development, as Django does without WhiteNoise.`;
  return [{ kind: 'missingFile', subject, text }];
}

/** An app may set its cookie only over HTTPS. So a probe claims that first, and is repeated as a visitor's only if it gets one. */
async function probe(site: Site, url: URL): Promise<(Answer | undefined)[]> {
  if (url.protocol === 'https:' || site.https === undefined || site.https === 'on')
    return [await get(site, url, 'page')];
  const answer = await get(site, new URL(url.href.replace('http:', 'https:')), 'page');
  return answer !== undefined && setsSecureCookie(answer) ? [answer, await get(site, url, 'page')] : [answer];
}

/** Whether the process takes a request, and then closes the connection or sends something other than HTTP/1.1. */
const speaksNoHttp = ({ process, origins }: Site, path: string): Promise<boolean> =>
  open(process, path, {
    headers: { host: origins[0]?.host, 'user-agent': PROBE_AGENT },
    signal: AbortSignal.timeout(LIMITS.requestMs),
  }).then(
    (reply) => {
      reply.destroy();
      return false;
    },
    (error: unknown) =>
      /^(?:HPE_(?:INVALID_CONSTANT|INVALID_VERSION)|ECONNRESET|EPIPE)$/.test(
        String((error as NodeJS.ErrnoException).code),
      ),
  );

/** It asks for a missing page too, because an app may crash only at its first one. */
async function findOtherProtocol(site: Site): Promise<Finding[]> {
  for (const path of ['/', '/static/deis-check']) if (!(await speaksNoHttp(site, path))) return [];
  const text =
    'The web process accepts connections at its port, but does not answer HTTP/1.1, so visitors get error 502. Routers speak only plain HTTP/1.1 to apps. Usually the port is that of PHP-FPM, gRPC or HTTPS. Put a web server in front of it, or choose a port with plain HTTP.';
  return [{ kind: 'notHttp', subject: 'HTTP/1.1', text }];
}

/** `isComplete` is false if the app has not shown its home page. */
export async function inspectHomePage(site: Site): Promise<{ findings: Finding[]; isComplete: boolean }> {
  const seen: Answer[] = [];
  let page: Answer | undefined;
  for (const origin of site.origins.toSpliced(LIMITS.origins - 1, Math.max(0, site.origins.length - LIMITS.origins))) {
    const answers = await follow(site, origin);
    seen.push(...answers);
    page = answers.at(-1);
    // Frameworks answer so at a name that their settings do not list.
    if (page?.status !== 400 && page?.status !== 403) break;
  }
  if (page === undefined) return { findings: await findOtherProtocol(site), isComplete: false };
  const { url } = page;
  const [missing, ...probed] = await Promise.all([
    findMissingFiles(site, page),
    ...PROBED_PATHS.map((path) => probe(site, new URL(path, url))),
  ]);
  const probes = probed.flat();
  seen.push(...probes.filter((answer) => answer !== undefined));
  const isComplete = page.status < 500 && !probes.includes(undefined);
  const findings = [...findDebugModes(seen), ...missing, ...findLocalhost(page)];
  if (site.https !== undefined && isComplete)
    findings.push(...findHttpsNeed(site.https, page, seen), ...findRedirectLoop(page, redirectOf(page)));
  return { findings, isComplete };
}
