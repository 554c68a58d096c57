import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import * as vscode from 'vscode';
import { missingStep } from '../../../src/core/model/cluster/guideSteps';
import { ClusterError } from '../../../src/core/model/errors';
import type { Services } from '../../../src/ui/calls/services';
import { reportError } from '../../../src/ui/reportError';
import { openGuideOnce } from '../../../src/ui/window/openGuideOnce';
import { silentLog } from '../core/watch/fakeWorld';

function replace(t: TestContext, owner: object, parts: object): void {
  const before = Object.keys(parts).map((name) => [name, Reflect.get(owner, name)] as const);
  t.after(() => Object.assign(owner, Object.fromEntries(before)));
  Object.assign(owner, parts);
}

describe('The first steps of a new user', () => {
  it('The guide does not take the keyboard once she has run a command, however late that is', async (t) => {
    const asked: string[] = [];
    replace(t, vscode.commands, { executeCommand: async (command: string) => void asked.push(command) });
    replace(t, vscode.window, { tabGroups: { all: [], activeTabGroup: { activeTab: {} } } });
    replace(t, vscode.workspace, { getConfiguration: () => ({ get: () => true }) });
    replace(t, vscode.env, { appName: 'Code' });
    const services = {
      context: { extension: { id: 'deis' }, globalState: { get: () => false, update: async () => undefined } },
      operator: { loadIfNeeded: async () => undefined, snapshots: () => [] },
    } as unknown as Services;

    for (const stepsBefore of [0, 1, 2, 3, 4]) {
      asked.length = 0;
      await openGuideOnce(services, () => asked.length >= stepsBefore);
      assert.equal(asked.length, stepsBefore);
    }
    assert.equal(asked.at(-1), 'workbench.action.openWalkthrough');
  });

  it('A missing step is a warning, which VS Code hides by itself, and a failed step stays an error', async (t) => {
    const kinds: string[] = [];
    const show = (kind: string) => async () => void kinds.push(kind);
    replace(t, vscode.window, { showWarningMessage: show('warning'), showErrorMessage: show('error') });

    await reportError(missingStep('deis is not ready for Install Platform.', 'swap'), silentLog);
    await reportError(new ClusterError('No answer.', { code: 'timedOut', remedy: 'startPlatform' }), silentLog);

    assert.deepEqual(kinds, ['warning', 'error']);
  });
});
