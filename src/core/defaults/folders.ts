export const FOLDER_LIMITS = {
  ofCluster: 20,
  path: 200,
  /** An object's key has at most 1,024 bytes, including the folders of the bucket. */
  fileName: 800,
  /** The most that S3 accepts in one request. */
  fileBytes: 5 * 2 ** 30,
  entries: 10_000,
} as const;
