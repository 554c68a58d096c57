/** The controller of Deis 1.13 sends the log as it is, earlier ones as a JSON string. Log lines begin with a date, never with a quote. */
export function parseLog(reply: string): string {
  if (!reply.startsWith('"')) return reply;
  try {
    const text: unknown = JSON.parse(reply);
    return typeof text === 'string' ? text : reply;
  } catch {
    return reply;
  }
}
