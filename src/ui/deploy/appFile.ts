/** Opens a deis.jsonc at the line that a failure points to, and edits it for the buttons of that failure. */
import path from 'node:path';
import { blamedLine } from '../../core/deploy/file/blame';
import type { KeyEdit } from '../../core/deploy/file/edit';
import type { Deployment } from '../../core/deploy/flow/shared/deployment';
import { APP_FILE } from '../../core/model/apps/appFile';
import type { DeployFailure } from '../../core/model/deploys/deployFailure';
import type { Services } from '../calls/services';
import { showInfo } from '../dialogs';
import { saveEditors, showLine } from '../localFiles';
import { withProgress } from '../progress';

/** `folder` is the one that was to be deployed. */
export async function showBlamedLine(
  folder: string,
  deployment: Deployment | undefined,
  error: DeployFailure,
): Promise<void> {
  const { declared, request } = deployment ?? {};
  const app = declared?.apps.find(({ name }) => name === (error.failedApp ?? request?.app));
  const line =
    error.fileLine ?? (declared?.isDraft === false && app ? blamedLine(declared.file, app, error) : undefined);
  if (line !== undefined) await showLine(path.join(declared?.folder ?? folder, APP_FILE), line);
}

/** Does nothing if the deploy had no file. A staging copy keeps its change for itself. */
export async function editAppFile(
  { operator }: Services,
  { declared, request }: Deployment,
  app: string,
  edits: readonly KeyEdit[],
): Promise<void> {
  const key = declared?.apps.find(({ name }) => name === app)?.key;
  if (declared?.isDraft !== false || key === undefined) return;
  const core = await operator.get();
  const apps = await withProgress(`Reading ${app}`, ({ signal }) => core.apps.list(request.cluster.id, signal));
  const original = apps.find(({ id }) => id === app)?.copyOf;
  if (original !== undefined) {
    void showInfo(
      `${APP_FILE} was not changed, because ${app} is a staging copy of ${original}, whose next deploy or push would apply it. If ${original} needs this change too, add it to the file.`,
      'OK',
    );
    return;
  }
  await saveEditors(declared.folder);
  await core.deploys.editAppFile(declared.folder, key, edits);
}
