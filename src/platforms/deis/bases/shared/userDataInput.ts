import type { SourceFile } from '../../model/sources';
import type { FirstLogin } from '../../../../core/ssh/keys/firstLogin';

export interface UserDataInput extends FirstLogin {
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
