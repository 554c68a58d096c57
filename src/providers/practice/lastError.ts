/** `Error: …`, `TypeError [ERR_X]: …`: the first line of an uncaught error in Node. */
const UNCAUGHT = /^[\w$]*(?:Error|Exception)[\w [\]]*: (?<message>.+)/;
/** Other lines of an uncaught error: the source line, the stack, the error's properties, and Node's version at the end. */
const DETAILS = /^(?:\s|node:|\w+:\/\/|[{}^]|Node\.js v\d)/;
const MAX_LENGTH = 300;

/** Finds the line of the output that says why a process ended. Undefined if there is no output. */
export function lastError(text: string): string | undefined {
  const lines = text.split(/\r?\n/).filter((line) => line.trim() !== '');
  const uncaught = lines.map((line) => UNCAUGHT.exec(line)?.groups?.['message']).filter((line) => line !== undefined);
  const line = uncaught.at(-1) ?? lines.filter((each) => !DETAILS.test(each)).at(-1) ?? lines.at(-1);
  return line?.trim().slice(0, MAX_LENGTH).replace(/\.$/, '');
}
