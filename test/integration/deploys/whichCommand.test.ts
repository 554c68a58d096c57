import assert from 'node:assert/strict';
import { it } from 'node:test';
import { deployApp } from '../../../src/ui/deploy/deploy';
import { Computer, textOf } from './computer';
import { BROKEN, MemoryCluster } from './memoryCluster';

const Dockerfile = 'FROM base\nEXPOSE 80\nCMD ["serve"]\n';

it("A deploy warns once that the Procfile replaces the image's command, and later only prints it", async (t) => {
  const computer = new Computer(t, await MemoryCluster.start(t), { Dockerfile });
  const says = /web processes run the web line of the Procfile/;
  async function warningsWith(command: string): Promise<string> {
    computer.write({ Procfile: `web: ${command}\n` });
    const result = await computer.call(deployApp, { app: 'shop', folder: computer.folder });
    return (result as { warnings?: string[] }).warnings?.join() ?? '';
  }
  assert.doesNotMatch(await warningsWith('serve'), says);
  assert.match(await warningsWith('other'), says);
  assert.doesNotMatch(await warningsWith('other'), says);
  assert.match(textOf(await computer.push('shop')), says);
});

it('The failed build of a site names its app and its Dockerfile', async (t) => {
  const computer = new Computer(t, await MemoryCluster.start(t), {
    'deis.jsonc': JSON.stringify({ apps: { pages: {}, api: { folder: 'server', dockerfile: 'Dockerfile.prod' } } }),
    Dockerfile,
    'server/Dockerfile.prod': Dockerfile,
    [`server/${BROKEN}`]: '',
  });
  assert.match(
    textOf(await computer.deployAsApiCaller('shop')),
    /shop-api could not be built from server\/Dockerfile\.prod\./,
  );
});
