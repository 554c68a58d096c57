import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { Target } from '../../src/ui/target';
import { Clicks } from '../../src/ui/tree/clicks';

describe('A click on a row', () => {
  it('runs its command with its own row, without arguments that VS Code would forget during a refresh', async () => {
    const clicks = new Clicks();
    const echo = vscode.commands.registerCommand('test.echo', ({ clusterId }: Target) => clusterId);
    const on = (id: string): vscode.Command =>
      clicks.withoutArguments({ command: 'test.echo', title: 'Echo', arguments: [new Target(id)] });
    try {
      const first = on('a');
      const second = on('b');
      const again = on('a');

      assert.deepEqual(again, { command: first.command, title: 'Echo' });
      assert.equal(await vscode.commands.executeCommand(first.command), 'a');
      assert.equal(await vscode.commands.executeCommand(second.command), 'b');
    } finally {
      clicks.dispose();
      echo.dispose();
    }
  });
});
