/** Looks at the contents of a build through its frameworks and its Dockerfile. */
import { openImage, type Image } from '../../../core/deploy/dockerfile/inImage';
import { recognize, type FrameworkLookup } from '../../../core/deploy/project/frameworks/frameworks';
import { NO_CONTENTS, type Contents } from '../read/contents';
import type { Variable } from '../read/variables';
import type { Build } from './builds';

export interface Needs extends Contents {
  readonly ask: FrameworkLookup;
  readonly image: Image;
  /** The first that says something about a name counts. */
  readonly variables: readonly Variable[];
  /** The .env files that the Dockerfile copies. */
  readonly copiedFiles: readonly string[];
}

/** Without a build, an image is deployed, of which nothing is known. */
export function findNeeds(build: Build | undefined): Needs {
  const { contents = NO_CONTENTS, text = '' } = build ?? {};
  const ask = recognize(contents.code, text);
  const image = openImage(text, contents.inContext);
  const variables = [
    ...(contents.appJson?.variables ?? []),
    ...contents.ownVariables,
    ...contents.examples,
    ...ask('requires').flatMap(({ value, source }) => value.map((name) => ({ name, source, isRequired: true }))),
    ...ask('reads').flatMap(({ value, source }) => value.map((name) => ({ name, source, isRead: true }))),
    ...contents.reads.map((read) => ({
      ...read,
      isRead: true,
      lacksDefault: read.lacksDefault && !image.sets(read.name),
    })),
  ];
  return { ...contents, ask, image, variables, copiedFiles: contents.sentEnvFiles.filter(image.copies) };
}
