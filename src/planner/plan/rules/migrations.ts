/** Finds the migration of a project that declares no release command. */
import path from 'node:path';
import { expandScripts } from '../../../core/deploy/project/facts/manifest';
import type { TableFiles } from '../../facts/tableFiles';
import { findGoMigrations } from '../../recipe/goMigrations';
import type { App } from './app';
import { fitToImage, offerOfFramework, type Offer } from './commands';
import type { Needs } from './needs';
import { caveatOfPasswords } from './tableCaveats';

export const MIGRATES =
  /\bmigrate\b|migration:(?:run|up)|db:(?:prepare|push)|\bdb (?:push|upgrade)|kit push|upgrade head/;

function offerOfGoTool({ build, needs }: App, { sql }: TableFiles): Offer | undefined {
  const place = build?.place ?? '';
  const own = sql.flatMap((file) =>
    file.name.startsWith(place) ? { ...file, name: file.name.slice(place.length) } : [],
  );
  const found = findGoMigrations(own, needs.code);
  if (found === undefined) return undefined;
  const { tool, folder } = found;
  if (!needs.image.text.slice(needs.image.text.lastIndexOf('\nFROM ') + 1).includes(tool.program)) return undefined;
  const offer = fitToImage(needs, { command: tool.commandFor(folder), files: [folder] });
  const caveat = caveatOfPasswords(
    sql.filter(({ name, kind }) => kind !== 'unfit' && name.startsWith(`${place}${folder}/`)),
  );
  return offer.caveat === undefined ? { ...offer, caveat } : undefined;
}

function offerOfScript({ code }: Needs): Offer | undefined {
  const script = ['db:migrate', 'migrate'].find((name) => name in code.scripts);
  if (script === undefined) return undefined;
  return {
    command: `npm run ${script}`,
    source: 'package.json',
    isScript: true,
    caveat: { kind: 'mayBeForDevelopment' },
  };
}

/** The start command, with the text of the scripts that it calls. */
export function expandStart({ needs: { code, image, procfile }, processes }: Pick<App, 'needs' | 'processes'>): string {
  const web = procfile.get('web') ?? processes.types.find(({ type }) => type === 'web')?.command;
  const start = web?.includes('$') === true ? undefined : web;
  const line = expandScripts(start ?? image.command, code);
  const scripts = [...code.texts].flatMap(([file, text]) =>
    /\.sh$|entrypoint$/.test(file) && line.includes(path.posix.basename(file)) ? text : [],
  );
  return [line, ...scripts].join('\n');
}

export function findMigration(app: App, files: TableFiles): Offer | undefined {
  const { needs } = app;
  const offer = offerOfFramework(needs, 'migration') ?? offerOfGoTool(app, files) ?? offerOfScript(needs);
  const atStart = expandStart(app);
  if (offer === undefined || !MIGRATES.test(atStart)) return offer;
  // A script may migrate only under a condition, and a second migration does no harm.
  const isHarmless = /\bif\b/.test(atStart) && offer.caveat === undefined;
  return isHarmless ? offer : { ...offer, caveat: { kind: 'migratesAtStart' } };
}
