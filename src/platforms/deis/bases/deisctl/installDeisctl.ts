import type { UserDataInput } from '../shared/userDataInput';
import { renderDeisctl } from './renderDeisctl';
import { program, type NodeFile } from '../shared/nodeFiles';

/** Runs when the network is up. Does nothing when deisctl is already installed. */
export const INSTALL_DEISCTL_UNIT = 'install-deisctl.service';

export const DEISCTL = '/opt/bin/deisctl';
export const UNITS_FOLDER = '/var/lib/deis/units';

/**
 * The user data contains our deisctl, which only downloads Deis' unit files. The original deisctl is downloaded by its
 * installer.
 */
export const deisctlFiles = ({ installerUrl, sources }: UserDataInput): NodeFile[] =>
  installerUrl === undefined ? [program(DEISCTL, renderDeisctl({ units: sources.units }))] : [];

/** `folder`: where the original installer runs. On an unknown system it leaves the program in the current folder. */
export const installDeisctlText = ({ installerUrl, release }: UserDataInput, folder = '/'): string =>
  installerUrl === undefined
    ? installText("Load Deis' unit files", UNITS_FOLDER, `${DEISCTL} refresh-units`)
    : // pipefail and -f make the unit fail when the download fails.
      installText(
        `Install deisctl ${release}`,
        DEISCTL,
        `/bin/bash -c 'set -o pipefail; cd ${folder}; curl -fsSL --retry 5 --retry-delay 2 ${installerUrl} | sh -s ${release}'`,
      );

const installText = (description: string, result: string, command: string): string => `[Unit]
Description=${description}
ConditionPathExists=!${result}
Wants=network-online.target
After=network-online.target

[Service]
Type=oneshot
Environment=HOME=/root
ExecStart=${command}
`;
