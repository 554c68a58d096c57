/** The lines of a plan about processes: their commands, the release command, the health check and sticky sessions. */
import { FIRST_WEB_PROCESSES, MAX_PROCESSES } from '../../model/appRules';
import { splitCommand } from '../../model/appSettings';
import { findPackage } from '../facts/code';
import { expandScripts } from '../facts/manifest';
import { STICKY } from '../frameworks/libraries';
import type { App } from './app';
import { findMigration, MIGRATES, type Offer } from './commands';
import { shortenDrizzlePush } from '../frameworks/drizzle';

/** Hides what a command may have of passwords. */
export const showCommand = (command: string): string =>
  shortenDrizzlePush(command)
    .replaceAll(/export \w+=\S*; |\$ENTRYPOINT /g, '')
    .replaceAll(/(:\/\/)[^\s/]{1,200}@|((?:pass|secret|token|key|auth)[\w-]{0,30}[= ])[^\s-]\S*/gi, '$1$2***')
    .replace('$CMD', "the image's command");

const because = (doubt: string | undefined, otherwise: string): string =>
  doubt === undefined ? '' : `. It is only offered, because ${doubt}. Without it, ${otherwise}`;

function addRelease(app: App, hasDatabase: boolean, stored: string | undefined): void {
  const { needs, types } = app;
  const listed = needs.procfile.get('release');
  if (listed !== undefined) {
    app.add(
      'release',
      { kind: 'release', command: undefined, isDeclared: true },
      `Release command: ${showCommand(listed)}`,
      app.inFolder('Procfile'),
      { isDone: app.found?.isReleased === true },
    );
    return;
  }
  const declared = needs.otherHosts?.release.find(({ sign }) => sign !== '' && !sign.includes('\n'));
  const start = needs.procfile.get('web') ?? types.find(({ type }) => type === 'web')?.command;
  const found = declared
    ? { command: declared.sign, source: declared.source }
    : hasDatabase
      ? findMigration(needs, start?.includes('$') === true ? undefined : start)
      : undefined;
  const offers: Offer[] = [app.release, found && { ...found, source: app.inFolder(found.source) }].filter(
    (each) => each !== undefined,
  );
  const release = offers.find(({ doubt }) => doubt === undefined) ?? offers[0];
  if (app.release !== undefined && release !== app.release)
    app.leaveOut('The service that runs once. If the app needs it, use Run Command in App', app.release.source);
  const given = app.edit('release').text ?? stored;
  const command = given ?? release?.command;
  const doubt = given === undefined ? release?.doubt : undefined;
  if (command !== undefined)
    app.add(
      'release',
      { kind: 'release', command, isDeclared: declared !== undefined || release === app.release },
      `Release command: ${showCommand(command)}${given === undefined && release?.note ? `. ${release.note}` : ''}${because(doubt, 'no migration runs before a release')}`,
      release?.source ?? '',
      {
        isDone: stored !== undefined,
        isChosen: doubt === undefined,
      },
    );
  else if (hasDatabase && app.build !== undefined)
    app.leaveOut(
      'Migrations, because none were found. Unless the app creates its tables itself, add a release command in App Settings',
      '',
    );
}

export function addProcesses(app: App, hasDatabase: boolean): void {
  const { needs, found, build } = app;
  const stored = new Map(found?.settings.commands.map(splitCommand));
  for (const { type, source, doubt, stopSeconds, ...given } of app.types) {
    const edit = app.edit(`process/${type}`);
    const command = needs.procfile.has(type) ? undefined : (edit.text ?? stored.get(type) ?? given.command);
    const usual = type === 'web' ? Math.max(given.count ?? 0, FIRST_WEB_PROCESSES) : (given.count ?? 1);
    const count = edit.number ?? Math.max(0, Math.min(usual, MAX_PROCESSES));
    const text = `${count} ${type} process${count === 1 ? '' : 'es'}${stopSeconds === undefined ? '' : ` with ${stopSeconds} s to stop`}${command === undefined ? '' : `: ${showCommand(command)}`}`;
    const isDone = found?.isReleased === true && (command === undefined || stored.has(type));
    const isChosen = doubt === undefined || stored.has(type);
    app.add(
      `process/${type}`,
      { kind: 'process', type, count, command, stopSeconds },
      isChosen ? text : text + because(doubt, 'no background job runs'),
      source,
      { isDone, isChosen },
    );
  }
  addRelease(app, hasDatabase, stored.get('release'));
  const { once = [], processes = [], health: paths = [] } = needs.otherHosts ?? {};
  for (const { source } of once)
    app.leaveOut(
      'The "postdeploy" script, which Heroku runs only once. If the app needs it, use Run Command in App',
      app.inFolder(source),
    );
  for (const { source } of needs.procfile.size === 0 ? processes : [])
    app.leaveOut(
      'The processes that this file lists. Put the ones that the app needs into a Procfile',
      app.inFolder(source),
    );
  if (
    hasDatabase &&
    /\b(?:npm|pnpm|yarn|bun)(?: run)? build\b(?!:)/.test(needs.image.text) &&
    MIGRATES.test(expandScripts('npm run build', needs.code))
  )
    app.refuse(
      'The build script runs a migration, but a build has no database. Take it out of the script, and use a release command.',
      app.inFolder('package.json'),
    );

  const checked = /\b(?:localhost|127\.0\.0\.1|0\.0\.0\.0)[^/\s]*(\/[\w./-]*)(?![\0\w./-])/.exec(
    app.web?.healthcheck ?? '',
  )?.[1];
  const [health] = [
    ...(checked === undefined ? [] : [{ sign: checked, source: app.web?.source ?? '' }]),
    ...[...paths, ...needs.ask('health').map(({ value, source }) => ({ sign: value, source }))].map(
      ({ sign, source }) => ({ sign, source: app.inFolder(source) }),
    ),
  ].filter(({ sign }) => /^\/[\w./-]*$/.test(sign));
  const current = found?.settings.healthCheck ?? 'image';
  if (health !== undefined && build?.text.includes('HEALTHCHECK') !== true) {
    const path = app.edit('health').text ?? (current === 'image' ? health.sign : current);
    app.add('health', { kind: 'health', path }, `Health check: ${path}`, health.source, {
      isDone: current !== 'image',
    });
  }
  const sticky = findPackage(needs.code, STICKY);
  if (sticky !== undefined)
    app.add('sticky', { kind: 'sticky' }, `Sticky sessions, for ${sticky.sign}`, app.inFolder(sticky.source), {
      isDone: found?.settings.stickySessions === true,
    });
}
