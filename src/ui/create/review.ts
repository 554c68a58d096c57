import * as vscode from 'vscode';
import { choose } from '../choose';
import type { Remedy } from '../../core/model/errors';
import { formatPrice } from '../../core/model/cost';
import { isBilled, isPublic, reachedFrom, type ClusterSpec } from '../../core/model/cluster';
import type { Operator } from '../../core/operator';
import type { PlanPreview } from '../../core/model/requests';
import { REMEDIES, runRemedy } from '../reportError';
import type { PlanDocuments } from '../planDocument';
import { withProgress } from '../progress';
import { count } from '../words';
import type { Obstacle } from '../../core/model/obstacles';

/** Runs the preflight, shows the plan and asks for confirmation. Undefined: there are problems, or the user cancelled. */
export async function review(
  operator: Operator,
  documents: PlanDocuments,
  spec: ClusterSpec,
): Promise<ClusterSpec | undefined> {
  const preview = await withProgress('Checking the requirements', (context) =>
    operator.clusters.preview(spec, context),
  );
  const blocking = preview.obstacles.filter((obstacle) => !obstacle.isWarning);
  if (blocking.length > 0) {
    if (await showObstacles(spec, blocking)) await documents.show(`Plan for ${spec.prefix}`, preview.markdown);
    return undefined;
  }
  const answer = await documents.showWhile(`Plan for ${spec.prefix}`, preview.markdown, () => confirm(spec, preview));
  return answer === undefined ? undefined : { ...spec, openPorts: answer === 'open' };
}

/**
 * Shows all problems in one dialog, with their remedies. Problems with real droplets also offer the practice cloud. Resolves with
 * true if the user wants to see the plan.
 */
async function showObstacles(spec: ClusterSpec, obstacles: readonly Obstacle[]): Promise<boolean> {
  const title = `Can't create "${spec.prefix}": ${count(obstacles.length, 'problem')}`;
  const detail = obstacles.map((obstacle) => `•  ${obstacle.message}`).join('\n\n');
  const specific = obstacles.flatMap(({ remedy }) => remedy ?? []).filter((each) => each !== 'showLog');
  const remedies = [...new Set<Remedy>([...specific, ...(isBilled(spec) ? (['tryPractice'] as const) : [])])];
  const plan = 'Show Plan';
  const titles = remedies.map((remedy) => REMEDIES[remedy].title);
  const chosen = await vscode.window.showWarningMessage(title, { modal: true, detail }, ...titles, plan);
  const remedy = remedies.find((each) => REMEDIES[each].title === chosen);
  if (remedy !== undefined) await runRemedy(remedy);
  return chosen === plan;
}

type Answer = 'open' | 'closed';

type Item = vscode.QuickPickItem & { readonly answer?: Answer; readonly isWarning?: true };

/** The quick pick stays open while the user reads and scrolls the plan. */
async function confirm(spec: ClusterSpec, preview: PlanPreview): Promise<Answer | undefined> {
  const { obstacles } = preview;
  const items = [
    ...createItems(spec),
    { label: '$(close) Cancel', description: 'nothing is created' },
    ...(obstacles.length === 0 ? [] : [{ label: 'Warnings', kind: vscode.QuickPickItemKind.Separator }]),
    ...obstacles.map(({ message }): Item => ({ label: `$(warning) ${message}`, isWarning: true })),
  ];
  const chosen = await choose<Item>(items, {
    title: isBilled(spec)
      ? `Create ${count(spec.instances, 'droplet')} for ${preview.hourly === 0 ? 'an unknown price' : formatPrice(preview)}?`
      : `Create ${count(spec.instances, 'simulated droplet')}? Free`,
    placeHolder: `See the plan below${obstacles.length === 0 ? '' : ` · ${count(obstacles.length, 'warning')}`}`,
  });
  // Warnings are only shown. Choosing one asks again.
  return chosen?.isWarning === true ? await confirm(spec, preview) : chosen?.answer;
}

/** Either way the setup registers the administrator and closes registration first. */
function createItems(spec: ClusterSpec): Item[] {
  if (!spec.installPlatform) {
    return [{ label: '$(check) Create Cluster', answer: 'closed' }];
  }
  const open: Item = {
    label: '$(check) Create Cluster',
    description: `ports 80, 443 and 2222 are open to ${reachedFrom(spec)}`,
    detail: 'For apps and git push. Only you can add users.',
    answer: 'open',
  };
  const closed: Item = {
    label: '$(lock) Create Cluster with Closed Ports',
    description: `only SSH is open${isPublic(spec) ? ' to the Internet' : ''}`,
    detail: 'Run Open Router Ports when you want to use apps in a browser.',
    answer: 'closed',
  };
  return [open, closed];
}
