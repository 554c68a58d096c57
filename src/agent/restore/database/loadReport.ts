/** What loading a dump has found. Until the switch, it is the comment of the loaded database. */
import * as v from 'valibot';
import { quoteText, readRows } from '../../database/sql';
import { type Kept, oidOf } from './keptData';

const LoadReport = v.object({
  title: v.optional(v.string()),
  notes: v.array(v.string()),
  missing: v.array(v.string()),
  wontWork: v.optional(v.array(v.string()), []),
  unbound: v.optional(v.array(v.string()), []),
});
type LoadReport = v.InferOutput<typeof LoadReport>;

const NOTHING: LoadReport = { notes: [], missing: [], wontWork: [], unbound: [] };
/** Far more than `loadDump` reports, but the review still fits into one line of a stream. */
const MAX_CHARACTERS = 2_000_000;

export const storeReportScript = (database: string, report: LoadReport): string =>
  `COMMENT ON DATABASE ${database} IS ${quoteText(JSON.stringify(report))};`;

/** The comment of replaced data is the owner's own, and the owner can change any. */
export async function readReport({ id, kind }: Kept): Promise<LoadReport> {
  if (kind !== 'loaded') return NOTHING;
  const [row] = await readRows(
    v.object({ text: v.nullable(v.string()) }),
    `SELECT left(shobj_description(${oidOf(id)}, 'pg_database'), ${MAX_CHARACTERS}) AS text`,
  );
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), LoadReport), row?.text);
  return parsed.success ? parsed.output : NOTHING;
}
