/** `*` and `?`, as in ssh_config(5). A regular expression could take exponential time. */
export function matchesPattern(text: string, pattern: string): boolean {
  let at = 0;
  let next = 0;
  let star = -1;
  let retry = 0;
  while (at < text.length) {
    if (pattern[next] === '*') [star, retry, next] = [next, at, next + 1];
    else if (pattern[next] === '?' || pattern[next] === text[at]) [at, next] = [at + 1, next + 1];
    else if (star === -1) return false;
    else [next, retry, at] = [star + 1, retry + 1, retry + 1];
  }
  return /^\**$/.test(pattern.slice(next));
}

/** One pattern matches, and none that begins with `!` does. */
export const matchesList = (text: string, patterns: readonly string[]): boolean =>
  patterns.some((pattern) => !pattern.startsWith('!') && matchesPattern(text, pattern)) &&
  !patterns.some((pattern) => pattern.startsWith('!') && matchesPattern(text, pattern.slice(1)));
