/** Which command runs before each release. */
import { interactivePushOf } from '../../../core/model/deploys/releaseCommands';
import { expandScripts } from '../../../core/deploy/project/facts/manifest';
import { inFolder, type App } from './app';
import type { Offer } from './commands';
import { expandStart, findMigration, MIGRATES } from './migrations';
import { mayRun, showCommand } from './tableCaveats';
import { mayErase } from './tableScripts';
import type { TableFiles } from '../../facts/tableFiles';
import type { Caveat } from './caveats';
import { describeCaveat } from './caveats';

function offerOfOtherHost({ needs }: App): Offer | undefined {
  const found = needs.otherHosts?.release.find(({ sign }) => sign !== '' && !sign.includes('\n'));
  return found && { command: found.sign, source: found.source };
}

/** A script that may erase data is no release command. */
export function offerOfMigration(app: App, files: TableFiles): Offer | undefined {
  const offer = findMigration(app, files);
  return offer?.isScript === true && mayErase(app, files, offer.command) ? undefined : offer;
}

/** A service that runs once comes first, then another host's file, and last the framework. One without a caveat wins. */
function chooseOffer(app: App, migration: Offer | undefined): { offer: Offer | undefined; isDeclared: boolean } {
  const ofServices = app.processes.release;
  const declared = offerOfOtherHost(app);
  const found = declared ?? migration;
  const offers = [ofServices, found && { ...found, source: inFolder(app, found.source) }].filter(
    (each) => each !== undefined,
  );
  const offer = offers.find(({ caveat }) => caveat === undefined) ?? offers[0];
  return { offer, isDeclared: declared !== undefined || offer === ofServices };
}

/** Returns the command, with its caveat. `caveatOf` judges one that the project does not declare. */
export function writeRelease(
  app: App,
  migration: Offer | undefined,
  caveatOf: (offer: Offer) => Caveat | undefined,
): Offer | undefined {
  const { sheet, needs, processes } = app;
  const listed = needs.procfile.get('release');
  if (listed !== undefined) return { command: listed, source: inFolder(app, 'Procfile') };
  if (sheet.isOwn('release')) return { command: '', source: '' };
  const { offer, isDeclared } = chooseOffer(app, migration);
  if (offer === undefined) return undefined;
  const { command, source } = offer;
  const caveat = offer.caveat ?? (offer === processes.release || !isDeclared ? caveatOf(offer) : undefined);
  // A `push` can drop columns, so it runs only on an empty database.
  const isPush = !isDeclared && interactivePushOf(command) !== undefined;
  const isRun = mayRun(sheet, 'release', { name: showCommand(command), when: 'before each release', caveat });
  sheet.writeUnless(
    isRun ? undefined : `${describeCaveat(caveat) ?? ''}. Without it, no migration runs before a release`,
    isPush ? { init: { command } } : { release: command },
    source,
  );
  if (processes.release !== undefined && processes.release !== offer)
    sheet.leaveOut(processes.release.source, 'The service that runs once. If the app needs it, use Run Command in App');
  return { ...offer, caveat };
}

export function refuseUnfitMigrations(app: App): void {
  const { image, code } = app.needs;
  // A build has no database.
  if (
    /\b(?:npm|pnpm|yarn|bun)(?: run)? build\b(?!:)/.test(image.text) &&
    MIGRATES.test(expandScripts('npm run build', code))
  )
    app.sheet.refuse(
      inFolder(app, 'package.json'),
      'The build script runs a migration, but a build has no database. Take it out of the script, and use a release command.',
    );
  // A `push` before it is no remedy, because Prisma refuses to migrate a database that got its tables otherwise.
  const schema = code.files.find((file) => file.endsWith('.prisma'));
  const start = expandStart(app);
  const needsFiles = start.includes('prisma migrate deploy') && !/db push|migrate dev/.test(start);
  if (schema !== undefined && needsFiles && !code.files.some((file) => file.split('/').includes('migrations')))
    app.sheet.refuse(
      inFolder(app, schema),
      'The app starts with "prisma migrate deploy", but has no migration files, so it gets no tables. Create the migration files with "prisma migrate dev". Or remove that step from the start command, so that the plan creates the tables from the schema.',
    );
}
