import type { SourceFile } from '../../model/sources';

export interface UserDataInput {
  /** Generated before the droplet is created, so that the first login can verify it. */
  readonly bootstrapHostKey: { readonly privateFile: string; readonly publicLine: string };
  /** An OpenSSH line: the public key that may log in as `core`. */
  readonly publicKey: string;
  /** Absent: etcd waits for the list of members, which is written over SSH. */
  readonly discoveryUrl?: string;
  readonly swapSizeMb: number;
  /** The release of the platform's images, without `v`. */
  readonly release: string;
  /** Absent: the deisctl that comes with this extension. */
  readonly installerUrl?: string;
  /** The files to download, each with its URL and checksum. */
  readonly sources: { readonly archives: readonly SourceFile[]; readonly units: readonly SourceFile[] };
}
