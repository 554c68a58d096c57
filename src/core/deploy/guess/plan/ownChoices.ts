/** The ways in which a user can send the values of the .env files with a plan. */
import { isPublicName } from '../../../model/buildValues';
import { joinNames } from '../../../model/format';
import { describeSources, distinctChoices } from '../../env/ownRules';
import { ENV_FILES } from '../../source/publicValues';
import { ENV_FILE_ID, type Edit, type Edits, type Plan } from './plan';

export function listOwnChoices(edits: Edits, make: (edits: Edits) => Plan) {
  const all = ENV_FILES.map((text) => {
    const upTo = new Map<string, Edit>([...edits, [ENV_FILE_ID, { text }]]);
    const offered = make(upTo).lines.flatMap((line) => (line.kind === 'envFile' && !line.isChosen ? line : []));
    const sources = offered.flatMap((line) => [...(line.sources ?? [])]);
    // Every choice has the same public values.
    const own = sources.filter(([name]) => !isPublicName(name));
    const files = [...new Set((own.length > 0 ? own : sources).map(([, source]) => source))];
    return {
      sources,
      files: joinNames(files.toSorted((a, b) => Number(b.endsWith(text)) - Number(a.endsWith(text)))),
      sent: describeSources(sources),
      isForProduction: own.some(([, source]) => /\.prod(?:uction)?\b/.test(source)),
      edits: new Map<string, Edit>([...upTo, ...offered.map(({ id }) => [id, { isChosen: true }] as const)]),
    };
  });
  return distinctChoices(all, ({ sources }) => sources);
}
