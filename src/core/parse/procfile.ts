import { splitCommand } from '../model/apps/appSettings';

const MAX_TYPES = 100;

/** The lines that are neither empty nor comments. One without a colon has no `command`. */
export const readProcfileLines = (text: string): { number: number; type: string; command?: string }[] =>
  text.split(/\r\n?|\n/).flatMap((line, index) => {
    if (/^(#|$)/.test(line.trim())) return [];
    const [type, command] = splitCommand(line);
    return { number: index + 1, type, ...(line.includes(':') && { command }) };
  });

/** The commands by process type. The agent refuses the lines that this skips. */
export const parseProcfile = (text: string): Map<string, string> =>
  new Map(
    readProcfileLines(text)
      .flatMap(({ type, command }) =>
        command !== undefined && /^[\w-]+$/.test(type) ? [[type, command] as const] : [],
      )
      .slice(0, MAX_TYPES),
  );
