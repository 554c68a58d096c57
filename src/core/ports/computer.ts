/** The container engine of this computer, on which the nodes run. */
export interface Computer {
  /** Resolves with the engine's name and what keeps it from running that many nodes. Rejects with what is missing. */
  check(nodes: number, signal?: AbortSignal): Promise<{ readonly title: string; readonly problem: string | undefined }>;
  /** What the user must know before that many nodes are created, a sentence each. */
  describe(nodes: number): readonly string[];
  /** The port on 127.0.0.1 at which the apps of the node's cluster answer. It never changes. */
  appPort(nodeAddress: string): number | undefined;
  /** The one image of all nodes. */
  readonly image: {
    isBuilt(signal?: AbortSignal): Promise<boolean>;
    build(call: { readonly signal: AbortSignal; readonly onLine: (line: string) => void }): Promise<void>;
    /** The images of this and of earlier versions that no cluster uses. */
    listUnused(signal?: AbortSignal): Promise<readonly string[]>;
    removeUnused(signal?: AbortSignal): Promise<void>;
  };
}
