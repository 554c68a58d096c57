import { invalidInput } from '../../../../core/model/errors';
import type { UserDataInput } from './userDataInput';

/** Checks the values that become part of a command on the nodes: they must not contain shell or systemd syntax. */
export function checkPlain({ installerUrl, release }: Pick<UserDataInput, 'installerUrl' | 'release'>): void {
  if (installerUrl !== undefined && !/^https?:\/\/[\w.:/-]+$/.test(installerUrl)) {
    throw invalidInput(
      'The address of the deisctl installer is not valid. Use a plain http or https address.',
      'openSettings',
    );
  }
  if (!/^\d+\.\d+\.\d+$/.test(release)) {
    throw invalidInput(`"${release}" is not a Deis release. Use a version such as 1.13.4.`, 'openSettings');
  }
}
