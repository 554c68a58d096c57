import * as vscode from 'vscode';
import type { ClusterSpec } from '../../core/model/cluster/cluster';
import { formatPrice } from '../../core/model/machines/cost';
import type { Remedy } from '../../core/model/errors';
import { authorityTitle } from '../../core/model/apps/https';
import type { Obstacle } from '../../core/model/obstacles';
import type { PlanPreview } from '../../core/model/cluster/requests';
import {
  isBilled,
  isPublic,
  isSimulated,
  isOnServers,
  reachedFrom,
  machineWord,
} from '../../core/model/machines/providers';
import type { Operator } from '../../core/operator';
import { choose, showWarning } from '../dialogs';
import type { PlanDocuments } from '../planDocument';
import { withProgress } from '../progress';
import { REMEDIES, runRemedy } from '../reportError';
import { askForNetwork } from '../servers/askForNetwork';
import { count } from '../words';
import { canHaveHttps, withHttps } from './newHttps';

const PLAN = 'Show Plan';
const SWARM = 'Use Docker Swarm';

/** Runs the preflight, shows the plan and asks for confirmation. Undefined: there are problems, or the user cancelled. `swarm`: the user wants that platform instead. */
export async function review(
  operator: Operator,
  documents: PlanDocuments,
  asked: ClusterSpec,
): Promise<ClusterSpec | 'swarm' | undefined> {
  const spec = canHaveHttps(asked) ? withHttps(asked) : asked;
  const preview = await withProgress('Checking the requirements', (context) =>
    operator.clusters.preview(spec, context),
  );
  const blocking = preview.obstacles.filter((obstacle) => !obstacle.isWarning);
  if (blocking.length > 0) {
    const chosen = await showObstacles(spec, blocking, preview.isPlatformRuledOut && !isSimulated(spec));
    if (chosen === PLAN) await documents.show(`Plan for ${spec.prefix}`, preview.markdown);
    return chosen === SWARM ? 'swarm' : undefined;
  }
  if (preview.networkChoice !== undefined) {
    const network = await askForNetwork(preview.networkChoice);
    return network && (await review(operator, documents, { ...asked, network }));
  }
  const answer = await documents.showWhile(`Plan for ${spec.prefix}`, preview.markdown, () => confirm(spec, preview));
  if (answer === undefined) return undefined;
  return answer === 'open' ? { ...spec, openPorts: true } : { ...asked, openPorts: answer === 'withoutHttps' };
}

/**
 * Shows all problems in one dialog, with their remedies. Problems with real machines also offer the practice cloud. Resolves with
 * the chosen button.
 */
async function showObstacles(
  spec: ClusterSpec,
  obstacles: readonly Obstacle[],
  offersSwarm: boolean,
): Promise<string | undefined> {
  const title = `Can't create "${spec.prefix}": ${count(obstacles.length, 'problem')}`;
  const detail = obstacles.map((obstacle) => `•  ${obstacle.message}`).join('\n\n');
  const specific = obstacles.flatMap(({ remedy }) => remedy ?? []).filter((each) => each !== 'showLog');
  const remedies = [...new Set<Remedy>([...specific, ...(isBilled(spec) ? (['tryPractice'] as const) : [])])];
  const titles = [...(offersSwarm ? [SWARM] : []), ...remedies.map((remedy) => REMEDIES[remedy].title)];
  const chosen = await showWarning(title, { modal: true, detail }, ...titles, PLAN);
  const remedy = remedies.find((each) => REMEDIES[each].title === chosen);
  if (remedy !== undefined) await runRemedy(remedy);
  return chosen;
}

type Answer = 'open' | 'withoutHttps' | 'closed';

type Item = vscode.QuickPickItem & { readonly answer?: Answer; readonly isWarning?: true };

/** The quick pick stays open while the user reads and scrolls the plan. */
async function confirm(spec: ClusterSpec, preview: PlanPreview): Promise<Answer | undefined> {
  const { obstacles } = preview;
  const items = [
    ...createItems(spec, preview),
    { label: '$(close) Cancel', description: 'nothing is created' },
    ...(obstacles.length === 0 ? [] : [{ label: 'Warnings', kind: vscode.QuickPickItemKind.Separator }]),
    ...obstacles.map(({ message }): Item => ({ label: `$(warning) ${message}`, isWarning: true })),
  ];
  const chosen = await choose<Item>(items, {
    title: isBilled(spec)
      ? `Create ${count(spec.instances, machineWord(spec))} for ${preview.hourly === 0 ? 'an unknown price' : formatPrice(preview, spec)}?`
      : isOnServers(spec)
        ? `Create the cluster on ${count(spec.instances, 'server')}?`
        : `Create ${count(spec.instances, isSimulated(spec) ? `simulated ${machineWord(spec)}` : 'privileged container')}? Free`,
    placeHolder: `See the plan below${obstacles.length === 0 ? '' : ` · ${count(obstacles.length, 'warning')}`}`,
  });
  // Warnings are only shown. Choosing one asks again.
  return chosen?.isWarning === true ? await confirm(spec, preview) : chosen?.answer;
}

const WITHOUT_HTTPS: Item = {
  label: '$(unlock) Create Cluster without HTTPS',
  detail: "Visitors' passwords and cookies are not encrypted until you run Enable HTTPS.",
  answer: 'withoutHttps',
};

function createItems(spec: ClusterSpec, { ports }: PlanPreview): Item[] {
  const { httpsDirectory } = spec;
  const terms = httpsDirectory && `Turns on HTTPS, and accepts the terms of ${authorityTitle(httpsDirectory)}.`;
  const withoutHttps = terms === undefined ? [] : [WITHOUT_HTTPS];
  if (ports === undefined) {
    const answer = spec.installPlatform ? 'open' : 'closed';
    return [{ label: '$(check) Create Cluster', ...(terms && { detail: terms }), answer }, ...withoutHttps];
  }
  const open: Item = {
    label: '$(check) Create Cluster',
    description: `opens ${ports.list} to ${reachedFrom(spec)}`,
    detail: terms === undefined ? ports.purpose : `${terms} ${ports.purpose}`,
    answer: 'open',
  };
  const closed: Item = {
    label: '$(lock) Create Cluster with Closed Ports',
    description: `opens only SSH${isPublic(spec) ? ' to the Internet' : ''}`,
    detail: 'Run Open Router Ports when you want to use apps in a browser.',
    answer: 'closed',
  };
  return [open, ...withoutHttps, closed];
}
