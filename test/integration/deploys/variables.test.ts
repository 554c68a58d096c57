/** What a user is asked about the values of a running app. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import * as vscode from 'vscode';
import { askForLogin } from '../../../src/ui/deploy/askForSource';
import { offeringBuildVariables } from '../../../src/ui/deploy/deploySettings';
import { offerNewAddresses } from '../../../src/ui/calls/newAddresses';
import type { Command } from '../../../src/ui/calls/services';
import { setConfig } from '../../../src/ui/apps/setConfig';
import { configRow } from '../../../src/ui/apps/configRow';
import { askForApp } from '../../../src/ui/deploy/askForSource';
import { chooseCluster } from '../../../src/ui/deploy/deployCluster';
import { Target } from '../../../src/ui/target';
import { answeredList } from '../../answeredList';
import { answering, CLUSTER, Computer, CONTEXT, textOf, type Files, type User } from './computer';
import { MemoryCluster } from './memoryCluster';

async function deployed(t: TestContext, files: Files = {}): Promise<Computer> {
  const computer = new Computer(t, await MemoryCluster.start(t), {
    Dockerfile: 'FROM base\nEXPOSE 80\nCMD ["serve"]',
    ...files,
  });
  await computer.deploy('', answering('Deploy'));
  return computer;
}

/** Types each text into the next list or box, and presses Enter. */
const typing =
  (...texts: string[]): User =>
  () =>
    texts.shift();

const SHOP = new Target(CLUSTER, undefined, undefined, { name: 'shop' });

describe('A list that offers a new item', () => {
  it('takes a typed name for a new app or cluster, even if it begins an existing one', async (t) => {
    const computer = await deployed(t);
    const results: unknown[] = [];
    const askApp: Command = async ({ operator }) => {
      const cluster = operator.find(CLUSTER) ?? assert.fail();
      const { rules } = computer.core.plans;
      results.push(await askForApp({ rules, cluster, apps: ['shop-api', 'shop'], suggested: 'shop', gone: undefined }));
    };
    for (const texts of [['staging'], ['shop-a'], ['shop'], ['No Name', 'fixed']])
      await computer.run(askApp, undefined, typing(...texts));
    const askCluster: Command = async (services) =>
      results.push(await chooseCluster(services, { by: 'user' }, { last: undefined, asksWhere: true }));
    await computer.run(askCluster, undefined, typing('second'));
    assert.deepEqual(results, ['staging', 'shop-a', 'shop', 'fixed', { prefix: 'second' }]);
  });

  it('takes a typed name for a new variable', async (t) => {
    const computer = await deployed(t);
    await computer.setConfig('shop', { MAIL_KEY: 'kept' });
    await computer.run(setConfig, SHOP, typing('MAIL', 'on'));
    assert.deepEqual(await computer.readConfig('shop'), { MAIL_KEY: 'kept', MAIL: 'on' });
  });

  it('prefers a variable whose name differs only in case, and shows no pasted value', async (t) => {
    const computer = await deployed(t);
    await computer.setConfig('shop', { MAIL_KEY: 'kept' });
    assert.match(textOf(await computer.run(setConfig, SHOP, typing('mail_key')), 'list'), /MAIL_KEY of shop/);

    const list = answeredList(() => 'SECRET=value');
    const paste: Command = (services, call) => {
      t.mock.method(vscode.window, 'createQuickPick', () => list);
      // Escape follows instead of Enter.
      Object.assign(list, { onDidAccept: () => undefined, onDidHide: (hide: () => void) => setImmediate(hide) });
      return setConfig(services, call);
    };
    await computer.run(paste, SHOP, typing());
    assert.equal(list.items[0]?.label, '$(add) SECRET=…');
  });
});

describe('The values of an app', () => {
  it('are erased only by a choice of their own that is confirmed, and the row of an empty one says so', async (t) => {
    const computer = await deployed(t);
    const both = { KEY: 'secret', OTHER: 'secret' };
    await computer.setConfig('shop', both);
    const after = async (...answers: string[]) => {
      await computer.run(setConfig, SHOP, answering('KEY', ...answers));
      return await computer.readConfig('shop');
    };
    for (const answers of [['Change', ''], ['Make Empty'], ['Remove']]) assert.deepEqual(await after(...answers), both);

    const asked = await computer.run(setConfig, SHOP, answering('KEY', 'Remove'));
    assert.match(textOf(asked, 'dialog'), /Until the next release, a rollback by one release brings it back\./);

    assert.deepEqual(await after('Make Empty', 'Make Empty'), { ...both, KEY: '' });
    const details = await computer.core.apps.readDetails(CLUSTER, 'shop', CONTEXT.signal);
    const listRows: Command = async ({ operator }) => {
      const rows = configRow(operator.find(CLUSTER) ?? assert.fail(), 'shop', details).facts.children?.() ?? [];
      assert.deepEqual(rows.map(({ facts }) => facts.description).slice(-2), ['empty', '••••••']);
    };
    await computer.run(listRows, undefined, answering());
    assert.deepEqual(await after('Remove', 'Remove'), { OTHER: 'secret' });
  });

  it('are named by a rollback that brings a replaced one back', async (t) => {
    const computer = await deployed(t);
    for (const MAIL_KEY of ['leaked', 'new']) await computer.setConfig('shop', { MAIL_KEY });
    assert.match(textOf(await computer.rollBack('shop', 2), 'dialog'), /change back: MAIL_KEY\./);
    assert.deepEqual(await computer.readConfig('shop'), { MAIL_KEY: 'leaked' });
  });

  it('follow a new domain after Update Variables', async (t) => {
    const computer = await deployed(t, { '.env.example': 'SITE_URL=http://localhost:5173\n' });
    const offer: Command = async (services, call) =>
      offerNewAddresses(services, call, services.operator.find(CLUSTER) ?? assert.fail(), {
        app: 'shop',
        domain: 'www.example.com',
      });
    await computer.run(offer, undefined, answering('Update Variables'), /Changed SITE_URL/);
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
      return offeringBuildVariables(services, { clusterId: CLUSTER, app: 'shop' })(uses, []);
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
