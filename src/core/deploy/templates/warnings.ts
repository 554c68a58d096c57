/** What the plan says beside a generated Dockerfile. The sentences have no full stop at their end. */
import type { Recipe } from '../recipe/recipes';
import { isMaintained, type ImageVersion, type Language } from '../recipe/versions';
import { isOnArchivedDebian } from './debian';

function aboutVersion(language: Language, image: ImageVersion): string[] {
  const { version, ignoredPins = [], tooOldForManager } = image;
  const warnings = ignoredPins.map((pin) =>
    pin.version === undefined
      ? `${pin.file} names no version that the extension understands, so the app gets ${language} ${version}`
      : `${pin.file} asks for ${language} ${pin.version}, which the project does not allow, so the app gets ${version}`,
  );
  if (tooOldForManager !== undefined)
    warnings.push(`The package manager does not run on ${language} ${tooOldForManager}, so the app gets ${version}`);
  if (!isMaintained(language, version)) {
    const remedy = image.reason === 'oldPackages' ? 'Update the old packages that need it' : 'Move to a later one';
    warnings.push(`Warning: ${language} ${version} no longer gets security fixes. ${remedy}`);
  }
  if (isOnArchivedDebian(`${language.toLowerCase()}:${version}`))
    warnings.push(`The image of ${language} ${version} is on an archived release of Debian, where apt-get fails`);
  return warnings;
}

const aboutRange = (folder: string): string =>
  `Warning: ${folder} is listed with a range that excludes its version, so the build takes the registry's package of that name. Correct that range`;

export function warningsOf(recipe: Recipe): string[] {
  if (recipe.kind === 'nodeServer' || recipe.kind === 'nodeSite')
    return [...(recipe.build.member?.outOfRange ?? []).map(aboutRange), ...aboutVersion('Node', recipe.build)];
  if (recipe.kind !== 'python') return [];
  return [
    ...recipe.passedOver.map((file) => `The packages that are only in ${file} are not installed`),
    ...aboutVersion('Python', recipe),
  ];
}
