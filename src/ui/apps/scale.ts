import * as v from 'valibot';
import { MAX_PROCESSES } from '../../core/defaults/apps';
import { processCountProblem } from '../../core/model/apps/appRules';
import { objectOf, type Arguments } from '../arguments';
import { appCommand } from '../calls/frames';
import { choose, showInputBox, tell } from '../dialogs';
import { withProgress } from '../progress';
import { appTarget, type Target } from '../target';
import { list } from '../words';
import { describeProcesses, describeStructure, offerDeploy, type FoundApp } from '../calls/findApp';
import { withConsent } from '../calls/consent';

/** Changes the number of processes of one type, or of several for an API caller. */
export const scaleApp = appCommand({ verb: 'scale', allow: ['processes'] }, async (found, call) => {
  const processes = call.by === 'apiCaller' ? readProcesses(call.args) : await askForProcesses(found, call.target);
  if (processes === undefined) return undefined;
  const erased = await withConsent(call, found, `Scaling ${found.app} on ${found.cluster.name}`, (context) =>
    found.core.apps.scale(found.cluster.id, found.app, processes, context),
  );
  const numbers = Object.entries(processes).map(([type, number]) => `${type}=${number}`);
  tell(call, `Scaled ${found.app} to ${list(numbers)}.`);
  return erased;
});

export function readProcesses(args: Arguments): Record<string, number> {
  const schema = v.message(objectOf(v.number()), 'an object with a number for each type, such as { "web": 2 }');
  return args.allow('cluster', 'app', 'processes').read('processes', schema);
}

async function askForProcesses(
  { core, cluster, app }: FoundApp,
  target: Target | undefined,
): Promise<Record<string, number> | undefined> {
  const { structure, types: known } = await withProgress(`Reading ${app}`, ({ signal }) =>
    core.apps.readScale(cluster.id, app, signal),
  );
  const types = known.toSorted();
  // A failed first deploy leaves types, but no structure.
  if (types.length === 0 || Object.keys(structure).length === 0) {
    void offerDeploy(`${app} has no processes to scale. Deploy it first.`, appTarget(cluster, { name: app }));
    return undefined;
  }
  const items = types.map((type) => ({
    label: type,
    description: describeStructure({ [type]: structure[type] ?? 0 }),
  }));
  const type =
    target?.app?.processType ??
    (types.length === 1
      ? types[0]
      : (await choose(items, { title: `Which processes of ${app} do you want to scale?` }))?.label);
  if (type === undefined) return undefined;
  const now = structure[type] ?? 0;
  const number = await showInputBox({
    title: `Scale ${app}`,
    prompt: `Number of ${type} processes, 0 to ${MAX_PROCESSES}. Now: ${describeProcesses(now, type)}.`,
    value: String(now),
    ignoreFocusOut: true,
    validateInput: processCountProblem,
  });
  return number === undefined ? undefined : { [type]: Number(number) };
}
