/** The relay's program. Its argument is the file with its settings. As a command of the agent's program, it would take 18 MB more. */
import { readFileSync } from 'node:fs';
import { messageOf } from '../errors';
import { log, sleep } from '../system/timing';
import { serveTerm } from './relay';
import type { RelaySettings } from './settings';

const RETRY_MS = 100;

async function run(settings: RelaySettings): Promise<never> {
  let told = '';
  const tell = (text: string): void => {
    if (told !== text) log((told = text));
  };
  for (;;) {
    await serveTerm(settings, () => tell('The relay takes clients.')).catch((error: unknown) =>
      tell(`The relay takes no clients: ${messageOf(error)}`),
    );
    await sleep(RETRY_MS);
  }
}

void run(JSON.parse(readFileSync(process.argv[2] ?? '', 'utf8')) as RelaySettings);
