import type { Run } from './step';

/** `problem`: the cluster has a token, but can't move the address with it. */
export interface MoverState {
  readonly hasToken: boolean;
  readonly problem?: string | undefined;
}

/** A platform whose nodes can move the cluster's reserved IP themselves. */
export interface AddressMover {
  /** Replaces an earlier token. Rejects if the nodes can't use it. */
  give(run: Run, access: { readonly token: string; readonly apiUrl: string }): Promise<void>;
  withdraw(run: Run): Promise<void>;
  /** Rejects unless a node answers that reaches most others. */
  read(run: Run): Promise<MoverState>;
}
