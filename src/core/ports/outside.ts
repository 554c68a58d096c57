/** Result of checking a file or image on the Internet. `unknown`: no answer, or a refusal such as 429. */
export type Finding =
  | { readonly state: 'available'; readonly where?: string }
  /** `isOci`: the image exists, but only in the OCI format, which Docker on the nodes can't pull. */
  | { readonly state: 'missing'; readonly isOci?: true }
  | { readonly state: 'unknown'; readonly reason: string };

/**
 * Checks from this computer, without login, what the nodes will download. Only
 * `sha256` downloads a file and can fail; the others reject only if aborted.
 */
export interface OutsideApi {
  /** Looks for an image such as `deis/router:v1.13.4` at Docker Hub, then at quay.io. `where` is its name at quay.io. */
  findImage(image: string, signal?: AbortSignal): Promise<Finding>;
  findFile(url: string, signal?: AbortSignal): Promise<Finding>;
  /** Downloads the file and resolves with its SHA-256 in hex. Rejects with downloadFailed. */
  sha256(url: string, signal?: AbortSignal): Promise<string>;
  /** The address from which the nodes download the file: the same, or the mirror in the settings. */
  urlForNodes(url: string): string;
}
