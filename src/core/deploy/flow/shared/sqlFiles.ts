/** Offers the SQL files that an app's database has not got. The agent applies the chosen ones just before the release. */
import { ignoreOldAgents } from '../../../model/errors';
import { listSqlFiles, type SqlAnswer } from '../../../model/tables';
import type { Built } from '../../../ports/apps';
import type { Deployment } from './deployment';
import type { Flow } from './flow';

/** Resolves with the answers by app. Without one, the release names the files. */
export async function askAboutSqlFiles(
  { ask, display, questions }: Flow,
  { request, apps }: Deployment,
  images: readonly Built[],
): Promise<ReadonlyMap<string, SqlAnswer>> {
  const answers = new Map<string, SqlAnswer>();
  if (questions.chooseSqlFiles === undefined) return answers;
  for (const { app, id } of images) {
    const tables = apps.find((each) => each.app === app)?.tables;
    const files = tables === undefined ? [] : listSqlFiles(tables);
    if (files.length < 2) continue;
    const open = await display.step(`Checking the SQL files of ${app}`, (context) =>
      ask(request.cluster.id, 'databases', 'openSqlFiles', { app, id, files }, context).catch(ignoreOldAgents),
    );
    if (open !== undefined && open.added.length + open.unknown.length > 0)
      answers.set(app, await questions.chooseSqlFiles(app, open));
  }
  return answers;
}
