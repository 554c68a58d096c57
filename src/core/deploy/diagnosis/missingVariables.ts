/** Finds the environment variables that an output reports as missing. */

const NAME = String.raw`\b([A-Z][A-Z\d_]{2,80})\b`;
const QUOTED = String.raw`\\?["'\x60]?${NAME}\\?["'\x60]?`;

const MISSING_VARIABLE = [
  // Prisma
  `(?:Environment variable not found|Cannot resolve environment variable): ${NAME}`,
  // django-environ and python-decouple
  `ImproperlyConfigured: Set the ${NAME} environment variable`,
  String.raw`${NAME} not found\. Declare it as envvar`,
  'The (SECRET_KEY) setting must not be empty',
  // Ruby's ENV.fetch, Elixir's System.fetch_env!, Phoenix and Spring
  `key not found: ${QUOTED}`,
  `could not fetch environment variable ${QUOTED}`,
  `environment variable ${NAME} is missing`,
  `Could not resolve placeholder '${NAME}'`,
  'Missing `(secret_key_base)` for',
  // zod and t3-env
  String.raw`${NAME}"?: (?:\{\s{0,20}_errors: )?\[\s{0,20}["'](?:Required|Invalid input: expected \w{1,10}, received undefined)`,
  String.raw`path"?: \[\s{0,20}${QUOTED}\s{0,20}\],\s{0,20}"?message"?: ["'](?:Required|Invalid input: expected \w{1,10}, received undefined)`,
].map((source) => new RegExp(source, 'g'));

/** What apps write themselves. They use the same words for a variable that they can do without. */
const OWN_WORDS = [
  String.raw`(?=[A-Z\d]{1,40}_)${QUOTED} (?:env(?:ironment)? var(?:iable)? )?(?:is required|is not set|is missing|must be set)`,
  `[Mm]issing (?:required )?env(?:ironment)? var(?:iable)?s?:? ${QUOTED}`,
].map((source) => new RegExp(source, 'g'));
const IS_ERROR = /error|fatal|panic|exception/i;
const IS_HARMLESS = /warn|default|fall(?:ing)? ?back|skip|disabl|optional/i;

export function findMissingVariables(text: string): string[] {
  const find = (where: string, each: RegExp): string[] => [...where.matchAll(each)].map(([, name = '']) => name);
  const errors = text
    // Rust has the message of a panic on the next line.
    .replaceAll(/(panicked at \S{1,300}:)\n/g, '$1 ')
    .split('\n')
    .filter((line) => IS_ERROR.test(line) && !IS_HARMLESS.test(line))
    .join('\n');
  const names = [
    ...MISSING_VARIABLE.flatMap((each) => find(text, each)),
    ...OWN_WORDS.flatMap((each) => find(errors, each)),
    // Only os.environ raises it in these words.
    ...find(
      text,
      new RegExp(String.raw`(?:<frozen os>|/os\.py)", line \d+, in __getitem__\n(?:.*\n)?KeyError: '${NAME}'`, 'g'),
    ),
    // pydantic also checks requests and replies.
    ...(/validation errors? for \w{0,60}(?:Settings|Config)\b/.test(text)
      ? find(text, /^(\w{1,80})\n {1,8}[Ff]ield required/gm)
      : []),
    ...(text.includes('No application encryption key has been specified') ? ['APP_KEY'] : []),
  ];
  return [...new Set(names.map((name) => name.toUpperCase()))];
}
