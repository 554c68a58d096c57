import { USAGES } from '../src/agent/terminal/usage';

/** A valid line for each of the terminal's commands that name an app, made of its usage. A new command is among them by itself. */
export const linesFor = (app: string): string[] =>
  Object.entries(USAGES)
    .filter(([name]) => name !== 'help' && name !== 'apps')
    .map(([name, { example }]) => `${name} ${example.replaceAll(/ \[.*?\]| [<>] \S+/g, '').replace('APP', app)}`);
