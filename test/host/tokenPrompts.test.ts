import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import type { Operator } from '../../src/core/operator';
import type { Services } from '../../src/ui/calls/services';
import { giveReservedIpToken } from '../../src/ui/reservedIp/reservedIpToken';
import { createTokenBox } from '../../src/ui/account/setToken';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { readCall, Target } from '../../src/ui/target';
import { DEIS } from '../software';
import { answerBoxes } from './window';

const TOKEN = `dop_v1_${'a'.repeat(64)}`;

describe('The prompts for a token', () => {
  it("have a button that opens DigitalOcean's page", () => {
    const { createInputBox } = vscode.window;
    const { openExternal } = vscode.env;
    const clicks = new vscode.EventEmitter<vscode.QuickInputButton>();
    const opened: string[] = [];
    Object.assign(vscode.window, {
      createInputBox: () => Object.assign(createInputBox(), { onDidTriggerButton: clicks.event }),
    });
    try {
      Object.assign(vscode.env, { openExternal: (uri: vscode.Uri) => opened.push(uri.toString()) });
      const box = createTokenBox({ provider: 'digitalocean' }, 'Token', '');
      for (const button of box.buttons) clicks.fire(button);
      box.dispose();
    } finally {
      Object.assign(vscode.window, { createInputBox });
      Object.assign(vscode.env, { openExternal });
    }
    assert.deepEqual(opened, ['https://cloud.digitalocean.com/account/api/tokens/new']);
  });

  it('that for the reserved IP asks for no expiry, and stays open after a wrong answer', async () => {
    const given: string[] = [];
    const cluster = {
      id: 'deis-aaaaa',
      name: 'deis',
      provider: 'digitalocean',
      state: 'healthy',
      nodes: [],
      steps: [],
      software: { ...DEIS, hasAddressMover: true },
      reservedIp: { address: '192.0.2.1' },
    };
    const core = {
      reservedIpToken: { give: (_id: string, token: string) => Promise.resolve(given.push(token)) },
      snapshots: () => [cluster],
      onDidChange: () => ({ dispose: () => undefined }),
    };
    const operator = new LazyOperator(
      () => Promise.resolve(core as unknown as Operator),
      () => Promise.resolve(true),
    );
    const boxes = answerBoxes('Enter Token', '', TOKEN);
    try {
      await giveReservedIpToken({ operator } as unknown as Services, readCall(new Target(cluster.id)));
    } finally {
      boxes.restore();
    }
    assert.match(boxes.shown[1]?.text ?? '', /no expiry.*reserved_ip \(read, update\)/);
    assert.deepEqual(given, [TOKEN]);
  });
});
