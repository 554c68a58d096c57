/** The service that hands out discovery URLs, through which new members find each other. Rejects with discoveryFailed. */
export interface DiscoveryApi {
  create(size: number, signal?: AbortSignal): Promise<string>;
  /** Reads the cluster size that is stored for the URL. */
  readSize(url: string, signal?: AbortSignal): Promise<number>;
  /** Names of the members that have registered so far. */
  listMembers(url: string, signal?: AbortSignal): Promise<string[]>;
  /** Rejects if the service does not answer. Creates no URL. */
  check?(signal?: AbortSignal): Promise<void>;
}
