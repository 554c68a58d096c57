/** Tells a user how a deploy has ended, with buttons for what comes next. */
import * as vscode from 'vscode';
import { describeBadAnswer } from '../../core/deploy/release/deployNotes';
import type { Deployed } from '../../core/deploy/deployOperations';
import type { DeployFailure, WindowsScripts } from '../../core/model/deploys/deployFailure';
import type { Retry } from '../../core/deploy/flow/shared/deployment';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { DeploySource, FolderSource } from '../../core/ports/apps';
import type { Services } from '../calls/services';
import { ASK_AGENT, askAgent, type Stuck } from '../calls/stuck';
import { showError, showInfo, showWarning } from '../dialogs';
import { Target } from '../target';
import { findDockerfile } from './buildProblems';
import { offerCluster } from './deployCluster';
import { deployOutput } from './deployOutput';
import { showLine } from '../localFiles';

/** What another try does differently for the app that has failed. */
export interface Again extends Omit<Retry, 'app'> {
  readonly windowsScripts?: WindowsScripts | undefined;
  readonly asksForSchema?: boolean;
}

/** The app that a message is about. */
export interface Attempt {
  readonly source: DeploySource;
  readonly target: Target;
  /** Present if a coding agent may help. */
  readonly stuck?: Stuck | undefined;
  readonly deployAgain: (how: Again, elsewhere?: ClusterSnapshot) => Promise<void>;
}

export async function reportResult(
  services: Services,
  deployed: Deployed,
  { source, target, stuck, deployAgain }: Attempt,
): Promise<void> {
  const { app, release, isAnswering, errorStatus, isScaledToZero = false } = deployed;
  const address = deployed.browserAddress ?? deployed.address;
  const what = release === undefined ? app : `${app} v${release}`;
  // Without a button, VS Code shows only the first words of the warning.
  if (deployed.warnings !== undefined) void showWarning(`${what}: ${deployed.warnings.join(' ')}`, 'OK');
  if (deployed.hasOnlyWorkers === true) {
    void showInfo(`${what} is running. It has no web process, so it answers no requests.`);
    return;
  }
  if (isScaledToZero) {
    const scale = 'Scale App…';
    const message = `${what} is released, but scaled to 0. Run Scale App to start it.`;
    if ((await showInfo(message, scale)) === scale) {
      await vscode.commands.executeCommand('deis.app.scale', target);
    }
    return;
  }
  if (isAnswering) {
    const open = 'Open in Browser';
    const secure = 'Enable HTTPS…';
    const { firstPage, httpsNote, answersAt: path } = deployed;
    const isSecure = address.startsWith('https:');
    const note = (isSecure ? httpsNote : undefined) ?? firstPage ?? httpsNote;
    const message = [`${what} is running at ${address}${path ?? ''}`, note ?? []].flat().join(' · ');
    const isHttpsOff = httpsNote !== undefined && !isSecure && deployed.needsCertificate !== true;
    const chosen = await showInfo(message, open, ...(isHttpsOff ? [secure] : []));
    const page = path === undefined ? target : new Target(target.clusterId, undefined, undefined, { name: app, path });
    if (chosen === open) await vscode.commands.executeCommand('deis.app.open', page);
    if (chosen === secure) await vscode.commands.executeCommand('deis.https.enable', target);
    return;
  }
  const logs = 'Show Logs';
  const change = 'Change Port…';
  // A router answers with these when it reaches no process.
  const mayBePort = errorStatus === undefined || [502, 503].includes(errorStatus);
  const isAsked = mayBePort && source.kind === 'docker' && (await hasOpenPort(services, target, source));
  const check = isAsked ? 'the port that it listens on' : 'that its image exposes one port (EXPOSE)';
  const advice = isAsked || errorStatus === undefined ? `Check its logs, and ${check}` : 'Check its logs';
  const message = `${what} is released, but ${describeBadAnswer(errorStatus)} at ${address}. ${advice}.`;
  const chosen = await showWarning(message, logs, ...(isAsked ? [change] : []), ...(stuck ? [ASK_AGENT] : []));
  if (chosen === ASK_AGENT && stuck) await askAgent(stuck);
  if (chosen === logs) await vscode.commands.executeCommand('deis.app.showLogs', target);
  if (chosen === change) await deployAgain({ asksForPort: true });
}

/** Whether the Dockerfile leaves the port to the user. */
async function hasOpenPort(
  { operator }: Services,
  { clusterId }: Target,
  { folder, dockerfile }: FolderSource,
): Promise<boolean> {
  const { apps, deploys } = await operator.get();
  const ports = await deploys.readPorts(folder, apps.rulesOf(clusterId), dockerfile).catch(() => undefined);
  return ports !== undefined && ports.port === undefined;
}

/** Opens the Dockerfile at the line that failed, and the output unless the message says what to do. */
export async function reportFailure(
  services: Services,
  error: DeployFailure,
  { source, target, stuck, deployAgain }: Attempt,
): Promise<void> {
  services.log.error('A deploy failed', error);
  if (error.nextStep === undefined) deployOutput(services).show();
  const { line, windowsScripts } = error;
  if (line !== undefined) {
    const file = await findDockerfile(services, source);
    if (file !== undefined) await showLine(file, line);
  }
  const show = 'Show Output';
  const create = 'Create Cheap Cluster…';
  const again = windowsScripts === undefined ? 'Deploy Again' : 'Convert and Deploy Again';
  const first = error.needsDebian ? create : show;
  const withAgent = windowsScripts === undefined ? [ASK_AGENT, first, again] : [again, first, ASK_AGENT];
  const chosen = await showError(error.message, ...(stuck ? withAgent : [first, again]));
  if (chosen === ASK_AGENT && stuck) await askAgent(stuck);
  if (chosen === show) deployOutput(services).show();
  if (chosen === create && target.app !== undefined) {
    const cluster = await offerCluster(services, target.app.name);
    if (cluster !== undefined) await deployAgain({}, cluster);
  }
  if (chosen === again) await deployAgain({ windowsScripts });
}
