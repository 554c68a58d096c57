/** What the plan says beside a generated Dockerfile. The sentences have no full stop at their end. */
import type { Recipe } from '../recipe/recipes';
import type { ImageVersion } from '../recipe/versions';

function aboutVersion(language: string, image: ImageVersion): string[] {
  const { version, ignoredPins = [] } = image;
  const warnings = ignoredPins.map((pin) =>
    pin.version === undefined
      ? `${pin.file} names no version that the extension understands, so the app gets ${language} ${version}`
      : `${pin.file} asks for ${language} ${pin.version}, which the project does not allow, so the app gets ${version}`,
  );
  return warnings;
}

export function warningsOf(recipe: Recipe): string[] {
  if (recipe.kind !== 'python') return [];
  return [
    ...recipe.passedOver.map((file) => `The packages that are only in ${file} are not installed`),
    ...aboutVersion('Python', recipe),
  ];
}
