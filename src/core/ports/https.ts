import type { Run } from './step';

export interface Authority {
  /** The URL of its ACME directory. */
  readonly directory: string;
  /** For its notices. */
  readonly email?: string | undefined;
  /** The user agrees that its certificates replace valid ones of another authority. */
  readonly replaceCertificates?: boolean;
}

/** Certificates that the cluster orders and renews by itself. `AppDetails` has their state. */
export interface Https {
  /** What is wrong with the values. */
  findProblem(authority: Authority): string | undefined;
  /** Whether this authority reaches only what is on the Internet. */
  isOnInternet(directory: string): boolean;
  /** The URL of the authority's terms. Undefined: it has none. */
  readTerms(run: Run, directory: string): Promise<string | undefined>;
  /**
   * Accepts the terms. Repeating it gives names whose orders have failed an earlier try.
   * @throws ClusterError replacesCertificates, before anything is changed
   */
  enable(run: Run, authority: Authority): Promise<void>;
  disable(run: Run): Promise<void>;
}
