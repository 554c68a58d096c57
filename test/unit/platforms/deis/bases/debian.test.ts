import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { describe, it } from 'node:test';
import * as v from 'valibot';
import { parse } from 'yaml';
import { baseOf } from '../../../../../src/platforms/deis/bases/base';
import { type UserDataInput } from '../../../../../src/platforms/deis/bases/shared/userDataInput';
import { USER_DATA_INPUT } from './input';

const schema = v.object({
  users: v.array(v.union([v.string(), v.looseObject({ name: v.string() })])),
  ssh_keys: v.object({ ed25519_private: v.string(), ed25519_public: v.string() }),
  write_files: v.array(v.object({ path: v.string(), permissions: v.string(), content: v.string() })),
  runcmd: v.array(v.array(v.string())),
});

const render = (change: Partial<UserDataInput> = {}): string =>
  baseOf('debian-13-x64').renderUserData({ ...USER_DATA_INPUT, ...change });
/** As cloud-init reads it. */
const read = (change?: Partial<UserDataInput>): v.InferOutput<typeof schema> =>
  v.parse(schema, parse(render(change), { version: '1.1' }));
const contentOf = (name: string, change?: Partial<UserDataInput>): string | undefined =>
  read(change).write_files.find((file) => file.path === name)?.content;

const hasProgram = (name: string): boolean => spawnSync(name, ['--version']).status === 0;

describe('Debian user data', () => {
  it('The SSH key of the cluster may log in as core, and the host key is known in advance', () => {
    const { users, ssh_keys: keys } = read();

    assert.deepEqual(
      users.flatMap((user) => (typeof user === 'object' && user.name === 'core' ? [user['ssh_authorized_keys']] : [])),
      [[USER_DATA_INPUT.publicKey]],
    );
    assert.equal(keys.ed25519_private, USER_DATA_INPUT.bootstrapHostKey.privateFile);
  });

  it('Each archive is listed with its checksum', () => {
    assert.match(contentOf('/etc/deis/sources') ?? '', /^docker [0-9a-f]{64} https:\/\/.*\.tgz\n/);
  });

  it('etcd waits for the list of members or uses the discovery URL', () => {
    const members = '/etc/systemd/system/etcd2.service.d/40-members.conf';

    assert.equal(contentOf(members), undefined);
    assert.match(
      contentOf(members, { discoveryUrl: 'https://discovery.etcd.io/3e86' }) ?? '',
      /ETCD_DISCOVERY=https:\/\/discovery\.etcd\.io\/3e86\n/,
    );
  });

  it('The scripts have no syntax errors', { skip: process.platform !== 'linux' && 'needs the bash of Linux' }, () => {
    for (const { path: name, content } of read().write_files) {
      if (content.startsWith('#!/bin/bash')) {
        assert.doesNotThrow(() => execFileSync('bash', ['-n'], { input: content }), name);
      }
    }
  });

  it(
    'cloud-init accepts the user data',
    { skip: hasProgram('cloud-init') ? false : 'cloud-init is not installed' },
    () => {
      const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-user-data-'));
      try {
        const file = path.join(folder, 'user-data');
        writeFileSync(file, render());
        const { status, stdout, stderr } = spawnSync('cloud-init', ['schema', '--config-file', file], {
          encoding: 'utf8',
        });
        assert.equal(status, 0, stdout + stderr);
      } finally {
        rmSync(folder, { recursive: true, force: true });
      }
    },
  );
});
