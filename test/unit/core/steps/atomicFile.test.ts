import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { onOpenFile } from '../../../../src/core/steps/atomicFile';

const refusal = (code: string): Error => Object.assign(new Error(`${code}: operation not permitted, rename`), { code });

describe('Files that other programs read', () => {
  it('On Windows, a write waits until a virus scanner has closed the file', async () => {
    let tries = 0;
    const work = (): Promise<string> => {
      tries += 1;
      return tries < 3 ? Promise.reject(refusal('EPERM')) : Promise.resolve('written');
    };

    assert.equal(await onOpenFile(work, 'win32'), 'written');
  });

  it('Missing permissions are reported immediately on Linux and macOS', async () => {
    let tries = 0;
    const work = (): Promise<void> => {
      tries += 1;
      return Promise.reject(refusal('EACCES'));
    };

    await assert.rejects(onOpenFile(work, 'linux'), { code: 'EACCES' });
    assert.equal(tries, 1);
  });
});
