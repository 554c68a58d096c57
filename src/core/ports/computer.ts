/** The proxy, mirrors, MTU and certificate authorities that the nodes of a cluster should have. */
export interface ComputerNetwork {
  /** Why a setting can't be passed on, and what to do. */
  readonly notes: readonly string[];
  /** The names of the running nodes that have other settings. */
  findOutdated(): Promise<string[]>;
  /** If the node has other settings, its processes restart. */
  applyTo(name: string): Promise<void>;
}

/** The container engine of this computer, on which the nodes run. */
export interface Computer {
  /** Rejects with what is missing. `problem`: why the engine can't hold that many nodes. A computer may have several engines. */
  check(
    nodes: number,
    signal?: AbortSignal,
  ): Promise<{ id: string; title: string; problem: string | undefined; warnings?: readonly string[] }>;
  /** If the node can't boot, powers it off and rejects with its last log lines. */
  checkBoot(tag: string, name: string, signal: AbortSignal): Promise<void>;
  /** For a node that accepts no login: the cause if it is known, and its last log lines. */
  explainNoLogin(tag: string, name: string, signal: AbortSignal): Promise<string>;
  readNetwork(tag: string, signal: AbortSignal): Promise<ComputerNetwork>;
  /** What the user must know before that many nodes are created, a sentence each. */
  describe(nodes: number): readonly string[];
  /** The port on 127.0.0.1 at which the apps of the node's cluster answer. It never changes. */
  appPort(nodeAddress: string): number | undefined;
  /** Gives the cluster an address on this computer that leads to `port` of any living node, for git push. It never changes. */
  openGitPort(
    cluster: { readonly tag: string; readonly nodeAddress: string; readonly port: number },
    signal?: AbortSignal,
  ): Promise<{ readonly host: string; readonly port: number }>;
  /** The proxy at `appPort`. */
  readonly front: {
    /** False if it is gone, or has the configuration of another version. */
    isCurrent(tag: string, signal?: AbortSignal): Promise<boolean>;
    renew(tag: string, signal?: AbortSignal): Promise<void>;
  };
  /** Whether anything with the cluster's tag is left. */
  has(tag: string, signal?: AbortSignal): Promise<boolean>;
  /** Removes all that has the tag, and nothing else. */
  removeAll(tag: string, signal?: AbortSignal): Promise<void>;
  /** The one image of all nodes. */
  readonly image: {
    isBuilt(signal?: AbortSignal): Promise<boolean>;
    build(call: { readonly signal: AbortSignal; readonly onLine: (line: string) => void }): Promise<void>;
    /** The images of this and of earlier versions that no cluster uses. */
    listUnused(signal?: AbortSignal): Promise<readonly string[]>;
    removeUnused(signal?: AbortSignal): Promise<void>;
  };
}
