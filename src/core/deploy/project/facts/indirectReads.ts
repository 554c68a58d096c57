/** The environment variables that code reads through a helper or the tags of a struct, and the defaults that it gives them afterwards. */

interface Found {
  readonly name: string;
  readonly fallback?: string | undefined;
  readonly lacksDefault?: boolean;
  readonly isRequired?: boolean;
}

/** The function, the name, the sign that follows it, and a text as the second argument. */
const CALL =
  /(?<![\w.])([\w.]{1,60})\(\s{0,40}["']([A-Z][A-Z\d_]{2,80})["']([,)])\s{0,40}(?:["']([^"'\n]{0,200})["'])?/g;
const OF_CONFIGURATION =
  /(?<![Ss]et|put|stub|del)[Ee]nv(?!iron\.|elope)|^(?:viper|conf|config|cfg)\.(?![Ss]et$)|\.SetDefault$/;
const OF_POSTGRES = /^postgres\S{0,20}:\/\/|\bdbname=/;
/** The file passes a variable as the name, so it has a helper of its own. */
const HAS_HELPER = /(?:Getenv\(|LookupEnv\(|getenv\(|environ\.get\(|environ\[|process\.env\[)[a-zA-Z]/;
const TAGS = /`[^`\n]{1,300}`/g;

function findInTags(tags: string): Found[] {
  const name = /\b(?:env|envconfig|mapstructure):"([A-Z][A-Z\d_]{2,80})[",]/.exec(tags)?.[1];
  const fallback = /[Dd]efault(?::"|=)([^"]*)/.exec(tags)?.[1];
  return name === undefined ? [] : [{ name, fallback, lacksDefault: fallback === undefined }];
}

export function findHelperReads(text: string): Found[] {
  const hasHelper = HAS_HELPER.test(text);
  const calls = [...text.matchAll(CALL)].flatMap<Found>(([, callee = '', name = '', sign, fallback]) => {
    const isOwnHelper = hasHelper && name.includes('_') && /^[a-z_]\w*$/.test(callee);
    const isRead = isOwnHelper || OF_CONFIGURATION.test(callee) || OF_POSTGRES.test(fallback ?? '');
    if (!isRead) return [];
    // The second argument of such a helper is a message.
    if (/^_?(?:require|must)/i.test(callee)) return { name, lacksDefault: true, isRequired: true };
    return { name, fallback, lacksDefault: sign === ')' };
  });
  const constants = hasHelper ? [...text.matchAll(/= "([A-Z]{2,20}_[A-Z\d_]{2,60})"$/gm)] : [];
  return [...calls, ...(text.match(TAGS) ?? []).flatMap(findInTags), ...constants.map(([, name = '']) => ({ name }))];
}

/** A read of the environment in Go, Python or JavaScript. Its only group is the name. */
export const READ = String.raw`(?:(?:os\.)?(?:Getenv\(|LookupEnv\(|getenv\(|environ\.get\(|environ\[)["']|process\.env\.)(\w{2,80})`;
/** The variable that gets a value, and the name of that value. */
export const ASSIGNMENT = new RegExp(
  String.raw`\b(\w{1,60})(?:, \w{1,20})?(?: :?=|:) {1,30}(?:[\w.]{1,30}\()?${READ}`,
  'g',
);
const FIRST_OF = new RegExp(String.raw`\bOr\(${READ}"\), "([^"\n]{1,200})"`, 'g');
/** As in django-environ's `DEBUG=(bool, True)`. */
const IN_SCHEME = /\b([A-Z][A-Z\d_]{2,80})=\((?:bool|str|int), ?["']?([^"'()\n]{0,200})/g;
const MAX_ASSIGNMENTS = 300;
const REACH = 1500;

/** By name, as in `if word == "" { word = "letmein" }`. */
export function findLaterDefaults(text: string): Map<string, string> {
  const inPlace = [...text.matchAll(FIRST_OF), ...text.matchAll(IN_SCHEME)];
  const defaults = new Map(inPlace.map(([, name = '', fallback = '']) => [name, fallback]));
  for (const found of [...text.matchAll(ASSIGNMENT)].slice(0, MAX_ASSIGNMENTS)) {
    const [whole, variable = '', name = ''] = found;
    const isEmpty = String.raw`(?:\b${variable}\)? (?:===? (?:""|''|0)|is None)|(?:!|not )(?:${variable}|ok|exists|found)\b)`;
    const gets = String.raw`(?:[^}]{0,200}?\b${variable} =|\s\{\s{1,20}return) (?:\[\]byte\()?["']([^"'\n]{1,200})["']`;
    const start = found.index + whole.length;
    // The variable may be used again for the next value.
    const [following = ''] = text.slice(start, start + REACH).split(new RegExp(String.raw`\b${variable} :=`));
    const fallback = new RegExp(isEmpty + gets).exec(following)?.[1];
    if (fallback !== undefined) defaults.set(name, fallback);
  }
  return defaults;
}
