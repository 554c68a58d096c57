import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { sshCommand } from '../../../src/ui/terminals/sshCommand';

const access = { host: '203.0.113.1', port: 22, user: 'core', privateKey: '', hostKeys: [] } as const;

describe('The copied ssh command', () => {
  const home = 'C:\\Users\\Ann Lee';
  const onWindows = (keyFile: string): string => sshCommand(access, keyFile, { platform: 'win32', home });
  /** Between these words, a line has only quotes that cmd, PowerShell and sh read alike. */
  const line = (key: string, knownHosts: string): string =>
    `ssh -i ${key} -o IdentitiesOnly=yes -o ${knownHosts} core@203.0.113.1`;

  it('The copied ssh command works in PowerShell, cmd and sh if the name of the Windows user has a space', () => {
    assert.equal(
      onWindows(`${home}\\.ssh\\deis-ab12c`),
      line('"C:/Users/Ann Lee/.ssh/deis-ab12c"', '"UserKnownHostsFile=~/.ssh/deis-ab12c.known_hosts"'),
    );
  });

  it('The copied ssh command names a file in ~/.ssh if the key is in another Windows folder with a space', () => {
    const option = '"UserKnownHostsFile=~/.ssh/my-key.known_hosts"';
    assert.equal(onWindows('D:\\My Keys\\my key'), line('"D:/My Keys/my key"', option));
    assert.equal(onWindows(`${home}\\My Keys\\my key`), line('"C:/Users/Ann Lee/My Keys/my key"', option));
  });

  it('The copied ssh command needs no quotes for a Windows path without spaces', () => {
    assert.equal(onWindows('D:\\keys\\deis'), line('D:/keys/deis', 'UserKnownHostsFile=D:/keys/deis.known_hosts'));
  });
});
