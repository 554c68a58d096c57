import { isForProduction, PRODUCTION_LINES, type ProductionLine } from '../../core/model/cluster/production';
import type { Arguments } from '../arguments';
import { clusterCommand } from '../calls/frames';
import type { Command } from '../calls/services';
import { withProgress } from '../progress';
import type { TargetOptions } from '../target';

const CLUSTERS: TargetOptions = { question: 'Which cluster do you mean?', cluster: isForProduction };

function readLine(args: Arguments): ProductionLine {
  args.string('line'); // It has no default.
  return args.oneOf('line', PRODUCTION_LINES, 'dns');
}

const changeLine = (verb: 'dismiss' | 'bringBack'): Command =>
  clusterCommand({ ...CLUSTERS, allow: ['line'] }, async ({ core: { production }, cluster: { id, name } }, call) => {
    const line = call.by === 'apiCaller' ? readLine(call.args) : call.target?.productionLine;
    if (line === undefined) return;
    await withProgress(`Updating the list of ${name}`, (context) => production.change(id, { [verb]: line }, context));
  });

export const productionCommands: Readonly<Record<string, Command>> = {
  'deis.production.dismiss': changeLine('dismiss'),
  'deis.production.bringBack': changeLine('bringBack'),
};
