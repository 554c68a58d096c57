import { ClusterError } from '../model/errors';
import type { DockerfileProblem } from './dockerfile';

/** A build that failed. `line` is the line of the Dockerfile, from 1. */
export class BuildFailure extends ClusterError {
  constructor(
    message: string,
    readonly line?: number,
    /** What the platform can't build, found before any build. */
    readonly problems: readonly DockerfileProblem[] = [],
    output = '',
  ) {
    super(message, { code: 'buildFailed', output });
  }
}

export const lineFailure = ({ line, message }: DockerfileProblem): BuildFailure =>
  new BuildFailure(`Line ${line} of the Dockerfile: ${message}.`, line);
