/**
 * The files of a node that is a privileged container on the user's computer. The image has them, and the agent adds them to nodes of
 * an earlier image.
 */
export const LOCAL_FILES: readonly { readonly path: string; readonly text: string; readonly unit?: string }[] = [
  {
    // sshd takes the first value that it reads.
    path: '/etc/ssh/sshd_config.d/00-deis-local.conf',
    text: 'PasswordAuthentication no\nKbdInteractiveAuthentication no\n',
    unit: 'ssh.service',
  },
  {
    // A reboot of the node would leave the computer's watchdog running, which then resets the computer.
    path: '/etc/systemd/system.conf.d/deis-local.conf',
    text: '[Manager]\nRuntimeWatchdogSec=off\nRebootWatchdogSec=off\nKExecWatchdogSec=off\n',
  },
  {
    // logind would start a login prompt on any console of the computer to which the user switches.
    path: '/etc/systemd/system/getty@.service.d/deis-local.conf',
    text: '[Unit]\nConditionVirtualization=!container\n',
  },
  {
    path: '/etc/systemd/journald.conf.d/deis-local.conf',
    text: '[Journal]\nReadKMsg=no\n',
    unit: 'systemd-journald.service',
  },
];
