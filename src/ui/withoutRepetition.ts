const wordsOf = (text: string): string[] => text.toLowerCase().split(' ');

/**
 * The part of a progress message that its title does not say. A message begins with the running step, which for a command with
 * one step is the title again: "Powering off deis-2: Power off deis-2".
 */
export function withoutRepetition(title: string, message: string): string {
  const [step = '', ...details] = message.split(': ');
  const [doing = '', ...told] = wordsOf(title);
  const [verb = '', ...words] = wordsOf(step);
  const isSame =
    verb.length > 2 && doing.startsWith(verb.replace(/e$/, '')) && words.every((word) => told.includes(word));
  return isSame ? details.join(': ') : message;
}
