/** A deis.jsonc that is valid. */
import { findNodeAtLocation, type JSONPath, type Node } from 'jsonc-parser';
import { APP_NAME_LENGTH } from '../../defaults/apps';
import { APP_FILE } from '../../model/apps/appFile';
import { DeployFailure } from '../../model/deploys/deployFailure';
import { asPlace, type Origin } from '../../model/deploys/origin';
import type { AppKeys } from './schema';

export interface DeclaredApp extends AppKeys {
  readonly key: string;
}

export interface Document {
  readonly text: string;
  readonly tree: Node | undefined;
}

export interface AppFile extends Document {
  /** In the order of the file. */
  readonly apps: readonly DeclaredApp[];
}

export interface NamedApp extends DeclaredApp {
  /** Its name in the cluster. */
  readonly name: string;
}

/** The site's name is cut if the whole would be too long. */
export const appNameOf = (site: string, key: string): string =>
  `${site
    .replaceAll(/-+/g, '-')
    .slice(0, APP_NAME_LENGTH - key.length - 1)
    .replace(/-$/, '')}-${key}`;

export const nameApps = ({ apps }: Pick<AppFile, 'apps'>, site: string): NamedApp[] =>
  apps.map((app, index) => ({ ...app, name: index === 0 ? site : appNameOf(site, app.key) }));

/** Undefined: the app runs an image. */
export const buildOf = ({ image, folder = '', dockerfile = 'Dockerfile', stage }: AppKeys): Origin | undefined =>
  image === undefined ? { place: asPlace(folder), dockerfile, stage, isChosen: false } : undefined;

export const lineAt = (text: string, offset: number): number => text.slice(0, offset).split(/\r\n?|\n/).length;

/** The line of a key, from 1. If the file lacks it, that of the nearest key around it. */
export function lineOf({ text, tree }: Document, keys: JSONPath): number {
  for (let length = keys.length; tree !== undefined && length > 0; length--) {
    const node = findNodeAtLocation(tree, keys.slice(0, length));
    if (node !== undefined) return lineAt(text, (node.parent?.type === 'property' ? node.parent : node).offset);
  }
  return 1;
}

export const mistakeInLine = (fileLine: number, problem: string): DeployFailure =>
  new DeployFailure(
    `Nothing was changed, because ${APP_FILE} has a mistake in line ${fileLine}. ${problem}`,
    { code: 'invalidInput' },
    { fileLine, fileProblem: problem },
  );

export const mistakeAt = (document: Document, keys: JSONPath, problem: string): DeployFailure =>
  mistakeInLine(lineOf(document, keys), problem);
