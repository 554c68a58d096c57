import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { ClusterError } from '../../src/core/model/errors';
import type { SharedFolder } from '../../src/core/model/data/folders';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import type { FileOfApp, FolderRequest } from '../../src/core/ports/folders';
import '../../src/providers/descriptors';
import type { Services } from '../../src/ui/calls/services';
import { folderCommands } from '../../src/ui/folders/commands';
import { checkFilesOfCluster } from '../../src/ui/setup/checkFiles';
import { FolderFileSystem } from '../../src/ui/folders/fileSystem';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { appTarget, readCall } from '../../src/ui/target';
import { DEIS } from '../software';
import { addPlanned } from './fakeDeploy';
import { answerBoxes, choosing } from './window';
import { passGate } from './fakeGate';
import type { OperationContext } from '../../src/core/model/cluster/requests';

const clusterOn = (provider: string) =>
  ({
    id: 'deis-aaaaa',
    name: 'deis',
    provider,
    state: 'healthy',
    nodes: [],
    units: [],
    steps: [],
    software: { ...DEIS, hasSharedFolders: true },
    platform: { state: 'complete' },
    backups: { url: 'https://s3.test/backups' },
  }) as unknown as ClusterSnapshot;

describe('The commands for shared folders', () => {
  let cluster: ClusterSnapshot;
  let app: { id: string; structure: object; folder?: SharedFolder };
  let existing: string | undefined;
  let done: unknown[];
  const files = new Map<string, Buffer>();
  const stubs: { restore(): void }[] = [];
  function stub<T extends { restore(): void }>(made: T): T {
    stubs.unshift(made);
    return made;
  }
  beforeEach(() => {
    [cluster, app, existing, done] = [clusterOn('digitalocean'), { id: 'shop', structure: {} }, undefined, []];
  });
  afterEach(() => stubs.splice(0).forEach((each) => each.restore()));

  const folders = {
    async add(_id: string, { path, storage, inherit }: FolderRequest, { approver }: OperationContext) {
      await passGate(approver, 'shop', cluster.appWarnings ?? []);
      if (existing !== undefined && !inherit) return { existing, warnings: [] };
      done.push([path, storage]);
      return { warnings: [] };
    },
    remove: async (_id: string, _app: string, deleteFiles: boolean) => done.push({ deleteFiles }),
    readStorage: async () => ({ localApps: ['shop'], locations: [] }),
    async list(_id: string, { name, isListing }: FileOfApp & { isListing: boolean }) {
      const entry = (own: string) => ({
        name: own,
        kind: own === '' ? 'folder' : 'file',
        bytes: files.get(own)?.length ?? 0,
        changedAt: 1,
      });
      if (name !== '' && !files.has(name)) throw new ClusterError('Missing.', { code: 'notFound' });
      return isListing ? [...files.keys()].map(entry) : [entry(name)];
    },
    read: async (_id: string, { name, write }: FileOfApp & { write(chunk?: Buffer): void }) => write(files.get(name)),
    write: async (_id: string, { name, open }: FileOfApp & { open(): { toArray(): Promise<Buffer[]> } }) =>
      files.set(name, Buffer.concat(await open().toArray())),
  };
  const core = {
    apps: { list: async () => [app], folders },
    snapshots: () => [cluster],
    onDidChange: () => ({ dispose: () => undefined }),
  } as unknown as Operator;
  const operator = new LazyOperator(
    async () => core,
    async () => true,
  );
  const services = { operator } as unknown as Services;
  const run = async (name: string, args?: object) =>
    folderCommands[`deis.folder.${name}`]?.(
      services,
      readCall(
        args === undefined ? appTarget(cluster, { name: 'shop' }) : { cluster: cluster.id, app: 'shop', ...args },
      ),
    );

  it('Add Shared Folder offers the key of the backups, and asks before an app gets existing files', async () => {
    existing = 'https://s3.test/backups/shared-folders/shop';
    stub(choosing('Use the Bucket and Key of the Backups', 'Use the Bucket and Key of the Backups'));
    stub(answerBoxes('/app/media', undefined, '/app/media', 'Use Existing Files'));
    await run('add');
    assert.equal(done.length, 0);
    await run('add');
    assert.deepEqual(done, [['/app/media', { kind: 'backups' }]]);
    await assert.rejects(run('add', { path: '/a', useBackupKey: true }), /"inherit": true/);
    await assert.rejects(run('add', { path: '/a' }), /"url"/);
  });

  it('Add Shared Folder asks before it erases the uploads that the nodes have found', async () => {
    const warning = { app: 'shop', kind: 'uploads', subject: '/app/media', text: '' };
    cluster = { ...clusterOn('local'), appWarnings: [warning] };
    const { shown } = stub(answerBoxes('/app/media', undefined, '/app/media', 'Erase and Continue'));
    await assert.rejects(run('add'), { name: 'AbortError' });
    assert.equal(done.length, 0);
    assert.match(JSON.stringify(shown), /Erase the data that shop has written/);
    await run('add');
    assert.deepEqual(done, [['/app/media', { kind: 'volume' }]]);
  });

  it('Adding a folder in a bucket warns that uploads need unique names', async () => {
    stub(choosing('Use the Bucket and Key of the Backups', 'Use the Bucket and Key of the Backups'));
    const { shown } = stub(answerBoxes('/app/media', 'OK', 'OK'));
    await run('add');
    await addPlanned({ core, cluster, app: 'shop' }, { kind: 'folder', path: '/app/uploads' });
    const result = JSON.stringify(await run('add', { path: '/a', useBackupKey: true }));
    for (const text of [shown[1]?.text, shown[2]?.text, result]) assert.match(text ?? '', /unique name/);
    cluster = clusterOn('local');
    assert.deepEqual(await run('add', { path: '/a' }), { warnings: [] });
  });

  it("The folder of a deploy's plan needs no bucket on this computer, and a program never gets existing files", async () => {
    const found = { core, cluster: clusterOn('local'), app: 'shop' };
    await addPlanned(found, { kind: 'folder', path: '/app/uploads' });
    existing = 'The volume';
    await assert.rejects(addPlanned(found, { kind: 'folder', path: '/app/uploads' }, 'apiCaller'), /already has files/);
    assert.deepEqual(done, [['/app/uploads', { kind: 'volume' }]]);
  });

  it('Remove Shared Folder says that objects stay, and deletes local files only on request', async () => {
    app.folder = { path: '/a', location: 'https://s3.test/b', problems: [] };
    const { shown } = stub(answerBoxes('Remove', undefined, undefined, 'Remove and Delete Files'));
    await run('remove');
    assert.match(shown[0]?.text ?? '', /files stay in https:\/\/s3\.test\/b/);
    await assert.rejects(run('remove', { confirmed: true, deleteFiles: true }), /never deleted/);
    app.folder = { path: '/a', problems: [] };
    await run('remove');
    await run('remove');
    await assert.rejects(run('remove', {}), /confirmed/);
    assert.deepEqual(done, [{ deleteFiles: false }, { deleteFiles: true }]);
  });

  it('Destroy Cluster names the local files that it deletes, and a program must agree', async () => {
    cluster = clusterOn('local');
    assert.match(await checkFilesOfCluster(core, cluster, { by: 'user' }), /of shop will be lost/);
    await assert.rejects(checkFilesOfCluster(core, cluster, readCall({})), /"deleteFiles": true/);
    assert.equal(await checkFilesOfCluster(core, cluster, readCall({ deleteFiles: true })), '');

    const unreachable = {
      readStorage: () => Promise.reject(new Error('No node answers.')),
      recallLocalApps: async () => ['shop'],
    };
    await assert.rejects(
      checkFilesOfCluster({ apps: { folders: unreachable } } as never, cluster, readCall({})),
      /"deleteFiles": true.*shop/,
    );
  });

  it('VS Code reads and writes the files, but takes no settings from them', async () => {
    const registered = vscode.workspace.registerFileSystemProvider('deis-test', new FolderFileSystem(operator));
    stub({ restore: () => void registered.dispose() });
    const uri = (name: string) => vscode.Uri.parse(`deis-test://${cluster.id}/shop/${name}`);
    const { fs } = vscode.workspace;
    files.set('.vscode', Buffer.from('{}'));
    await fs.writeFile(uri('a.txt'), Buffer.from('text'));
    assert.equal((await vscode.workspace.openTextDocument(uri('a.txt'))).getText(), 'text');
    assert.deepEqual(await fs.readDirectory(uri('')), [['a.txt', vscode.FileType.File]]);
    for (const name of ['missing', '.vscode'])
      await assert.rejects(async () => fs.stat(uri(name)), { code: 'FileNotFound' });
  });
});
