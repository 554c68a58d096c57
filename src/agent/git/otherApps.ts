/** Which other apps of the pushed folder need a push too. */
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { folderReader } from '../../adapters/folder/folderReader';
import { parseAppFile } from '../../core/deploy/file/parse';
import { nameAppsAround } from '../../core/deploy/file/site';
import { APP_FILE } from '../../core/model/apps/appFile';
import { plannedApp } from '../../core/model/deploys/keptPlan';
import type { Origin } from '../../core/model/deploys/origin';
import { decodeText } from '../../core/parse/text';
import { runProgram } from '../system/program';
import { fallBackTo } from '../system/unexpected';
import { findBuild, type Commit } from './findBuild';
import type { PushedApp } from './requests';

/** A push reads these whatever .dockerignore says. */
const ALWAYS_READ = /(?:^|\/)(?:app\.json|\.env[^/]*|[^/]*\.dockerignore)$/;
/** `init` may name SQL outside the app's folder. git puts a name in quotes if it has unusual characters. */
const MAY_BELONG_TO_ANY = /\.(?:p|pg)?sql$|^"/i;

interface Other {
  readonly app: string;
  readonly site: string | undefined;
  readonly origin: Origin;
  /** The commit that it runs. */
  readonly since: string;
}

/** Undefined if git fails, as it does for a commit that the push lacks. */
async function askGit({ repository }: Commit, ...words: string[]): Promise<string[] | undefined> {
  const lines: string[] = [];
  const git = ['git', `--git-dir=${repository}`, '-c', 'core.quotePath=false', ...words];
  return (await runProgram(git, { onLine: (line) => void lines.push(line) })) === 0 ? lines : undefined;
}

async function readKeys(pushed: Commit, commit: string, file: string, { app, site }: Other) {
  const lines = await askGit(pushed, 'show', `${commit}:${file}`);
  const keys = lines && parseAppFile(decodeText(Buffer.from(lines.join('\n'))));
  return keys && nameAppsAround(keys, app, site).find(({ name }) => name === app);
}

async function hasChanged(pushed: Commit, other: Other): Promise<boolean> {
  const { origin, since } = other;
  const changed = await askGit(pushed, 'diff-tree', '-r', '--name-only', since, pushed.commit);
  if (changed === undefined || changed.some((name) => MAY_BELONG_TO_ANY.test(name))) return true;
  const file = `${origin.top ?? ''}${APP_FILE}`;
  const keysAt = (commit: string) => readKeys(pushed, commit, file, other);
  if (changed.includes(file) && !isDeepStrictEqual(await keysAt(since), await keysAt(pushed.commit))) return true;
  const { folder, name: dockerfile } = await findBuild(pushed, origin);
  const inFolder = changed
    .filter((name) => name !== file)
    .map((name) => path.relative(folder, path.join(pushed.files, name)))
    .filter((name) => !name.startsWith('../'));
  if (inFolder.some((name) => name === dockerfile || ALWAYS_READ.test(name))) return true;
  return (await folderReader.withDockerfile(dockerfile).selectSent(folder, inFolder)).length > 0;
}

/** Names the remote of each other app that is built from the repository, unless all that it is built from is known to be unchanged. */
export async function describeOtherRemotes(pushedApp: string, pushed: Commit, { plan, running }: PushedApp) {
  const warnings: string[] = [];
  for (const { app, commit, origin } of running.others) {
    if (plannedApp(plan, app)?.build === undefined) continue;
    const since = commit?.hasChanges === true ? undefined : commit?.id;
    if (since === pushed.commit) continue;
    const other = since !== undefined && origin !== undefined && { app, site: plan?.app, origin, since };
    // It is only advice, so it must not fail the push.
    if (other === false || (await hasChanged(pushed, other).catch(fallBackTo(true))))
      warnings.push(
        `This push has not deployed ${app} of the same folder. Push to its remote too, whose address ends with /${app}.git in place of /${pushedApp}.git.`,
      );
  }
  return warnings;
}
