/** The environment variables that code reads. */
import { isPublicName } from '../../../model/apps/buildVariables';
import { CONFIGURATION, type Code } from './code';
import { findConnectionReads, findSessionKeys } from './connectionReads';
import { findHelperReads, findLaterDefaults } from './indirectReads';
import { once } from './readOnce';

export interface Read {
  readonly name: string;
  readonly source: string;
  /** What the code takes if the variable is not set. */
  readonly fallback?: string | undefined;
  readonly isRequired?: boolean | undefined;
  /** The code has no default of any kind. */
  readonly lacksDefault?: boolean | undefined;
  /** The code takes any other text for true, as in `!= "False"`. */
  readonly offWord?: string | undefined;
  /** An empty text won't turn it off, because the code parses the text, or takes its default for an empty one. */
  readonly needsWord?: boolean | undefined;
  /** The code splits it at spaces. */
  readonly isSpaced?: boolean | undefined;
  /** The code parses it as a list in JSON. */
  readonly isJson?: boolean | undefined;
  /** The code hands it to a database client as what is usually named so, such as `DB_HOST`. */
  readonly usedAs?: string | undefined;
  /** The code signs its sessions with it. */
  readonly isSessionKey?: boolean | undefined;
}

const NAME = String.raw`([A-Z][A-Z\d_]{2,80})\b`;
const MAX_READS = 1000;

/** `os.environ["A"]`, `os.getenv("A")`, `env.int("A", 1)`, `config("A", cast=bool)`: the reader, the name and the rest of the line. */
const IN_PYTHON =
  /\b(environ\[|environ\.get\(|getenv\(|(?:\w{0,9}env\w{0,12}|env\.\w+|config)\()\s*["']([A-Z][A-Z\d_]*)["'](?=((?:,\s{1,40})?.{0,500}))/g;
/** What may stand between a variable and its default: a cast, or a call such as `?.trim()`. */
const TRIMMED = String.raw`(?: as [\w |]{1,30}\)?)?(?:\?\.(?:trim|replace|split)\([^()\n]{0,30}\)){0,2}`;
/** The name, what introduces its default, and the default if that is a text. */
const READER = String.raw`\b(?:env|ENV|[Gg]et[Ee]nv\w{0,12}|LookupEnv|get_env|ENV\.fetch|get(?:OrThrow)?(?:<[^()\n]{1,80}>)?)[[(]\s{0,40}["']`;
const DEFAULT = String.raw`(["'],\s{0,40}(?![\s)])|["']\) ?\{ ?|(?:["'],?\s{0,40}[\])])?${TRIMMED}\s{0,20}(?:\|\||\?\?)\s{0,20})(?:["'\x60]([^"'\x60\n]{0,200})["'\x60])?`;
const IN_OTHERS = new RegExp(String.raw`(?:(?<!meta\.)\benv\.|${READER})${NAME}(?:${DEFAULT})?`, 'g');
const IN_FRONT_END = new RegExp(String.raw`\bmeta(?: as any\))?\??\.env\??\.${NAME}(?:${DEFAULT})?`, 'g');
const IN_LOWERCASE = new RegExp(String.raw`\bprocess\.env\.(?!npm_)([a-z]\w{2,80})\b(?!\()(?:${DEFAULT})?`, 'g');
/** The same for the fields in `const { A, B = 'b' } = process.env`, and for a default of zod or Joi. */
const UNPACKED = /\{[^{}]{1,2000}\} ?= ?process\.env\b(?![.[])/g;
const IN_UNPACKED = new RegExp(String.raw`[{,]\s{0,40}${NAME}(?:( ?= ?)(?:["']([^"'\n]{0,200})["'])?)?`, 'g');
const IN_SCHEMA = new RegExp(
  String.raw`\b${NAME}: (?:z|Joi)\.[^\n]{0,200}?(\.default\()(?:["']([^"'\n]{0,200})["'])?`,
  'g',
);
/** It begins with its name, and ends at the next field or at a line that is indented less, such as that of the closing brace. */
const FIELD = String.raw`^(?=[ \t]{0,40}${NAME})(?<indent>[ \t]{0,40})\1: `;
const SAME_FIELD = String.raw`(?:(?!\n(?:\s{0,40}\w{1,80}:|\}|(?!\k<indent>|\n)))[^]){0,500}?`;
/** A field of zod or Joi, a check that throws, and the readers of Nest and Elixir that throw. */
const REQUIRED = [
  String.raw`${FIELD}(?:z\s{0,40}\.(?!${SAME_FIELD}(?:optional|default|nullish|catch|preprocess))|Joi\.${SAME_FIELD}required\()`,
  String.raw`^if \(!(?:process\.)?env\.${NAME}\)\s{1,20}\{?\s{0,20}throw`,
  String.raw`(?:getOrThrow(?:<[^()\n]{1,80}>)?|fetch_env!)\(\s{0,40}["']${NAME}`,
].map((source) => new RegExp(source, 'gm'));

/** `fallback` is the first word of a default. */
export const findPythonReads = (code: string) =>
  [...code.matchAll(IN_PYTHON)].map(({ 1: reader = '', 2: name = '', 3: following = '', index }) => {
    // A formatter puts a long default on the next line.
    const rest = following.replace(/^,\s+/, ', ').replace(/^, \)/, ')');
    const hasDefault = /^\s*,(?!\s*cast=)|default=|^\) or /.test(rest);
    const isRequired =
      !hasDefault && (/^(?:environ\[|env[.(]|config)/.test(reader) || rest.startsWith(').')) && !/^\] ?= /.test(rest);
    const afterOr = /^[^()]{0,20}\) or ["']([^"']*)/.exec(rest)?.[1];
    const fallback = hasDefault
      ? (afterOr ?? /(?:^, ?(?! |cast=|default=)|default=)["']?([^"',)]*)/.exec(rest)?.[1])
      : undefined;
    const call = code.slice(Math.max(0, index - 'strtobool(os.'.length), index) + reader;
    const isParsed = reader.includes('bool') || /\b(?:int|strtobool)\(/.test(call) || rest.includes('cast=');
    return { name, hasDefault, isRequired, fallback, rest, needsWord: isParsed || afterOr !== undefined };
  });

/** The fields of Pydantic's settings are named like their variables. */
function inSettingsClass(source: string, text: string): Read[] {
  const body = text
    .split(/^(?=\w)/m)
    .filter((block) => /^class \w+\((?:\w+\.)?BaseSettings\):/.test(block))
    .join('')
    .replaceAll(/ = (?:Field)?\(\s{0,40}(?:default=)?(?=["'])/g, ' = ');
  const prefix = /env_prefix ?= ?["'](\w+)/.exec(body)?.[1] ?? '';
  return [...body.matchAll(/^ {4}([a-z]\w*): ([^=\n]{1,100}?)(?: = ["']?([^"'\n]*).*)?$/gim)].map(
    ([, field = '', type = '', fallback]) => ({
      name: (prefix + field).toUpperCase(),
      source,
      fallback,
      needsWord: type !== 'str',
      isJson: (/^(?:Optional\[)?(?:list|set|tuple)\b/i.test(type) && !/\| ?str\b/.test(type)) || undefined,
      isRequired: (fallback === undefined && !/None|Optional|[[(]/.test(type)) || undefined,
    }),
  );
}

function inPython(source: string, text: string): Read[] {
  // An indented line may be under a condition, and django-environ takes defaults as in `DEBUG=(bool, False)`.
  const always = new Set(findPythonReads(text.replaceAll(/^[ \t].*|^.{0,200} if .*/gm, '')).map(({ name }) => name));
  const withScheme = new Set(text.match(/\b\w+(?==\()/g));
  const reads = findPythonReads(text).map(({ name, isRequired, hasDefault, fallback, rest, needsWord }) => ({
    name,
    needsWord,
    lacksDefault: !hasDefault && !withScheme.has(name),
    source,
    fallback,
    isSpaced: /\.split\((?:["'] ["'])?\)/.test(rest) || undefined,
    offWord: /(?:!=|not in) ?[([{]?["'](\w+)["']/.exec(rest)?.[1],
    isRequired: (isRequired && always.has(name) && !withScheme.has(name)) || undefined,
  }));
  const readsUrl = /\bdj_database_url\.config\(|\benv\.db(?:_url)?\((?!["'])/.test(text);
  return [...reads, ...inSettingsClass(source, text), ...(readsUrl ? [{ name: 'DATABASE_URL', source }] : [])];
}

function inFile(source: string, text: string): Read[] {
  const all = (pattern: RegExp): Read[] => [...text.matchAll(pattern)].map(([, name = '']) => ({ name, source }));
  const withDefaults = (pattern: RegExp, code = text): Read[] =>
    [...code.matchAll(pattern)].map(([, name = '', operator, fallback]) => ({
      name,
      source,
      fallback,
      lacksDefault: operator === undefined,
      needsWord: operator?.includes('||'),
    }));
  if (/\.sh$|entrypoint$/.test(source))
    return source.includes('entrypoint') ? all(new RegExp(String.raw`\$\{?${NAME}`, 'g')) : [];
  // These files of PHP list the variables of every driver, also of those that the app does not use.
  if (source.endsWith('.php') && !CONFIGURATION.test(source)) return [];
  if (source.endsWith('.py')) return inPython(source, text);
  return [
    ...REQUIRED.flatMap(all).map((each) => ({ ...each, isRequired: true })),
    ...withDefaults(IN_SCHEMA),
    ...withDefaults(IN_OTHERS),
    ...withDefaults(IN_LOWERCASE),
    // The other names there, such as MODE, are Vite's own.
    ...withDefaults(IN_FRONT_END).filter(({ name }) => isPublicName(name)),
    ...withDefaults(IN_UNPACKED, text.match(UNPACKED)?.join() ?? ''),
  ];
}

/** Adds what only the code around a read shows. */
function withContext(source: string, text: string): Read[] {
  const direct = inFile(source, text);
  if (!/\.(?:py|[cm]?[jt]s|go)$/.test(source)) return direct;
  const connections = findConnectionReads(text);
  const sessionKeys = new Set(findSessionKeys(text));
  const defaults = findLaterDefaults(text);
  const known = new Set(direct.map(({ name }) => name));
  const indirect = [...findHelperReads(text), ...[...connections.keys()].map((name) => ({ name }))];
  return [...direct, ...indirect.filter(({ name }) => !known.has(name))].map((read: Omit<Read, 'source'>): Read => {
    const isSessionKey = sessionKeys.has(read.name) || undefined;
    // Go takes no text for true, and mostly can't tell an empty variable from a missing one.
    const needsWord = source.endsWith('.go') || read.needsWord;
    const used: Read = { ...read, source, needsWord, isSessionKey, usedAs: connections.get(read.name) };
    const fallback = defaults.get(read.name);
    return fallback === undefined ? used : { ...used, fallback, lacksDefault: false, needsWord: true };
  });
}

/** Another file than the configuration may never be loaded, so it requires nothing. */
const findReadsIn = (source: string, text: string): Read[] =>
  withContext(source, text)
    .slice(0, MAX_READS)
    .map((read) => (CONFIGURATION.test(source) ? read : { ...read, isRequired: undefined }));

/** With `searched`, a package is searched once, although the root of a workspace and its members reach it by different ways. */
export const findReads = ({ texts, searched = new Map() }: Pick<Code, 'texts' | 'searched'>): Read[] =>
  [...texts].flatMap(([source, text]) => {
    const byText = once(searched, [source.replace(/^(?:\.\.\/)+/, '')], () => new Map()) as Map<string, Read[]>;
    return once(byText, [text], () => findReadsIn(source, text)).map((each) => ({ ...each, source }));
  });
