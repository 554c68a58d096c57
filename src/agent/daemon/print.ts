import type { AgentEvent } from '../../protocol';

/** Writes one line for the extension, and resolves when the process may exit. */
export const print = (value: AgentEvent | number): Promise<unknown> =>
  new Promise((resolve) => process.stdout.write(`${JSON.stringify(value)}\n`, resolve));
