import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterError } from '../../../src/core/model/errors';
import { AppCommandTerminal } from '../../../src/ui/terminals/commandTerminal';

class Terminal extends AppCommandTerminal {
  text = '';

  protected override write(text: string): void {
    this.text += text;
  }
}

const lost = new ClusterError('The connection to deis-1 was lost.', { code: 'sshClosed' });

describe('The terminal of psql or valkey-cli', () => {
  it('tells of its lost connection itself, without a notification', async () => {
    const terminal = new Terminal();
    terminal.open(undefined);

    await terminal.run(() => {
      terminal.attach({ resize: () => undefined, onData: () => undefined } as never);
      return Promise.reject(lost);
    });

    assert.match(terminal.text, /The connection to deis-1 was lost\. This session has ended\./);
  });

  it('fails if it never had a connection', async () => {
    const terminal = new Terminal();
    terminal.open(undefined);

    await assert.rejects(
      terminal.run(() => Promise.reject(lost)),
      lost,
    );
  });
});
