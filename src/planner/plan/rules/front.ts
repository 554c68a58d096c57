/** What stands between browsers and the API of a site in production, as the project has set it up. */
import path from 'node:path';
import { expandScripts } from '../../../core/deploy/project/facts/manifest';
import { GUARD, isServerConfiguration, readWebServer, rulesOfProxy, type ProxyRule } from '../read/proxies';
import type { Candidate } from './candidates';
import { hostsOf, isPublished, uses, type Layout, type Part } from './parts';
import { isDevServer } from '../../recipe/commands';
import type { PathCaveat } from './caveats';

interface Front {
  /** Undefined: nothing does. */
  readonly caveat:
    Extract<PathCaveat, 'passedOn' | 'failingProxy' | 'leftOutProxy' | 'unsearched' | 'guarded'> | undefined;
  /** What it passes on to the API. Their sources start at the open folder. */
  readonly rules: readonly ProxyRule[];
}

/** A command that only serves files. `vite preview` also passes on what the development proxy does. */
const SERVES_FILES =
  /^(?:exec |npx (?:-y )?)?(?:nginx|caddy|httpd(?:-foreground)?|serve|http-server|vite preview)\b[^&;|]*(?:;["'])?$/;

/** Its web process is not seen to serve only files, even if its build makes nothing else. */
export function runsOwnServer({ part: { needs, services }, folder }: Candidate): boolean {
  const { image, code, procfile } = needs;
  const ofServices = services.map(({ entrypoint = '', command = '' }) => `${entrypoint} ${command}`.trim());
  const given = expandScripts(procfile.get('web') ?? ofServices.find(Boolean) ?? '', code);
  const start = given || expandScripts(image.command, code);
  if (start.includes('vite preview') && (folder?.routes.proxies.length ?? 0) > 0) return true;
  // A development server is replaced, and so is its command.
  if (given !== '') return !isDevServer(given) && !SERVES_FILES.test(given);
  return /\b(?:node|bun|tsx|ts-node) (?!\S{0,100}node_modules)[\w./-]{1,100}\.[cm]?[jt]s\b/.test(start);
}

/** Browsers reach another service, while they don't reach both halves of the site. So it may be their way in, whatever its image is. */
function hasOtherEntrance(frontEnd: Part, api: Part, { parts }: Layout): boolean {
  const own = new Set([...frontEnd.services, ...api.services].map(({ name }) => name));
  const others = parts.filter(
    ({ services }) => !services.some((each) => own.has(each.name) || uses(api.services, each)),
  );
  return others.some(isPublished) && !(isPublished(api) && isPublished(frontEnd));
}

/** The rules of the web server in the image of the front end. A Dockerfile may write its configuration itself. */
function rulesInImage({ build, needs: { serverFiles = new Map<string, string>() } }: Part): ProxyRule[] {
  if (build?.dockerfile === undefined) return [];
  const texts = [...serverFiles, [build.dockerfile, build.text] as const];
  return texts.flatMap(([file, text]) => readWebServer(build.place + file, text));
}

/** Those of all configurations in the project's folders, whether an image has them or not. */
const rulesInFolders = ({ folders }: Layout): ProxyRule[] =>
  folders.read.flatMap(({ name, routes }) =>
    routes.proxies.flatMap((rule) =>
      rule.isForDevelopment ? [] : { ...rule, source: path.posix.join(name, rule.source) },
    ),
  );

/** `prefixes` are those of the API's routes. */
export function findFront(frontEnd: Candidate, api: Candidate, layout: Layout, prefixes: readonly string[]): Front {
  const hosts = hostsOf(api.part);
  const leadsToApi = ({ host, prefix }: ProxyRule): boolean => hosts.includes(host ?? '') || prefixes.includes(prefix);
  const inFolders = rulesInFolders(layout);
  const rewrites = inFolders.filter(
    ({ source }) =>
      frontEnd.folder?.isStatic === false && source.startsWith(path.posix.join(frontEnd.folder.name, 'next.config')),
  );
  const inImage = rulesInImage(frontEnd.part);
  const kept = [...inImage, ...rewrites].filter(leadsToApi);
  // A variable in the configuration gets its value from the plan.
  const arrives = ({ host, keepsHost }: ProxyRule): boolean =>
    keepsHost !== true && (host === undefined || host.includes('$') || hosts.includes(host));
  if (kept.length > 0) return { caveat: kept.every(arrives) ? 'passedOn' : 'failingProxy', rules: kept };

  const services = [...layout.others, ...layout.parts.flatMap((part) => part.services)];
  const ofServices = services.flatMap(rulesOfProxy);
  const isInCompose =
    hasOtherEntrance(frontEnd.part, api.part, layout) ||
    services.some(({ role, isRouted }) => role === 'proxy' || isRouted) ||
    frontEnd.part.services.some(({ volumes }) => volumes.some(({ target }) => isServerConfiguration(target)));
  const others = [...ofServices, ...inImage, ...inFolders];
  if (
    isInCompose ||
    layout.folders.proxy === 'found' ||
    others.some((rule) => rule.host !== undefined || leadsToApi(rule))
  )
    return { caveat: 'leftOutProxy', rules: others.filter(leadsToApi) };
  if (layout.folders.proxy === 'unsearched') return { caveat: 'unsearched', rules: [] };

  const texts = [...(frontEnd.part.needs.serverFiles?.values() ?? [])];
  return { caveat: texts.some((text) => text === '' || GUARD.test(text)) ? 'guarded' : undefined, rules: [] };
}
