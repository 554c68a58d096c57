/** Names the apps of a folder, and decides which are deployed, from what, and who can reach them. */
import { APP_NAME_LENGTH } from '../../../core/defaults/apps';
import { internalNameProblem } from '../../../core/model/apps/appSettings';
import { readPorts } from '../../../core/deploy/dockerfile/exposedPorts';
import { isDevServer } from '../../recipe/commands';
import { isReadWith } from '../../../core/deploy/env/ownRules';
import { isNamedForDevelopment } from '../read/contexts';
import type { Service } from '../read/service';
import type { Variable } from '../read/variables';
import { inFolder, type App } from './app';
import { expandStart } from './migrations';
import { isForeignWithVolume, uses, type Layout, type Part } from './parts';
import { findProcesses, toName } from './processes';
import { isNamedAsWorker } from './serviceNames';
import { findTeam, sharedVariablesOf } from './services';
import { merge } from './examinedVariable';
import { hostOf, sampleOf } from './variableSigns';
import { findSecureCookie } from './cookies';
import { Sheet } from '../sheet';
import { STORES } from '../../../core/deploy/file/references';
import type { AppKeys } from '../../../core/deploy/file/schema';
import { joinNames } from '../../../core/model/format';
import { describeUnbuilt } from './builds';
import type { Decisions } from '../../../core/deploy/drafts/planner';

const withPathsFromTop = ({ own, ...variable }: Variable, part: Part): Variable => ({
  ...variable,
  source: inFolder(part, variable.source),
  own: own && { ...own, source: inFolder(part, own.source) },
});

/** References use the words for the stores, so no app can have one as its key. */
function keyOf(service: Service | undefined): string {
  const key = toName(service?.name ?? '', APP_NAME_LENGTH / 2);
  return STORES.includes(key) ? `${key}-app` : key;
}

/** The key of each additional app is the name of its service. */
export function nameApps({ parts, others }: Layout, decisions: Decisions): App[] {
  const services = parts.flatMap((part) => part.services);
  const allHosts = new Set([...services, ...others].flatMap(({ hosts }) => hosts));
  const teams = parts.map((part, index) => {
    const isCalled = index === 0 || part.isCalled === true || part.services.some((service) => uses(services, service));
    const team = findTeam(part, services, isCalled);
    const withoutService = part.isApi === true && !allHosts.has('api') ? 'api' : `${index}`;
    return { part, team, own: index === 0 ? '' : keyOf(team.web ?? part.services[0]) || withoutService };
  });
  const first = ['site', 'pages', 'main', 'first'].find((key) => !teams.some(({ own }) => own === key)) ?? '';
  return teams.map(({ part, team, own }) => {
    const key = own || first;
    const variables = merge([
      ...sharedVariablesOf(part.services, team),
      ...part.needs.variables
        .filter(({ name, own }) => isReadWith(undefined, name, own?.source ?? ''))
        .map((each) => withPathsFromTop(each, part)),
    ]);
    const processes = findProcesses(part, team);
    return {
      ...part,
      key,
      isMain: own === '',
      sheet: new Sheet(key, decisions),
      web: team.web,
      processes,
      variables,
      allHosts,
    };
  });
}

const serviceOf = ({ web, services }: App): Service | undefined => web ?? services[0];

/** The file that shows that there is such an app. */
function sourceOf(app: App): string {
  const file = app.build?.dockerfile ?? app.build?.drafts[0]?.source;
  return serviceOf(app)?.source ?? (file === undefined ? '' : inFolder(app, file));
}

export const startsDevServer = (app: App): boolean => app.isStatic === true && isDevServer(expandStart(app));

/** Leaves out what the Dockerfile says already. */
function buildKeys({ build, services, processes: { port } }: App): AppKeys {
  if (build === undefined) return { image: services[0]?.image ?? '', port };
  if (build.problem !== undefined) return {};
  const { place, drafts, dockerfile = drafts[0]?.file, stage, text } = build;
  return {
    folder: place.slice(0, -1) || undefined,
    dockerfile: dockerfile === 'Dockerfile' ? undefined : dockerfile,
    stage,
    port: port === readPorts(text, true).port ? undefined : port,
  };
}

function judgeBuild(app: App): void {
  const { sheet, build, needs } = app;
  const source = sourceOf(app);
  const { list = '', missing } = build?.drafts[0]?.packages ?? {};
  if (missing !== undefined)
    sheet.refuse(
      source,
      `The app imports ${missing}, which is not among the packages that the Dockerfile installs. Add it to ${list || 'a new requirements.txt'}.`,
    );
  const text = build?.text ?? '';
  if (/^FROM \S{0,100}php:\S{0,40}fpm/im.test(text) && !/nginx|apache|caddy|supervisor/i.test(text))
    sheet.refuse(source, 'The image runs PHP-FPM, but the routers speak only HTTP. Use an image with a web server.');
  for (const folder of needs.outOfRange ?? [])
    sheet.refuse(
      `${folder}/package.json`,
      `The app depends on ${folder} with a version range that excludes the version in your workspace. The build would install the registry's package of that name instead, which may be a stranger's. Correct that range, and update the lock file.`,
    );
  if (build?.dockerfile === undefined && (build?.drafts[0]?.file ?? 'Dockerfile') !== 'Dockerfile')
    sheet.leaveOut(source, 'Your own Dockerfile, because it or its service starts a development server');
  if (startsDevServer(app))
    sheet.warn(
      source,
      `"${app.key}" starts a development server, which needs much memory and may refuse the site's host name. To get a Dockerfile for production, rename yours to Dockerfile.dev, and update any Compose file that names it.`,
    );
  const whole = needs.copiedFiles.filter((file) => needs.ignoredFiles?.includes(file) !== true);
  if (whole.length > 0)
    sheet.warn(
      source,
      `If you commit ${joinNames(whole)}, the build gets every secret in it, unless you add it to .dockerignore.`,
    );
}

/** A server in another stage is left out, although it calls the web process or is called by it. */
function refuseOtherStages({ web, services, sheet }: App): void {
  if (web?.build === undefined) return;
  for (const each of services) {
    const { name, source, build, ports } = each;
    if (build === undefined || build.target === web.build.target || isNamedForDevelopment(build.target)) continue;
    if (ports.length > 0 && !isNamedAsWorker(each) && (uses([web], each) || uses([each], web)))
      sheet.refuse(
        source,
        `The site needs the service ${name}, but only one stage of a Dockerfile is deployed. Give ${name} a Dockerfile of its own.`,
      );
  }
}

/**
 * A variable that points to a service gets its address, so only code needs the name. Not all code is read, so a server also counts that depends
 * on the service without such a variable.
 */
function mayBeCalledByName({ calledAs, isApi, services, needs }: App, parts: readonly Part[]): boolean {
  if (calledAs !== undefined) return true;
  const isKnown = ({ image, code }: Part['needs']): boolean =>
    image.isStatic || (isApi === true && code.texts.has('package.json'));
  const callers = parts.flatMap((each) => (each.needs === needs || isKnown(each.needs) ? [] : each.services));
  const reliesOn = ({ dependsOn, variables }: Service, { name, hosts }: Service): boolean =>
    dependsOn.includes(name) && !variables.some((each) => hosts.includes(hostOf(each) ?? ''));
  return callers.some((caller) => services.some((called) => reliesOn(caller, called)));
}

/** A name that another site has is refused later, so the draft does without it if it can. */
function writeInternalName(app: App, parts: readonly Part[]): void {
  const internalName = parts.length > 1 ? (app.calledAs ?? serviceOf(app)?.hosts[0]) : undefined;
  if (internalName === undefined || internalNameProblem(internalName) !== undefined) return;
  if (!app.sheet.isTaken(internalName) || mayBeCalledByName(app, parts)) app.sheet.write({ internalName });
}

export function writeApp(app: App, { parts, explainsBuild = false }: Layout, isDropped: boolean): void {
  const { sheet, build, isMain, isUncertain, hasOwnAddress } = app;
  // Another image, or what may be a store, is only offered.
  sheet.isOffered = isDropped || (!isMain && (build === undefined || isUncertain === true || isForeignWithVolume(app)));
  sheet.write(buildKeys(app));
  if (build?.problem !== undefined && !(explainsBuild && build.place === '')) sheet.refuse('', describeUnbuilt(build));
  const isPublished = app.isApi !== true && app.services.some(({ ports }) => ports.some(({ published }) => published));
  if (!isMain && hasOwnAddress !== true)
    sheet.write({ public: false }, isPublished ? 'Browsers reach it only if you make it public' : '');
  writeInternalName(app, parts);
  const cookie = findSecureCookie(app);
  if (cookie !== undefined) sheet.write({ https: true }, `Because ${cookie} asks for a secure cookie`);
  if (sheet.isOffered) return;
  judgeBuild(app);
  refuseOtherStages(app);
}

/** A router passes every request for an app to its web port. */
export function refuseOtherPorts({ variables, sheet, key }: App, apps: readonly App[]): void {
  for (const variable of variables) {
    const host = hostOf(variable) ?? '';
    const called = apps.find(({ services }) => services.some(({ hosts }) => hosts.includes(host)));
    if (called === undefined) continue;
    const port = /^\w+:\/\/[^/]{1,300}:(\d+)(?:$|\/)/.exec(sampleOf(variable))?.[1];
    const webPort = called.web?.ports[0]?.target;
    const isOtherPort = port !== undefined && webPort !== undefined && webPort !== Number(port);
    if (called.web?.hosts.includes(host) !== true || isOtherPort)
      sheet.refuse(
        variable.source,
        `${variable.name} of ${key} points to a worker or to a second port, but only the web port of an app can be reached.`,
      );
  }
}
