import { refuse } from '../model/apps/appRules';
import type { OperationContext } from '../model/cluster/requests';
import { folderBucketProblem, folderPathProblem } from '../model/data/folders';
import { AppNotes, type DataKeeper } from '../operations/appNotes';
import type { OperatorParts } from '../operations/operatorParts';
import type { AddedFolder, FolderRequest, SharedFolders } from '../ports/folders';
import type { Run } from '../ports/step';
import { copyIn, copyOut, type Copied, type CopyRequest } from './copyFiles';

type Plain<Name extends keyof SharedFolders> = (
  clusterId: string,
  request: Parameters<SharedFolders[Name]>[1],
  signal: AbortSignal,
) => ReturnType<SharedFolders[Name]>;

/** The shared folders of apps. The port describes the requests. */
export interface FolderOperations extends DataKeeper {
  add(clusterId: string, request: FolderRequest, context: OperationContext): Promise<AddedFolder>;
  remove(clusterId: string, app: string, deleteFiles: boolean, context: OperationContext): Promise<void>;
  readStorage(clusterId: string, signal: AbortSignal): ReturnType<SharedFolders['readStorage']>;
  /** The apps with files on this computer, as last known. It needs no node. */
  recallLocalApps(clusterId: string): Promise<string[]>;
  readonly list: Plain<'list'>;
  readonly read: Plain<'read'>;
  readonly write: Plain<'write'>;
  readonly change: Plain<'change'>;
  /** Undefined: the request's `mayReplace` has declined. */
  copy(
    clusterId: string,
    way: 'in' | 'out',
    request: CopyRequest,
    context: OperationContext,
  ): Promise<Copied | undefined>;
}

export function createFolderOperations(
  { runner, deps }: OperatorParts,
  reread: (clusterId: string) => void,
): FolderOperations {
  const notes = new AppNotes(deps, 'folders');
  const use = <T>(
    id: string,
    signal: AbortSignal,
    work: (members: SharedFolders, run: Run) => Promise<T>,
  ): Promise<T> => runner.use(id, 'sharedFolders', { signal }, work);
  const changeApp = <T>(
    id: string,
    context: OperationContext,
    work: (members: SharedFolders, run: Run) => Promise<T>,
  ) => runner.use(id, 'sharedFolders', context, work).finally(() => reread(id));
  return {
    async add(id, request, context) {
      const { path, storage } = request;
      refuse(folderPathProblem(path) ?? (storage.kind === 'bucket' ? folderBucketProblem(storage.bucket) : undefined));
      return await changeApp(id, context, async (members, run) => {
        if (storage.kind === 'volume') await notes.write(id, [...(await notes.read(id)), request.app]);
        return await members.add(run, request);
      });
    },
    async remove(id, app, deleteFiles, context) {
      await changeApp(id, context, (members, run) => members.remove(run, { app, deleteFiles }));
      if (deleteFiles)
        await notes.write(
          id,
          (await notes.read(id)).filter((each) => each !== app),
        );
    },
    recallLocalApps: (id) => notes.read(id),
    forget: (id) => notes.write(id, []),
    readStorage: (id, signal) => use(id, signal, (members, run) => members.readStorage(run)),
    list: (id, file, signal) => use(id, signal, (members, run) => members.list(run, file)),
    read: (id, file, signal) => use(id, signal, (members, run) => members.read(run, file)),
    write: (id, file, signal) => use(id, signal, (members, run) => members.write(run, file)),
    change: (id, file, signal) => use(id, signal, (members, run) => members.change(run, file)),
    copy: (id, way, request, context) =>
      use(id, context.signal, (members, run) =>
        (way === 'in' ? copyIn : copyOut)({ members, run, report: (...words) => context.report(...words) }, request),
      ),
  };
}
