/** What an API caller or a coding agent should know before it deploys a deis.jsonc, although it is no change of an app. */
import type { FolderReader } from '../../../ports/programs';
import { parseProcfile } from '../../../parse/procfile';
import { buildOf, type NamedApp } from '../../file/appFile';
import { show, titleOfCommand } from '../../file/describe';
import { describeLikelyMistakes } from '../../file/likelyMistakes';
import type { ComparedFile } from './proposeFile';

/** Whether a Procfile's line for this type would run. */
function leavesToProcfile({ release, processes }: NamedApp, type: string): boolean {
  if (type === 'release') return release === undefined;
  const process = processes?.[type];
  return (process !== undefined || type === 'web') && process?.command === undefined && process?.count !== 0;
}

export async function readWarnings(folders: FolderReader, { folder, file, apps }: ComparedFile): Promise<string[]> {
  const declared = apps.map((each) => each.declared);
  const warnings = describeLikelyMistakes(file, declared);
  for (const app of declared) {
    const build = buildOf(app);
    const text = build && (await folders.readText(folder, `${build.place}Procfile`).catch(() => undefined));
    for (const [type, command] of parseProcfile(text ?? ''))
      if (leavesToProcfile(app, type))
        warnings.push(`${app.name} takes its ${titleOfCommand(type)} from its Procfile: ${show(command)}`);
  }
  return warnings;
}
