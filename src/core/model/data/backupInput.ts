/** Checks what users give to backups and restores. */
import { refuse } from '../apps/appRules';
import type { Bucket } from './backupShapes';
import { invalidInput, messageOf } from '../errors';
import { parseBucketUrl, bucketProblem } from './backups';

export function checked(bucket: Bucket): Bucket {
  refuse(bucketProblem(bucket));
  return { ...bucket, url: parseBucketUrl(bucket.url) ?? '' };
}

export const cannot =
  (verb: string, file: string) =>
  (error: unknown): never => {
    throw invalidInput(`Can't ${verb} ${file}: ${messageOf(error)}`);
  };
