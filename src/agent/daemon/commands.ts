/** The agent's command line. `src/protocol` describes the commands that the extension uses. */
import * as v from 'valibot';
import { runInTerminal } from '../apps/containers/oneOff';
import { addressesOf, readKnown } from '../cluster/clusterView';
import { errorEvent, messageOf } from '../errors';
import { say } from '../git/askAgent';
import { findMisfits } from '../limits/misfits';
import { applyFirewall } from '../setup/firewall';
import { install } from '../setup/install';
import { Command, VERSION } from '../../protocol';
import { DatabaseId } from '../../protocol/database/apps';
import { Address, AppName } from '../../protocol/schemas';
import { runValkeyCli } from '../redis/valkeyCli';
import { closeFence } from '../router/portFence';
import { print } from './print';
import { parseInput } from './requests';
import { serve } from './serve';
import { log } from '../system/timing';
import { uninstall } from '../setup/uninstall';
import { installUpdates } from '../upkeep/installUpdates';
import { BEFORE_REBOOT } from '../../protocol/upkeep';
import { runPsql } from '../database/apps/psql';

const NodeWords = v.tuple([Address, v.pipe(v.string(), v.regex(/^[a-z_][\w.-]{0,31}$/i))]);

async function prepareDockerStart(): Promise<void> {
  const members = addressesOf((await readKnown()).members);
  await closeFence(members);
  await applyFirewall(members);
}

/** Resolves with the exit code, or with undefined if the process goes on. */
export async function runCommand([program = '', command = '', ...words]: readonly string[]): Promise<
  number | undefined
> {
  try {
    switch (command) {
      case 'serve':
        await serve(...parseInput(NodeWords, words));
        return undefined;
      case 'install':
        // sudo inherits a stricter umask from the login user, who must be able to read the agent.
        process.umask(0o022);
        await install(program, ...parseInput(NodeWords, words), words[2] === BEFORE_REBOOT);
        await print({ event: 'done', result: {} });
        return 0;
      // Older extensions rely on this command to leave a newer agent in place.
      case 'version':
        await print(VERSION);
        return 0;
      case 'misfits':
        await print({ event: 'done', result: await findMisfits() });
        return 0;
      case 'uninstall':
        await uninstall();
        return 0;
      case 'firewall':
        await prepareDockerStart();
        return 0;
      case 'update':
        await installUpdates(...parseInput(v.tuple([Address]), words));
        return 0;
      // Loaded here, so that the service does not keep them in memory.
      case 'git-session':
        return await (await import('../git/session')).runSession();
      case 'git-hook':
        return await (await import('../git/hook')).runHook();
      case 'terminal':
        return await runInTerminal(...parseInput(v.tuple([AppName, Command, v.optional(v.string())]), words));
      case 'valkey-cli':
        return await runValkeyCli(...parseInput(v.tuple([AppName]), words));
      case 'psql':
        return await runPsql(...parseInput(v.tuple([DatabaseId]), words));
      default:
        throw new Error(
          'Commands: install ADDRESS USER [before-reboot], version, misfits, uninstall, job, terminal APP COMMAND [PREPARED], psql APP, valkey-cli APP, serve ADDRESS USER, update ADDRESS, firewall',
        );
    }
  } catch (error) {
    if (['install', 'misfits'].includes(command)) await print(errorEvent(error));
    else if (command.startsWith('git-')) say(`Error: ${messageOf(error)}`);
    else log(messageOf(error));
    return 1;
  } finally {
    // The exit would drop the lines that a slow reader has not taken yet.
    if (command.startsWith('git-')) await new Promise((resolve) => process.stderr.write('', resolve));
  }
}
