import type { ClusterSpec } from '../model/cluster';
import type { Run, Step } from './step';

/** The platform's part of a setup, in the order in which it runs. The steps for the machines come from core. */
export interface PlatformSetup {
  /** Steps that run before anything is created. */
  first?(spec: ClusterSpec): Step[];
  /** Steps that make what the user data needs. */
  beforeMachines?(spec: ClusterSpec): Step[];
  /** What a new machine runs at its first boot. It installs the host key and the user that the first login needs. */
  userData(run: Run): Promise<string>;
  /** From the first login until all nodes vote. */
  form(spec: ClusterSpec): Step[];
  /** From there until apps can be deployed. The public ports are opened afterwards. */
  install(spec: ClusterSpec): Step[];
  /** The public ports that must answer on every node once they are open. */
  answeringPorts(run: Run): Promise<readonly number[]>;
  /** What a node must be again after a power-on or a reboot. */
  readonly afterBoot: {
    readonly votes: BootCondition;
    /** Skipped while too few nodes are up for a quorum. */
    readonly withQuorum: readonly BootCondition[];
  };
}

export interface BootCondition {
  readonly id: string;
  title(nodeName: string): string;
  holds(run: Run, nodeName: string): Promise<boolean>;
}
