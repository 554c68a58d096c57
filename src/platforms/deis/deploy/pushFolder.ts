import type { OpenSshReader } from '../../../core/ssh/keys/privateKey';
import { ClusterError, commandFailed } from '../../../core/model/errors';
import { onAnyNode } from '../../../core/ssh/nodes';
import { stripColours } from '../../../core/parse/lines';
import type { DeployContext } from '../../../core/ports/apps';
import type { GitClient } from '../../../core/ports/programs';
import type { Run } from '../../../core/ports/step';
import { getKey } from '../clients/anyNode';
import { clientsOf } from '../clients/clients';
import { BUILDER_PORT } from '../model/ports';
import { BuildOutput, explainFailure } from './buildOutput';
import { preparePushKey, publicLineOf } from './pushKey';

const CONNECT_MS = 10_000;
/** Private keys, which deis-builder shares with its successors on other nodes. Only their public part leaves this file. */
const HOST_KEYS = ['ecdsa', 'rsa', 'ed25519'].map((type) => `/deis/builder/sshHost${type}Key`);
/** Enough to find the reason of a failed build. */
const MAX_OUTPUT = 64 * 1024;

/** deis-builder publishes its address while it runs. */
export const hasBuilder = async (run: Run): Promise<boolean> => (await getKey(run, '/deis/builder/host')) !== undefined;

interface Push {
  readonly app: string;
  readonly folder: string;
  readonly withChanges: boolean;
  readonly dockerfile: string | undefined;
  readonly git: GitClient;
  readonly readOpenSsh: OpenSshReader | undefined;
}

/** `git push` to deis-builder, which builds the app and releases it. */
export async function pushFolder(run: Run, push: Push, context: DeployContext): Promise<void> {
  const { app, folder, withChanges, git } = push;
  context.report('Looking for deis-builder', 0.1);
  const hostKeys = await readHostKeys(run, push.readOpenSsh);
  const address = await findAddress(run);
  const privateKey = await preparePushKey(run);
  context.report('git push', 0.2);
  const output = new BuildOutput();
  let text = '';
  const exitCode = await git.push(
    { folder, withChanges, repository: `${app}.git`, ...address, hostKeys, privateKey },
    run.signal,
    (piece) => {
      context.write(piece);
      const clean = stripColours(piece);
      text = (text + clean).slice(-MAX_OUTPUT);
      // git puts "remote: " before each line of the server.
      if (output.add(clean.replaceAll('remote: ', '')))
        context.report('Building', 0.5, { detail: `step ${output.step}` });
    },
  );
  if (exitCode !== 0) throw explainPush(text, output.step, push.dockerfile);
}

/** The host keys are known before the first connection, so that no other server gets the app. */
async function readHostKeys(run: Run, readOpenSsh: OpenSshReader | undefined): Promise<string[]> {
  const { etcd } = clientsOf(run);
  const keys = await onAnyNode(run, (node) =>
    Promise.all(HOST_KEYS.map((name) => etcd.getKey(node, name, run.signal))),
  );
  const lines = keys.flatMap((key) => (key === undefined ? [] : (publicLineOf(key, readOpenSsh) ?? [])));
  if (lines.length === 0) {
    throw new ClusterError(
      'The host key of deis-builder is not in etcd, so the server cannot be verified. Wait until deis-builder has started, or deploy with a Dockerfile.',
      { code: 'unitFailed', remedy: 'refresh' },
    );
  }
  return lines;
}

/** A node whose router accepts connections for deis-builder, as other programs on this computer reach it. */
async function findAddress(run: Run): Promise<{ readonly host: string; readonly port: number }> {
  const { dialer, clock } = run.provider;
  for (const { publicAddress } of run.journal.data.nodes) {
    if (publicAddress === undefined) continue;
    const deadline = clock.deadline(CONNECT_MS, run.signal);
    try {
      (await dialer.connect(publicAddress, BUILDER_PORT, deadline.signal)).destroy();
      return (
        (await dialer.locate?.(publicAddress, BUILDER_PORT, run.signal)) ?? { host: publicAddress, port: BUILDER_PORT }
      );
    } catch {
      run.signal.throwIfAborted();
    } finally {
      deadline.dispose();
    }
  }
  throw new ClusterError(
    `No router answers on port ${BUILDER_PORT}, which git push uses. Run Open Router Ports, or deploy with a Dockerfile, which needs no open port.`,
    { code: 'sshUnreachable', remedy: 'openRouterPorts' },
  );
}

function explainPush(text: string, step: number, dockerfile: string | undefined): ClusterError {
  const lines = text.split(/[\r\n]+/).map((line) => line.trim());
  const isRemote = (line: string): boolean => line.startsWith('remote:');
  const local = lines.filter((line) => !isRemote(line));
  // Without this answer the connection was lost, and the last line of the build says nothing about it.
  if (/remote rejected|pre-receive hook declined/.test(text)) {
    const remote = lines
      .filter(isRemote)
      .map((line) => line.replace(/^remote: */, ''))
      .join('\n');
    if (dockerfile !== undefined && step > 0) return explainFailure(dockerfile, step, remote);
    return explainFailure('', 0, remote);
  }
  if (local.some((line) => /host key verification failed/i.test(line))) {
    return new ClusterError(
      `A server other than deis-builder answered on port ${BUILDER_PORT}: its host key is not the one in etcd. Nothing was sent.`,
      { code: 'hostKeyChanged' },
    );
  }
  const reason = local.find((line) => /^(?:fatal|error|ssh):|permission denied/i.test(line));
  return commandFailed(
    `git push failed${reason === undefined ? '' : `: ${reason.slice(0, 300)}`}. The output has the details.`,
  );
}
