import { ensureQuorum } from '../../../core/provision/explain';
import type { Units } from '../../../core/ports/admin';
import { getUnit } from '../clients/anyNode';
import { onHealthyMember } from '../clients/etcdMembers';
import type { UnitOption } from '../model/units';
import { readLoadedFile } from './nodeCopies';
import { unitPlan, unknownUnit } from './unitSteps';

export const fleetUnits: Units = {
  // A unit that restarts reads its settings from etcd: without quorum, one that still serves would be lost.
  async check(run) {
    // One healthy member is enough, and asking all of them takes ten seconds while a node is off.
    await onHealthyMember(run, () => Promise.resolve()).catch(() => ensureQuorum(run));
  },
  steps: unitPlan,
  async readFile(run, name) {
    try {
      const unit = await getUnit(run, name);
      if (unit !== undefined) return renderUnitFile(unit.options);
    } catch (error) {
      run.signal.throwIfAborted();
      const loaded = await readLoadedFile(run, name);
      if (loaded === undefined) throw error;
      return loaded;
    }
    throw unknownUnit(name);
  },
};

/** Writes the options in fleet's order. A section that appears again gets a new heading. */
function renderUnitFile(options: readonly UnitOption[]): string {
  const lines: string[] = [];
  let section: string | undefined;
  for (const option of options) {
    if (option.section !== section) {
      lines.push(...(section === undefined ? [] : ['']), `[${option.section}]`);
      section = option.section;
    }
    lines.push(`${option.name}=${option.value}`);
  }
  return `${lines.join('\n')}\n`;
}
