import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import type { SshUser } from '../../../src/adapters/ssh/config/sshUser';

/** A user with a home folder of the test, and without an agent. */
export class SshHome implements SshUser {
  readonly home = mkdtempSync(path.join(os.tmpdir(), 'deis-home-'));
  readonly name = os.userInfo().username;
  readonly env: NodeJS.ProcessEnv = {};
  readonly platform = process.platform;
  readonly systemFolder = path.join(this.home, 'etc');

  /** In `~/.ssh`. */
  file(name: string): string {
    return path.join(this.home, '.ssh', name);
  }

  write(name: string, content: string | Buffer): string {
    mkdirSync(path.dirname(this.file(name)), { recursive: true });
    writeFileSync(this.file(name), content, { mode: 0o600 });
    return this.file(name);
  }

  /** Returns the public key. */
  makeKey(name: string, type = 'ed25519', passphrase = '', ...options: string[]): string {
    mkdirSync(path.dirname(this.file(name)), { recursive: true });
    const size = type === 'rsa' ? ['-b', '2048'] : [];
    this.run('ssh-keygen', '-q', '-t', type, ...size, '-a', '1', '-N', passphrase, '-f', this.file(name), ...options);
    return readFileSync(this.file(`${name}.pub`), 'utf8')
      .split(' ', 2)
      .join(' ');
  }

  run(program: string, ...args: string[]): string {
    const env = { PATH: process.env['PATH'], HOME: this.home, ...this.env };
    return execFileSync(program, args, { env, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
  }

  remove(): void {
    rmSync(this.home, { recursive: true, force: true });
  }
}
