import type { CloudApi } from '../../core/ports/cloud';
import { call, callUnlessMissing, type Access, type CallSpec } from './call';
import { checkId, segment } from './identifiers';
import { callAllPages } from './pages';
import { SshKeyReply, SshKeysReply } from './replies';

export function sshKeys(access: Access): Pick<CloudApi, 'listSshKeys' | 'getSshKey' | 'createSshKey' | 'deleteSshKey'> {
  return {
    async listSshKeys(signal) {
      const spec: CallSpec = { what: 'listing the SSH keys', request: (library) => library.ssh.getAllKeys(), signal };
      return (await callAllPages(access, spec, SshKeysReply)).flatMap((page) => page.ssh_keys);
    },
    async getSshKey(fingerprint, signal) {
      const checked = segment(fingerprint);
      const reply = await callUnlessMissing(access, {
        what: 'looking for the SSH key',
        request: (library) => library.ssh.getExistingKey(checked),
        signal,
      });
      return reply?.parse(SshKeyReply).ssh_key;
    },
    async createSshKey(name, publicKey, signal) {
      const reply = await call(access, {
        what: `adding the SSH key ${name}`,
        isPost: true,
        request: (library) => library.ssh.createNewKey({ name, public_key: publicKey }),
        signal,
      });
      return reply.parse(SshKeyReply).ssh_key;
    },
    async deleteSshKey(id, signal) {
      const checked = String(checkId(id));
      await callUnlessMissing(access, {
        what: 'deleting the SSH key',
        request: (library) => library.ssh.deleteKey(checked),
        signal,
      });
    },
  };
}
