/** What an API caller or a coding agent is told of a folder without a deis.jsonc. It changes nothing. */
import { describeFileForApiCaller } from '../../file/forApiCaller';
import type { FileProposal } from '../../file/proposal';
import { appsWithSql } from '../file/proposeFile';
import { findStoreRefusal, warningsOfDraft } from '../apiCallerQuestions';
import type { FolderRequest } from '../shared/deployment';
import { findSource } from '../shared/findSource';
import type { Flow } from '../shared/flow';
import { withSqlSteps } from '../shared/sqlFiles';
import { compareDraft, readDraft } from './readDraft';

const NO_CHANGES: Omit<FileProposal, 'app'> = {
  isReleased: false,
  changes: [],
  secrets: [],
  envFiles: [],
  stores: [],
  notices: [],
};

/** It has the form of the answer for a file, but names none. */
export async function describeDraftForApiCaller(flow: Flow, request: FolderRequest & { readonly app: string }) {
  const { app, subfolders } = request;
  const drafted = await readDraft(flow, await findSource(flow, request, app), { subfolders });
  const proposed = await compareDraft(flow, request, app, drafted);
  const { proposal = { app, ...NO_CHANGES }, compared, draft } = proposed;
  const apps = compared?.apps.map(({ declared }) => declared.name) ?? [app];
  const ofFile = describeFileForApiCaller(
    proposal,
    apps,
    [...warningsOfDraft(proposed), ...proposed.fromProcfile],
    await findStoreRefusal(flow, request.cluster, proposal.stores),
  );
  const withoutSource = <T>(note: T) => ({ ...note, source: '' });
  return await withSqlSteps(flow, request.cluster, compared === undefined ? [] : appsWithSql(compared), {
    app,
    isReleased: ofFile.isReleased,
    apps,
    lines: ofFile.lines.map(withoutSource),
    leftOut: [...draft.leftOut.map(({ text, source }) => ({ text, source })), ...ofFile.leftOut.map(withoutSource)],
    refusals: [...proposed.refusals, ...ofFile.refusals.map(withoutSource)],
    warnings: ofFile.warnings,
    nodeMb: ofFile.nodeMb,
    missing: ofFile.missing,
  });
}
