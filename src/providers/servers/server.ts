import { ClusterError } from '../../core/model/errors';
import type { NodeConnection } from '../../core/ports/nodeConnection';
import type { Admitted, Server, ServerLogins, Servers } from '../../core/ports/servers';
import { FROM_STDIN, renderTool, runAsRoot } from './tool';

/** Long enough for a login through jump hosts to a busy server. */
export const TRIAL_SECONDS = 90;
/** The packages are 130 MB, and apt may have to wait for another apt. */
const PACKAGES_MS = 30 * 60_000;
const COMMAND_MS = 2 * 60_000;

const notesOf = (lines: readonly string[]): string[] =>
  lines.flatMap((line) => /^note (.{1,2000})/.exec(line)?.[1] ?? []);

export function openServer(
  logins: Pick<ServerLogins, 'connect'>,
  ...[node, { clusterId, login, software }, signal]: Parameters<Servers['open']>
): Server {
  const stdin = renderTool(software);
  const call = (verb: string, words: readonly string[] = [], timeoutMs = COMMAND_MS, over: NodeConnection = node) =>
    runAsRoot(over, login, [...FROM_STDIN, verb, clusterId, ...words], { stdin, signal, timeoutMs });
  const wordsOf = ({ own, members }: Admitted): string[] => [own, ...members.toSorted()];
  return {
    async readStage() {
      const lines = await call('stage');
      return (['installed', 'claimed'] as const).find((stage) => lines.includes(`stage ${stage}`)) ?? 'free';
    },
    async claim(privateAddress) {
      await call('claim', [privateAddress]);
    },
    async install() {
      await call('install', [], PACKAGES_MS);
    },
    isProtected: async (admitted) => (await call('firewall-state', wordsOf(admitted))).includes('firewall stands'),
    async protect(admitted) {
      await call('try-firewall', [String(TRIAL_SECONDS), ...wordsOf(admitted)]);
      const fresh = await logins.connect(login, signal).catch((error: unknown) => {
        if (!ClusterError.is(error)) throw error;
        throw new ClusterError(
          `A new login to ${login.name} failed after its firewall was set: ${error.message} The server undoes the change within ${TRIAL_SECONDS} s. Then run Resume Setup.`,
          { code: 'commandFailed', remedy: 'resumeSetup', cause: error },
        );
      });
      await call('keep-firewall', [], COMMAND_MS, fresh).finally(() => fresh.dispose());
    },
    readKept: async () => notesOf(await call('kept')),
    undo: async () => notesOf(await call('undo', [], PACKAGES_MS)),
  };
}
