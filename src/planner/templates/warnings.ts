/** What the plan says beside a generated Dockerfile. The sentences have no full stop at their end. */
import type { Outline } from '../facts/folder';
import type { Recipe } from '../recipe/recipes';
import { isMaintained, type ImageVersion, type Language } from '../../core/deploy/project/facts/versions';
import { isOnArchivedDebian } from './debian';

function aboutVersion(language: Language, image: ImageVersion): string[] {
  const { version, ignoredPins = [], tooOldForManager } = image;
  const warnings = ignoredPins.map((pin) =>
    pin.version === undefined
      ? `${pin.file} names no version that the extension understands, so the app gets ${language} ${version}`
      : `${pin.file} asks for ${language} ${pin.version}, which the rest of the project does not allow, so the app gets ${version}`,
  );
  if (!image.isVersionMet && ignoredPins.length === 0)
    warnings.push(
      `No version of ${language} that the extension knows fits what the project asks for, so the app gets ${version}`,
    );
  if (tooOldForManager !== undefined)
    warnings.push(`The package manager does not run on ${language} ${tooOldForManager}, so the app gets ${version}`);
  if (!isMaintained(language, version)) {
    const remedy = image.reason === 'oldPackages' ? 'Update the old packages that need it' : 'Move to a later version';
    warnings.push(`Warning: ${language} ${version} no longer gets security fixes. ${remedy}`);
  }
  if (isOnArchivedDebian(`${language.toLowerCase()}:${version}`))
    warnings.push(`The image of ${language} ${version} is on an archived release of Debian, where apt-get fails`);
  return warnings;
}

export function warnOfPages({ kind }: Recipe, { node }: Outline): string[] {
  if ((kind !== 'go' && kind !== 'python') || node?.manifest.scripts['build'] === undefined) return [];
  return [
    'Warning: the build script of package.json is not run, so the pages or styles that it makes may be missing. Add that step to the Dockerfile, or move the front end into a folder of its own, such as frontend/',
  ];
}

export function warningsOf(recipe: Recipe): string[] {
  if (recipe.kind === 'nodeServer' || recipe.kind === 'nodeSite') return aboutVersion('Node', recipe.build);
  if (recipe.kind === 'go' && !isMaintained('Go', recipe.version))
    return [`Warning: Go ${recipe.version} no longer gets security fixes. Name a later version in go.mod`];
  if (recipe.kind !== 'python') return [];
  return [
    ...recipe.passedOver.map((file) => `The packages that are only in ${file} are not installed`),
    ...aboutVersion('Python', recipe),
  ];
}
