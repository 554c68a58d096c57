/** Where an app keeps uploads, and whether it gets a shared folder there. */
import path from 'node:path';
import { folderPathProblem } from '../../../core/model/data/folders';
import type { Sign } from '../../../core/deploy/project/facts/code';
import { findBucketClient, findStore, findUploads } from '../../../core/deploy/project/frameworks/libraries';
import { inFolder, type App } from './app';
import type { Needs } from './needs';
import type { KeptVolume } from './volumes';
import { because } from '../sheet';

/** `path` is where the files go in the container, if that is known. */
type Uploads = Sign & { readonly path: string | undefined; readonly bucketClient?: string | undefined };

function findFolderOfLibrary({ code, ask, image }: Needs): Uploads | undefined {
  const library = findUploads(code, ask);
  if (library === undefined) return undefined;
  const { sign, source } = library;
  const inImage = image.placesOf(source).find((place) => place.endsWith(`/${source}`));
  const top = inImage?.slice(0, -source.length) ?? image.workDir;
  const place = library.path === undefined ? undefined : path.posix.resolve(top, library.path);
  return { sign, source, path: place, bucketClient: findBucketClient(code)?.sign };
}

/** A VOLUME, or the folder of a library. */
function findUploadFolder(needs: Needs): Uploads | undefined {
  const { code, ask, image } = needs;
  // An app with SQLite tends to keep that beside its uploads, as Rails does.
  if (findStore(code, ask)?.kind === 'sqlite') return undefined;
  const library = findFolderOfLibrary(needs);
  const [volume] = image.last('VOLUME').map((each) => path.posix.resolve(image.workDir, each));
  const isSure = library?.path !== undefined && library.bucketClient === undefined;
  const isOfLibrary = volume === undefined || (isSure && volume.startsWith(`${library.path}/`));
  const found = isOfLibrary ? library : { sign: 'a VOLUME', source: 'Dockerfile', path: volume };
  if (found?.path === undefined) return found;
  const isValid = !found.path.includes('$') && image.isKnown(found.path) && folderPathProblem(found.path) === undefined;
  return isValid ? found : { ...found, path: undefined };
}

/** The path of a volume comes first. If the uploads may go to a bucket, the folder is only offered. */
export function writeUploads(app: App, volume: KeptVolume | undefined): void {
  const { sheet } = app;
  if (volume !== undefined) {
    sheet.write({ uploads: volume.path }, because(volume.source));
    sheet.volumeSource = volume.source;
    return;
  }
  const found = findUploadFolder(app.needs);
  if (found === undefined) return;
  const { path: uploads, bucketClient, sign, source } = found;
  const lost = 'Without a shared folder, the files there are lost at each deploy';
  const caveat = bucketClient && `the app may store its uploads in a bucket with ${bucketClient}. ${lost}`;
  if (uploads === undefined)
    sheet.offer({ uploads: '/app/uploads' }, `The app uses ${sign}, but this path is only an example. ${lost}`);
  else sheet.writeUnless(caveat, { uploads }, `${sign} in ${inFolder(app, source)}`);
}
