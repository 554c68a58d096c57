import type { OperationContext } from '../model/requests';

export interface DeployContext extends OperationContext {
  /** Receives the output of docker and git. */
  readonly write: (text: string) => void;
}
