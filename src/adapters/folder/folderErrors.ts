import { ClusterError, invalidInput } from '../../core/model/errors';

const codeOf = (error: unknown): string => (error instanceof Error && 'code' in error ? String(error.code) : '');
export const isMissing = (error: unknown): boolean => ['ENOENT', 'ENOTDIR'].includes(codeOf(error));

export const unreadable = (file: string, error: unknown): ClusterError =>
  invalidInput(
    `Can't read ${file} (${codeOf(error) || 'unknown error'}). Check its permissions, or name it in .dockerignore.`,
  );
