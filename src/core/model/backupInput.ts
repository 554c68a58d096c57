/** Checks what users give to backups and restores. */
import { refuse } from './appRules';
import { bucketProblem, parseBucketUrl, type Bucket } from './backups';
import { invalidInput, messageOf } from './errors';

export function checked(bucket: Bucket): Bucket {
  refuse(bucketProblem(bucket));
  return { ...bucket, url: parseBucketUrl(bucket.url) ?? '' };
}

export const cannot =
  (verb: string, file: string) =>
  (error: unknown): never => {
    throw invalidInput(`Can't ${verb} ${file}: ${messageOf(error)}`);
  };
