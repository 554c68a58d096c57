import type { Unread } from '../../../core/deploy/project/facts/code';
import type { Note } from '../../../core/deploy/project/frameworks/framework';
import { noteUnusedKeys } from '../../../core/deploy/project/facts/unusedKeys';

/** What the reading of a folder has passed over. `source` is the file. */
export type Skipped = { readonly source: string } & (
  | Unread
  | { readonly kind: 'missingEnvFile' | 'otherComposeFile' }
  | { readonly kind: 'unreadableFile'; readonly problem: string }
  /** Without `service`, they are keys of the file itself. */
  | { readonly kind: 'unusedKeys'; readonly keys: readonly string[]; readonly service?: string }
  /** A framework, or the reader of another host's file, has worded it. */
  | ({ readonly kind: 'note' } & Note)
);

/** What was not read may have had a database. */
const MAY_HIDE_NEEDS: readonly Skipped['kind'][] = ['unreadableFile', 'largeFile', 'invalidFile'];

const UNSEARCHED = 'That code is deployed, but was not searched for the variables that it needs';

function textOf(skipped: Exclude<Skipped, { kind: 'unusedKeys' }>): string {
  switch (skipped.kind) {
    case 'note':
      return skipped.text;
    case 'unreadableFile':
      return `This file: ${skipped.problem}`;
    case 'largeFile':
      return `What is in ${skipped.source}, which is too large or can't be read`;
    case 'invalidFile':
      return `The packages in ${skipped.source}, which is not valid or is too large`;
    case 'manyFolders':
      return `The code beyond the first ${skipped.limit} folders. ${UNSEARCHED}`;
    case 'manySources':
      return `The code beyond the first ${skipped.limit} files. ${UNSEARCHED}`;
    case 'deepFolder':
      return `The code that is more than ${skipped.limit} folders deep. ${UNSEARCHED}`;
    case 'otherComposeFile':
      return 'This Compose file, which is not read';
    case 'missingEnvFile':
      return 'The variables of this env_file, which does not exist';
  }
}

export function describeSkipped(skipped: Skipped): readonly Note[] {
  const { source } = skipped;
  return skipped.kind === 'unusedKeys'
    ? noteUnusedKeys(skipped.keys, source, skipped.service)
    : [{ text: textOf(skipped), source, isForApiCallers: MAY_HIDE_NEEDS.includes(skipped.kind) }];
}
