/** What loading a dump has found. Until the switch, it is the comment of the loaded database. */
import * as v from 'valibot';
import { quoteText, readRows } from '../sql';
import { oidOf, type Kept } from './keptData';

const LoadReport = v.object({
  title: v.optional(v.string()),
  notes: v.array(v.string()),
  missing: v.array(v.string()),
});
type LoadReport = v.InferOutput<typeof LoadReport>;

const NOTHING: LoadReport = { notes: [], missing: [] };
/** The review must fit into one line of a stream. */
const MOST_CHARACTERS = 1_000_000;

function shorten(missing: readonly string[]): string[] {
  let characters = 0;
  const shown = missing.filter((each) => (characters += JSON.stringify(each).length) <= MOST_CHARACTERS);
  const more = missing.length - shown.length;
  return more === 0 ? shown : [...shown, `${more} more objects are missing, which did not fit into this list.`];
}

export const storeReportScript = (database: string, report: LoadReport): string =>
  `COMMENT ON DATABASE ${database} IS ${quoteText(JSON.stringify({ ...report, missing: shorten(report.missing) }))};`;

/** The comment of replaced data is the owner's own, and the owner can change any. */
export async function readReport({ id, kind }: Kept): Promise<LoadReport> {
  if (kind !== 'loaded') return NOTHING;
  const [row] = await readRows(
    v.object({ text: v.nullable(v.string()) }),
    `SELECT left(shobj_description(${oidOf(id)}, 'pg_database'), ${2 * MOST_CHARACTERS}) AS text`,
  );
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), LoadReport), row?.text);
  return parsed.success ? parsed.output : NOTHING;
}
