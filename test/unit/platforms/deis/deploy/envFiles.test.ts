import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { describe, it } from 'node:test';
import { folderReader } from '../../../../../src/adapters/folder/folderReader';
import type { Deploy, EnvFileOffer } from '../../../../../src/core/ports/apps';
import { packSource } from '../../../../../src/platforms/deis/deploy/packSource';
import { folderOf } from '../../../../integration/planner/plans';
import { useDeisV1 } from './deisDeploys';

describe('A deploy of a folder with an .env file that git ignores', () => {
  const { v1, deploy } = useDeisV1();

  const files = {
    Dockerfile: 'FROM node\nARG VITE_TITLE\nCOPY . .\nRUN make\nCMD serve\n',
    '.gitignore': '.env',
    '.env': 'PAY_KEY=live\nVITE_TITLE=Shop\n',
  };
  const tools = { folders: folderReader, git: { listTracked: () => Promise.resolve([]) } };

  it('stops a program if the running app would lose its values', async (t) => {
    v1.controller.add('shop', 1);
    const source = { kind: 'docker', folder: await folderOf(t, files) } as const;

    await assert.rejects(deploy(undefined, source, tools), /would lose these variables: PAY_KEY.*"dropEnvFile": true/);
  });

  it('stops again only after a rollback to an image from before the answer', async (t) => {
    const shop = v1.controller.add('shop', 1);
    shop.images.push({ types: ['web'], releases: [4] });
    const context = { write: () => undefined, releaseWithoutEnvFiles: 4 };
    const request = { ...tools, app: 'shop', context } as unknown as Deploy;
    const build = { folder: await folderOf(t, files), dockerfile: files.Dockerfile };
    const pack = () => packSource({ ...v1.run, signal: t.signal }, request, build);

    await pack();
    shop.images[0]?.releases.push(5);

    await assert.rejects(pack(), /would lose these variables: PAY_KEY/);
  });

  it('sends only the public lines, and stores the values if the user wants that', async (t) => {
    const shop = v1.controller.add('shop', 1);
    const context = { write: () => undefined, askAboutEnvFiles: ({ choices }: EnvFileOffer) => choices[0]?.values };
    const request = { ...tools, app: 'shop', context } as unknown as Deploy;
    const build = { folder: await folderOf(t, files), dockerfile: files.Dockerfile };

    const packed = await packSource({ ...v1.run, signal: t.signal }, request, build);

    const sent = (await buffer(packed.open())).toString();
    assert.deepEqual([sent.includes('VITE_TITLE=Shop'), sent.includes('PAY_KEY')], [true, false]);
    assert.deepEqual(shop.config, { PAY_KEY: 'live', VITE_TITLE: 'Shop' });
  });
});
