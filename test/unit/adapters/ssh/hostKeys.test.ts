import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { inspect } from 'node:util';
import { pinnedKeys, strict } from '../../../../src/adapters/ssh/hostKeys';
import { ClusterError } from '../../../../src/core/model/errors';
import { endpointOf, gatewayTo, makeKey, startSshd, type Behaviour, type KeyPair } from './labSshd';

const hostKey = makeKey();
const otherHostKey = makeKey();
const userKey = makeKey();
const otherUserKey = makeKey();
const rsaHostKey = makeKey('rsa');

async function connectTo(
  behaviour: Partial<Behaviour>,
  trusted: readonly KeyPair[],
  user = userKey,
  passphrase?: string,
): Promise<string> {
  const sshd = await startSshd({ hostKeys: [hostKey], userKey, ...behaviour });
  const gateway = gatewayTo(sshd.port);
  try {
    const endpoint = endpointOf(trusted, user);
    return (await gateway.connect(passphrase === undefined ? endpoint : { ...endpoint, passphrase })).hostKey;
  } finally {
    gateway.dispose();
    await sshd.close();
  }
}

describe('The host key of a node', () => {
  it('a known host key is accepted, with or without a comment', async () => {
    const withComment = { ...hostKey, public: `${hostKey.public} core@deis-1\n` };
    assert.equal(await connectTo({}, [otherHostKey, withComment]), hostKey.public);
  });

  it('a changed host key is refused before anything is sent, and the error has both fingerprints', async () => {
    const error: unknown = await connectTo({}, [otherHostKey]).catch((reason: unknown) => reason);

    assert.ok(ClusterError.is(error, 'hostKeyChanged'), inspect(error));
    assert.equal(error.message.match(/SHA256:[\w+/]{43}/g)?.length, 2);
  });

  it('a node with several host keys shows the known one', async () => {
    const both = { hostKeys: [rsaHostKey, hostKey] };
    assert.equal(await connectTo(both, [hostKey]), hostKey.public);
    assert.equal(await connectTo(both, [rsaHostKey]), rsaHostKey.public);
  });

  it('host key signatures with SHA-1 are not offered', async () => {
    const behaviour: Partial<Behaviour> = { hostKeys: [rsaHostKey], algorithms: { serverHostKey: ['ssh-rsa'] } };
    await assert.rejects(connectTo(behaviour, [rsaHostKey]), { code: 'sshUnreachable' });
  });

  it('a node without a known host key is not contacted', async () => {
    await assert.rejects(connectTo({}, []), { code: 'hostKeyChanged' });
    await assert.rejects(connectTo({}, [{ private: '', public: 'ssh-ed25519 AAAA' }]), { code: 'hostKeyChanged' });
  });

  it('a host key is refused if the verifier throws or does not return true', () => {
    const answers: unknown[] = [undefined, null, 1, 'yes', Promise.resolve(true), {}];
    for (const answer of answers) {
      // A verifier as careless code would write it; the type forbids it.
      const careless: unknown = () => answer;
      assert.equal(strict(careless as () => boolean)(Buffer.alloc(0)), false);
    }
    assert.equal(
      strict(() => {
        throw new Error('broken');
      })(Buffer.alloc(0)),
      false,
    );
    assert.equal(strict(() => true)(Buffer.alloc(0)), true);
  });

  it('a host key does not match a longer one with the same beginning', () => {
    const endpoint = endpointOf([{ ...hostKey, public: hostKey.public.slice(0, -8) }], userKey);
    const blob = Buffer.from(hostKey.public.split(' ')[1] ?? '', 'base64');
    assert.equal(pinnedKeys(endpoint).isTrusted(blob), false);
  });
});

describe('The SSH login', () => {
  it('a login with an unknown key rejects with sshAuthFailed', async () => {
    await assert.rejects(connectTo({}, [hostKey], otherUserKey), { code: 'sshAuthFailed' });
  });

  it('a login works with an RSA key in PEM, signed with SHA-2', async () => {
    const rsa = makeKey('rsa');
    assert.equal(await connectTo({ userKey: rsa }, [hostKey], rsa), hostKey.public);
  });

  it('the error for an unreadable key contains neither key nor passphrase', async () => {
    const broken = { ...userKey, private: userKey.private.replace(/[A-Z]{6}/, 'aaaaaa') };
    for (const key of [broken, { ...userKey, private: 'SECRET-TEXT' }]) {
      const error: unknown = await connectTo({}, [hostKey], key, 'open-sesame').catch((reason: unknown) => reason);
      assert.ok(ClusterError.is(error, 'keyUnusable', 'sshAuthFailed'), inspect(error));
      assert.doesNotMatch(inspect(error, { depth: 9, showHidden: true }), /SECRET-TEXT|sesame|PRIVATE KEY/);
    }
  });

  it('outdated algorithms are not used', async () => {
    const outdated: Behaviour['algorithms'][] = [
      { hmac: ['hmac-sha1'], cipher: ['aes128-ctr'] },
      { kex: ['diffie-hellman-group14-sha1'] },
      { cipher: ['aes128-cbc'] },
    ];
    for (const algorithms of outdated) {
      await assert.rejects(connectTo({ ...(algorithms && { algorithms }) }, [hostKey]), { code: 'sshUnreachable' });
    }
  });
});
