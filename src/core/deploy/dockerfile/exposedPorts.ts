import { linesOf, parseDockerfile } from './parse';
import { readStages } from './stages';
import { MAX_PORT } from '../../model/network';

/** Why the input is not a port. */
export const portProblem = (given: string): string | undefined =>
  /^\d{1,5}$/.test(given) && Number(given) >= 1 && Number(given) <= MAX_PORT
    ? undefined
    : `Enter a port from 1 to ${MAX_PORT}, such as 8080.`;

/** What a Dockerfile says about the port that the routers send requests to. */
export interface ExposedPorts {
  /** The different words of EXPOSE in the last stage and those that it starts from. */
  readonly exposed: readonly string[];
  /** Absent: there is no EXPOSE, or several, or one whose value is not known. */
  readonly port?: number;
  /** A guess for a question. */
  readonly likely?: number;
}

/** `--port 80`, `-p 80`, `--bind 0.0.0.0:80`, also as a list. */
const IN_COMMAND = /(?:--port|[\s"]-p)[=", ]+(\d+)|(?:0\.0\.0\.0|[\s"=*+]):(\d+)/;

const toPort = (word: string | undefined): number | undefined =>
  word !== undefined && portProblem(word) === undefined ? Number(word) : undefined;

export function portInCommand(command: string): number | undefined {
  const [, byOption, byAddress] = IN_COMMAND.exec(command) ?? [];
  return toPort(byOption ?? byAddress);
}

/** `readsPortVariable`: see `AppRules`. */
export function readPorts(dockerfile: string, readsPortVariable = false): ExposedPorts {
  const stage = readStages(parseDockerfile(dockerfile)).at(-1);
  const exposed = [...new Set(stage?.exposed.map((word) => word.replace(/\/tcp$/i, '')))];
  const named = readsPortVariable ? toPort(stage?.environment.get('PORT')) : undefined;
  const port = named ?? (exposed.length === 1 ? toPort(exposed[0]) : undefined);
  if (port !== undefined) return { exposed, port };
  const commands = (stage?.instructions ?? []).filter(({ name }) => name === 'CMD' || name === 'ENTRYPOINT');
  const inCommand = portInCommand(commands.map(({ text }) => text).join(' '));
  const likely = inCommand ?? [stage?.environment.get('PORT'), ...exposed].map(toPort).find(Boolean);
  return { exposed, ...(likely === undefined ? {} : { likely }) };
}

/** The Dockerfile with this port in each EXPOSE, and one more at its end. Each instruction stays on its line. */
export function withPort(dockerfile: string, port: number): string {
  const lines = linesOf(dockerfile);
  for (const { name, line, lastLine } of parseDockerfile(dockerfile)) {
    if (name === 'EXPOSE') lines.fill('', line, lastLine).fill(`EXPOSE ${port}`, line - 1, line);
  }
  return `${lines.join('\n')}\nEXPOSE ${port}\n`;
}
