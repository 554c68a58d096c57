/**
 * The rules for names that the platforms share. Each returns the problem, or undefined. The agent also checks its stored records with
 * them, so a stricter rule would make existing apps unreadable.
 */

const MAX_LABEL_LENGTH = 63;

export const quoted = (text: string): string => JSON.stringify(text.length > 40 ? `${text.slice(0, 40)}…` : text);

export const lengthProblem = (subject: string, text: string, maxLength: number): string | undefined =>
  text.length > maxLength ? `${subject} has ${text.length} characters, but the limit is ${maxLength}.` : undefined;

export function checkAppName(name: string, maxLength: number): string | undefined {
  if (name === '') return 'The app needs a name, such as my-app.';
  const wrong = /[^A-Za-z0-9-]/u.exec(name)?.[0];
  if (wrong !== undefined) return `${quoted(wrong)} is not allowed. Use lowercase letters, digits and dashes.`;
  if (/[A-Z]/.test(name)) return `Use lowercase letters: ${quoted(name.toLowerCase())}.`;
  if (/^-|-$/.test(name)) return 'The name must begin and end with a letter or a digit.';
  return lengthProblem('The name', name, maxLength);
}

export function checkConfigKey(key: string, maxLength: number): string | undefined {
  if (key === '') return 'Enter a name, such as DATABASE_URL.';
  if (/^\d/.test(key)) return `${quoted(key)} begins with a digit. Begin with a letter or an underscore.`;
  const wrong = /\W/u.exec(key)?.[0];
  if (wrong !== undefined)
    return `${quoted(wrong)} is not allowed in the name ${quoted(key)}. Use letters, digits and underscores.`;
  return lengthProblem('The name', key, maxLength);
}

/** Expects lowercase. A name without a dot, such as localhost, is valid. */
export function checkDomain(domain: string, maxLength: number): string | undefined {
  if (domain === '') return 'Enter a domain, such as www.example.com.';
  const wrong = /[^a-z0-9.-]/u.exec(domain)?.[0];
  if (wrong !== undefined) return `${quoted(wrong)} is not allowed. Use lowercase letters, digits, dashes and dots.`;
  return lengthProblem('The domain', domain, maxLength) ?? checkLabels(domain);
}

/** Checks the parts between the dots of a domain. */
export function checkLabels(domain: string): string | undefined {
  for (const label of domain.split('.')) {
    if (label === '') return 'The domain has two dots in a row, or begins or ends with a dot. Remove the extra dot.';
    if (/^-|-$/.test(label)) return `${quoted(label)} begins or ends with a dash, which is not allowed in a domain.`;
    if (label.length > MAX_LABEL_LENGTH)
      return `${quoted(label)} has ${label.length} characters, but each part of a domain can have at most ${MAX_LABEL_LENGTH}.`;
  }
  return undefined;
}

export const checkCommand = (command: string, maxLength: number): string | undefined =>
  command.trim() === '' ? 'Enter a command, such as env.' : lengthProblem('The command', command, maxLength);
