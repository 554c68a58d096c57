import { OWN_HOST_KEYS_MARKER } from '../ssh/keys/firstLogin';
import { clusterTag } from '../model/cluster/cluster';
import { ClusterError, type Remedy } from '../model/errors';
import { runCommand } from '../ssh/command';
import { nodeNamed, nodesInScope, onAllNodes, withNode } from '../ssh/nodes';
import { splitLines } from '../parse/lines';
import { waitUntil, WHILE_BOOTING } from '../steps/poll';
import { Stopwatch } from '../steps/stopwatch';
import type { ComputerNetwork } from '../ports/provider';
import type { NodeConnection } from '../ports/nodeConnection';
import type { Run, Step } from '../ports/step';
import { noticeLostQuorum } from './explain';

/** Booting, applying the user data and starting sshd usually takes a minute, sometimes several. */
const TIMEOUT_MS = 10 * 60_000;
/** A container boots in a second or two. */
const WHILE_CONTAINERS_BOOT = { firstWaitMs: 150, maxWaitMs: 150, timeoutMs: 45_000 };
const BOOT_CHECK_MS = 4_000;

/**
 * The first login verifies the host key from the user data. Over this connection the node generates a new host key,
 * which was never in any user data, and the journal pins it. The step can be interrupted at any point: until the marker
 * file exists both keys are trusted, afterwards only the new one.
 */
export const hostKeyStep: Step = {
  id: 'ssh',
  title: 'Log in to the nodes',

  // A node has its own key after an earlier login. Each connection verifies it.
  observe: (run) => Promise.resolve(nodesInScope(run).every((node) => hasOwnKeys(run, node.name))),

  async apply(run) {
    let done = 0;
    const names = nodesInScope(run).map(({ name }) => name);
    run.report(`0 of ${names.length} answer`);
    // It is read while the nodes boot. A failure is reported when the first node needs it.
    const network = run.provider.computer?.readNetwork(clusterTag(run.clusterId), run.signal);
    const noted = network?.then(({ notes }) => notes.forEach((note) => run.log.warn(note))).catch(() => undefined);
    // After a failure, the other nodes still finish.
    const results = await Promise.allSettled(
      names.map(async (name) => {
        const logIn = noticeLostQuorum(
          run,
          noticeFailedBoot(run, name, () => tryLogin(run, name, network)),
        );
        await waitUntil(logIn, {
          ...WHILE_BOOTING,
          timeoutMs: TIMEOUT_MS,
          ...(run.provider.computer !== undefined && WHILE_CONTAINERS_BOOT),
          clock: run.provider.clock,
          signal: run.signal,
          onTimeout: (error) => describeFailure(run, name, error),
        });
        done += 1;
        run.report(`${done} of ${names.length} answer`);
      }),
    );
    await noted;
    const failed = results.find((result) => result.status === 'rejected');
    if (failed !== undefined) {
      throw failed.reason;
    }
  },

  async verify(run) {
    // New connections verify the new keys.
    for (const { name } of nodesInScope(run)) {
      run.provider.nodes.forget(run.clusterId, name);
    }
    await onAllNodes(run, (node) => runCommand(node, ['true'], { signal: run.signal }));
  },
};

const hasOwnKeys = (run: Run, name: string): boolean => {
  const { hostKeys } = nodeNamed(run, name);
  return hostKeys.length > 0 && !hostKeys.includes(run.journal.data.bootstrapHostKey ?? '');
};

/** The error that `tryLogin` has wrapped as transient. */
const unwrapError = (error: unknown): unknown =>
  ClusterError.is(error, 'sshUnreachable') && ClusterError.is(error.cause, 'hostKeyChanged', 'sshAuthFailed')
    ? error.cause
    : error;

/** On this computer, the returned probe rejects as soon as the node is known not to boot. */
function noticeFailedBoot<T>(run: Run, name: string, probe: () => Promise<T>): () => Promise<T> {
  const { computer, clock } = run.provider;
  if (computer === undefined) return probe;
  const sinceCheck = new Stopwatch(clock);
  return async () => {
    if (sinceCheck.elapsedMs >= BOOT_CHECK_MS) {
      await computer.checkBoot(clusterTag(run.clusterId), name, run.signal);
      sinceCheck.reset();
    }
    return await probe();
  };
}

async function describeFailure(run: Run, name: string, error: unknown): Promise<{ message: string; remedy?: Remedy }> {
  const reason = unwrapError(error);
  if (ClusterError.is(reason, 'hostKeyChanged')) {
    return {
      message:
        `${name} has an unexpected host key, so the login was refused. Either its user data was not applied, or another ` +
        'machine answers at its address. Destroy the cluster and create a new one.',
      remedy: 'destroyCluster',
    };
  }
  const said = error instanceof Error ? `: ${error.message}` : '.';
  const known = await run.provider.computer?.explainNoLogin(clusterTag(run.clusterId), name, run.signal);
  const details =
    known === undefined ? `10 minutes${said} ` : `${WHILE_CONTAINERS_BOOT.timeoutMs / 1000} seconds${said} ${known}\n`;
  return {
    message: `SSH login to ${name} failed for ${details}Run Resume Setup to keep waiting.`,
    remedy: 'resumeSetup',
  };
}

/** Undefined: try again later. */
async function tryLogin(run: Run, name: string, network?: Promise<ComputerNetwork>): Promise<true | undefined> {
  if (hasOwnKeys(run, name)) {
    return true;
  }
  try {
    await withNode(run, name, async (node) => {
      // This comes first, because the node's own key marks the step as done.
      await (await network)?.applyTo(name);
      await makeOwnKeys(run, name, node);
    });
    return true;
  } catch (error) {
    // A node that reboots may drop its connections silently.
    run.provider.nodes.forget(run.clusterId, name);
    // Until the user data is applied, sshd has the image's host keys and refuses our key. The error is made transient,
    // so that the login is tried again.
    if (ClusterError.is(error, 'hostKeyChanged', 'sshAuthFailed')) {
      throw new ClusterError(error.message, { code: 'sshUnreachable', cause: error });
    }
    throw error;
  }
}

const HOST_KEY = '/etc/ssh/ssh_host_ed25519_key';

/** Prints the node's own public key, or generates one beside the current key. Arguments: marker, key file, comment. */
const PREPARE = `if test -e "$1"; then cat "$2.pub"; else
  sudo rm -f "$2.new" "$2.new.pub" && sudo ssh-keygen -q -t ed25519 -N "" -C "$3" -f "$2.new" && cat "$2.new.pub"
fi`;
/**
 * Activates the new key. The marker keeps the first key from being restored at the next boot. Debian's sshd must reload
 * its keys; other systems start a new sshd for each connection.
 */
const COMMIT = `{ test -e "$1" || {
  sudo mv "$2.new" "$2" && sudo mv "$2.new.pub" "$2.pub" && sudo touch "$1"
}; } && { sudo systemctl reload ssh.service 2>/dev/null || true; }`;

/** Generates the key, pins it, then activates it, so that the node can be verified if this is interrupted. */
async function makeOwnKeys(run: Run, name: string, node: NodeConnection): Promise<void> {
  const { signal } = run;
  const script = (text: string): string[] => ['sh', '-c', text, 'sh', OWN_HOST_KEYS_MARKER, HOST_KEY, name];
  const lines = publicLines(await runCommand(node, script(PREPARE), { signal }));
  // After an interruption, either key may be active.
  await pin(run, name, [...lines, run.journal.data.bootstrapHostKey ?? '']);
  await runCommand(node, script(COMMIT), { signal });
  await pin(run, name, lines);
}

/** Type and key of each line, without the comment. */
function publicLines(text: string): string[] {
  const lines = splitLines(text).map((line) => line.split(/\s+/).slice(0, 2).join(' '));
  if (lines.length === 0 || !lines.every((line) => /^(?:ssh-|ecdsa-)[\w-]+ [A-Za-z0-9+/]+=*$/.test(line))) {
    throw new ClusterError('A node returned an invalid public host key. Run Resume Setup to try again.', {
      code: 'badReply',
      remedy: 'resumeSetup',
    });
  }
  return lines;
}

async function pin(run: Run, name: string, hostKeys: readonly string[]): Promise<void> {
  await run.journal.change((journal) => {
    journal.nodes = journal.nodes.map((node) => (node.name === name ? { ...node, hostKeys: [...hostKeys] } : node));
  });
  run.log.debug(`${run.clusterId}: pinned ${hostKeys.length} host key(s) of ${name}`);
}
