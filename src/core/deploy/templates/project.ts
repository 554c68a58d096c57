import { parseProcfile } from '../../parse/procfile';
import type { Misfit } from '../code/outputs';
import type { Project } from '../code/project';

/** A Dockerfile for a folder that has none. */
export interface Draft {
  /** The kind of app, such as `Node` or `Python with Flask`. */
  readonly kind: string;
  /** The file by which the kind was recognized. */
  readonly source: string;
  readonly dockerfile: string;
  /** Lines for `.dockerignore`, beside those of every app. */
  readonly ignored: readonly string[];
  /** The file that is served or run as it is sent, without a build. */
  readonly entry?: string | undefined;
  /** Whether it is static files instead of a server. */
  readonly isStatic?: boolean;
  /** What the user must see to, as markdown. */
  readonly notes: readonly string[];
}

/** Undefined: the folder is not of this kind, or nothing in it says how the app starts. */
export type Template = (project: Project) => Promise<Draft | Misfit | undefined>;

export const textOf = (...lines: readonly (string | false)[]): string =>
  `${lines.filter((line) => line !== false).join('\n')}\n`;

export const command = (...words: readonly string[]): string =>
  `CMD [${words.map((word) => JSON.stringify(word)).join(', ')}]`;

/** For a command with `$PORT`. */
export const shellCommand = (line: string): string => command('sh', '-c', line);

/** Deis V1 sets no PORT, and reads no Procfile. */
export const portLines = (port: number): string[] => [`ENV PORT=${port}`, `EXPOSE ${port}`];

export const PYTHON_COMMAND = /\b(?:python3?|gunicorn|uvicorn|daphne|hypercorn|waitress|flask|fastapi|streamlit)\b/;

/** Enough for the headers that the router passes on. Node and the servers of Python accept less by default. */
export const HEADER_BYTES = 65_536;

export const readWebCommand = async (project: Project): Promise<string | undefined> =>
  /\S.*/.exec(parseProcfile(await project.read('Procfile')).get('web') ?? '')?.[0];

/** `listen(3000)`, `ListenAndServe(":8080"`, `--port 80`, `port = process.env.PORT || 3000`. Not `DB_PORT`, nor `{ port: 5432 }`. */
const PORTS = [
  /\b(?:listen|listenAndServe|run|start)\(\s*(?:["'][\w.]*:)?(\d{2,5})\b/i,
  /(?:--port[= ]|\s-p |\bPORT=|0\.0\.0\.0:)(\d{2,5})\b/,
  /\b(?:listen|run|serve)\([^()]{0,80}\bport\s*[:=]\s*(\d{2,5})\b/i,
  /\b(?:port|addr)\s*:?=[^\n\d]{0,60}(\d{2,5})\b/i,
  /\bAddr:\s*":(\d{2,5})"/,
];

/** The port that the app's own text names. An app that reads PORT works with any. */
export function findPort(texts: readonly string[], usual: number): number {
  const found = texts.flatMap((text) => PORTS.map((pattern) => Number(pattern.exec(text)?.[1])));
  return found.find((port) => port >= 80 && port <= 65_535) ?? usual;
}

export const listenNote = (port: number): string =>
  `The app must listen at \`0.0.0.0\`, on the port in the variable \`PORT\` or on ${port}.`;
