import { LineCounter, parseDocument } from 'yaml';

export class ProcfileError extends Error {}

/** Command lines by type of process. @throws ProcfileError with the line that is wrong. */
export function parseProcfile(text: string): Readonly<Record<string, string>> {
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { lineCounter });
  const [error] = document.errors;
  if (error !== undefined) {
    throw new ProcfileError(
      `Procfile line ${lineCounter.linePos(error.pos[0]).line}: ${error.message.replace(/ at line [\s\S]*$/, '')}`,
    );
  }
  const value: unknown = document.toJS();
  if (value === null) throw new ProcfileError('Procfile: it is empty. Name a process, such as `web: npm start`.');
  if (typeof value !== 'object' || Array.isArray(value)) {
    throw new ProcfileError('Procfile line 1: write `TYPE: COMMAND`, such as `web: npm start`.');
  }
  return Object.fromEntries(
    Object.entries(value).map(([type, command]) => {
      if (typeof command === 'string' && /^[\w-]+$/.test(type)) return [type, command];
      const line = text.split('\n').findIndex((each) => each.startsWith(type)) + 1;
      throw new ProcfileError(`Procfile line ${line}: write \`TYPE: COMMAND\`, with letters, digits, - and _ in TYPE.`);
    }),
  );
}
