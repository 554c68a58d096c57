/** A simulated DigitalOcean account: a practice cloud with today's catalogue, whose address is in the settings. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { ROOT } from '../../scripts/shared/root.mjs';
import * as ui from './recipes.mjs';
import { removeFolder } from './removeFolder.mjs';

export const TOKEN = 'dop_v1_of_the_test';

/** Starts the practice cloud and creates a home directory whose settings contain its address. `end` removes both. */
export async function startLocalAccount() {
  const main = path.join(ROOT, 'dist', 'practice', 'main.mjs');
  const child = spawn(process.execPath, [main, '--token', TOKEN, '--catalogue', 'today'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [line] = await once(createInterface({ input: child.stdout }), 'line');
  const home = fs.mkdtempSync(path.join(os.tmpdir(), 'deis-account-'));
  // The address that receives the token is a machine setting. User and workspace settings can't change it.
  fs.mkdirSync(path.join(home, 'data', 'Machine'), { recursive: true });
  const { api } = JSON.parse(line);
  const settings = { 'deis.digitalOcean.apiUrl': api };
  fs.writeFileSync(path.join(home, 'data', 'Machine', 'settings.json'), JSON.stringify(settings));
  return {
    home,
    async call(method, where, body) {
      const headers = { authorization: `Bearer ${TOKEN}`, 'content-type': 'application/json' };
      const reply = await fetch(`${api}${where}`, { method, headers, body: JSON.stringify(body) });
      if (!reply.ok) throw new Error(`${method} ${where} failed: ${await reply.text()}`);
      return reply;
    },
    async end() {
      const ended = once(child, 'exit');
      child.kill();
      await ended;
      await removeFolder(home);
    },
  };
}

export async function storeToken(page) {
  await ui.runCommand(page, 'Deis: Set DigitalOcean Token');
  await ui.answer(page, TOKEN);
  await ui.notification(page, 'Token stored');
}
