/** How an app runs: its processes, its health check and sticky sessions. */
import { FIRST_WEB_PROCESSES, MAX_PROCESSES } from '../../../core/defaults/apps';
import { findPackage, type Sign } from '../../../core/deploy/project/facts/code';
import { SCHEDULERS, STICKY } from '../../../core/deploy/project/frameworks/libraries';
import { isDevServer } from '../../recipe/commands';
import { inFolder, type App } from './app';
import { expandStart } from './migrations';
import type { ProcessType } from './processes';
import { draftProcess } from '../../../core/deploy/file/draft';
import { describeCaveat } from './caveats';
import { isStatic } from './staticPages';
import { because } from '../sheet';

/** Each process of a development server gives the scripts other names. A preview serves built files, and a script may choose by a condition. */
function buildsOnRequest(app: App): boolean {
  const start = expandStart(app);
  return isDevServer(start) && !/\b(?:preview|gatsby serve|if|case)\b/.test(start);
}

/** A process type with such a name is where the app's timers run. */
const FOR_TIMERS = /clock|cron|schedul|beat/;

/** A library whose timers would run once in each web process. */
function findScheduler(app: App): Sign | undefined {
  const hasOwnProcess = app.processes.types.some(({ type }) => FOR_TIMERS.test(type));
  return hasOwnProcess || isStatic(app) ? undefined : findPackage(app.needs.code, SCHEDULERS);
}

/** The number of processes, and why. One that the project has written down comes first. */
function findCount(app: App, { type, count, source }: ProcessType): { count: number; reason: string } {
  if (type !== 'web' || count !== undefined) return { count: count ?? 1, reason: because(source) };
  if (buildsOnRequest(app)) return { count: 1, reason: 'Because it starts a development server' };
  const scheduler = findScheduler(app);
  if (scheduler !== undefined)
    return { count: 1, reason: `Because the app uses ${scheduler.sign}, whose tasks would run once in each process` };
  const [ofOtherHost] = app.needs.otherHosts?.webCounts ?? [];
  if (ofOtherHost === undefined) return { count: FIRST_WEB_PROCESSES, reason: because(source) };
  return { count: ofOtherHost.count, reason: because(inFolder(app, ofOtherHost.source)) };
}

/** A Procfile may be left over from another host, while the image's own command does more. A written Dockerfile runs the same. */
function replacesCommand({ build, needs: { procfile, image } }: App): boolean {
  const command = procfile.get('web');
  const replaced = image.command;
  if (command === undefined || build?.dockerfile === undefined || replaced === '') return false;
  const wordsOf = (line: string): string => line.replace(/^(?:\/bin\/)?sh -c /, '').replaceAll(/["'\s]/g, '');
  return wordsOf(command) !== wordsOf(replaced);
}

/** The service's check comes first, then that of another host, and last the framework's. */
function findHealthPath(app: App): Sign | undefined {
  const { web, needs } = app;
  const checked = /\b(?:localhost|127\.0\.0\.1|0\.0\.0\.0)[^/\s]*(\/[\w./-]*)(?![\0\w./-])/.exec(
    web?.healthcheck ?? '',
  );
  if (web !== undefined && checked?.[1] !== undefined) return { sign: checked[1], source: web.source };
  const ofFrameworks = needs.ask('health').map(({ value, source }) => ({ sign: value, source }));
  const found = [...(needs.otherHosts?.health ?? []), ...ofFrameworks].find(({ sign }) => /^\/[\w./-]*$/.test(sign));
  return found && { sign: found.sign, source: inFolder(app, found.source) };
}

export function writeProcesses(app: App): void {
  const { sheet, needs, processes, isMain } = app;
  // The image of an app with only workers may name a port all the same.
  if (!isMain && !processes.types.some(({ type }) => type === 'web')) sheet.write({ processes: { web: { count: 0 } } });
  for (const each of processes.types) {
    const { type, stopSeconds, caveat } = each;
    const { count, reason } = findCount(app, each);
    const command = needs.procfile.has(type) || sheet.isOwn(`processes/${type}`) ? undefined : each.command;
    const process = draftProcess(type, { count: Math.max(0, Math.min(count, MAX_PROCESSES)), command, stopSeconds });
    if (process === undefined) continue;
    const keys = { processes: { [type]: process } };
    if (caveat === undefined) sheet.write(keys, reason);
    else sheet.offer(keys, `This is off, because ${describeCaveat(caveat) ?? ''}. Without it, no background job runs`);
  }
  if (replacesCommand(app))
    sheet.leaveOut(inFolder(app, 'Procfile'), "The Dockerfile's command, which the Procfile's replaces");
  const { once = [], processes: unlisted = [] } = needs.otherHosts ?? {};
  for (const { source } of once)
    sheet.leaveOut(
      inFolder(app, source),
      'The "postdeploy" script, which Heroku runs only once. If the app needs it, use Run Command in App',
    );
  for (const { source } of needs.procfile.size === 0 ? unlisted : [])
    sheet.leaveOut(
      inFolder(app, source),
      'The processes that this file lists. Put the ones that the app needs into a Procfile',
    );
  const library = findPackage(needs.code, STICKY);
  if (library !== undefined) sheet.write({ stickySessions: true }, `Because the app uses ${library.sign}`);
}

export function writeHealth(app: App): void {
  const health = findHealthPath(app);
  if (health !== undefined && !app.sheet.isOwn('health') && app.build?.text.includes('HEALTHCHECK') !== true)
    app.sheet.write({ health: health.sign }, because(health.source));
}
