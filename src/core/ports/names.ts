/** Names as programs on this computer see them. A practice cloud answers from its simulated domains. */
export interface NameApi {
  /** The addresses of a name. Empty: the name does not exist. Rejects with cloudUnavailable if no name server answers. */
  resolve(name: string, signal: AbortSignal): Promise<readonly string[]>;
  /** Requests a path from the web server at the address, port 80. Resolves with the status; undefined: no answer. */
  ask(
    server: { readonly address: string; readonly host: string; readonly path: string },
    signal: AbortSignal,
  ): Promise<number | undefined>;
}
