import { Document } from 'yaml';
import { ClusterError } from '../../../../core/model/errors';
import type { UserDataInput } from '../userDataInput';

/** DigitalOcean's limit for user data. */
const MAX_BYTES = 64 * 1024;

/**
 * Writes YAML 1.1 for coreos-cloudinit and cloud-init. In that version an unquoted `off` means false, so it is quoted.
 */
export function cloudConfigText(content: object): string {
  const text = `#cloud-config\n${new Document(content, { version: '1.1' }).toString({ lineWidth: 0 })}`;
  const bytes = Buffer.byteLength(text);
  if (bytes > MAX_BYTES) {
    throw new ClusterError(`The user data is too large: ${bytes} bytes, at most ${MAX_BYTES} allowed.`, {
      code: 'invalidInput',
    });
  }
  return text;
}

/** Checks the values that become part of a command on the nodes: they must not contain shell or systemd syntax. */
export function checkPlain({ installerUrl, release }: Pick<UserDataInput, 'installerUrl' | 'release'>): void {
  if (installerUrl !== undefined && !/^https?:\/\/[\w.:/-]+$/.test(installerUrl)) {
    throw new ClusterError('The address of the deisctl installer is not valid. Use a plain http or https address.', {
      code: 'invalidInput',
      remedy: 'openSettings',
    });
  }
  if (!/^\d+\.\d+\.\d+$/.test(release)) {
    throw new ClusterError(`"${release}" is not a Deis release. Use a version such as 1.13.4.`, {
      code: 'invalidInput',
      remedy: 'openSettings',
    });
  }
}
