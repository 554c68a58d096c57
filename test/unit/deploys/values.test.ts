/** What a user is asked about the values of a running app. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import * as vscode from 'vscode';
import { askForLogin } from '../../../src/ui/deploy/askForSource';
import { offeringBuildValues } from '../../../src/ui/deploy/deploySettings';
import { offerNewAddresses } from '../../../src/ui/calls/newAddresses';
import type { Command } from '../../../src/ui/calls/services';
import { answering, CLUSTER, Computer, textOf, type Files } from './computer';
import { MemoryCluster } from './memoryCluster';

async function deployed(t: TestContext, files: Files = {}): Promise<Computer> {
  const computer = new Computer(t, await MemoryCluster.start(t), {
    Dockerfile: 'FROM base\nEXPOSE 80\nCMD ["serve"]',
    ...files,
  });
  await computer.deploy('', answering('Deploy'));
  return computer;
}

describe('The values of an app', () => {
  it('are named by a rollback that brings a replaced one back', async (t) => {
    const computer = await deployed(t);
    for (const MAIL_KEY of ['leaked', 'new']) await computer.setConfig('shop', { MAIL_KEY });
    assert.match(textOf(await computer.rollBack('shop', 2), 'dialog'), /change back: MAIL_KEY\./);
    assert.deepEqual(await computer.readConfig('shop'), { MAIL_KEY: 'leaked' });
  });

  it('follow a new domain after Update Values', async (t) => {
    const computer = await deployed(t, { '.env.example': 'SITE_URL=http://localhost:5173\n' });
    const offer: Command = async (services, call) =>
      offerNewAddresses(services, call, services.operator.find(CLUSTER) ?? assert.fail(), {
        app: 'shop',
        domain: 'www.example.com',
      });
    await computer.run(offer, undefined, answering('Update Values'), /Changed SITE_URL/);
    assert.deepEqual(await computer.readConfig('shop'), { SITE_URL: 'http://www.example.com' });
  });

  it('are preselected for a build that mounts them, but not for an ARG, which stays in the image', async (t) => {
    const computer = await deployed(t);
    const uses = [
      { name: 'CHANNEL', by: 'arg' },
      { name: 'TOKEN', by: 'secret' },
    ] as never;
    const offer: Command = (services) => {
      const acceptPreselected = async (items: vscode.QuickPickItem[]) => items.filter(({ picked }) => picked === true);
      Object.assign(vscode.window, { showQuickPick: acceptPreselected });
      return offeringBuildValues(services, { clusterId: CLUSTER, app: 'shop' })(uses, []);
    };
    await computer.run(offer, undefined, answering());
    assert.deepEqual(computer.cluster.record('shop').settings?.buildValues, ['TOKEN']);
  });
});

it("The question for a registry's login hides the password", async (t) => {
  const { showInputBox } = vscode.window;
  t.after(() => Object.assign(vscode.window, { showInputBox }));
  Object.assign(vscode.window, { showInputBox: async ({ password = false }) => (password ? 'hidden' : 'shown') });
  assert.deepEqual(await askForLogin('example.com', 'example.com/shop'), { username: 'shown', password: 'hidden' });
});
