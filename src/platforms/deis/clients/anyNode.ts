import { onAnyNode } from '../../../core/ssh/nodes';
import type { Run } from '../../../core/ports/step';
import type { FleetMachine, Unit } from '../model/units';
import { clientsOf } from './clients';
import type { FleetApi } from './fleetApi';

// Single calls to etcd and fleet, through any node that answers.

export const getKey = (run: Run, key: string): Promise<string | undefined> =>
  onAnyNode(run, (node) => clientsOf(run).etcd.getKey(node, key, run.signal));

export const setKey = (run: Run, key: string, value: string): Promise<void> =>
  onAnyNode(run, (node) => clientsOf(run).etcd.setKey(node, key, value, run.signal));

export const deleteKey = (run: Run, key: string): Promise<void> =>
  onAnyNode(run, (node) => clientsOf(run).etcd.deleteKey(node, key, run.signal));

export const getUnit = (run: Run, name: string): Promise<Unit | undefined> =>
  onAnyNode(run, (node) => clientsOf(run).fleet.getUnit(node, name, run.signal));

export const putUnit = (run: Run, unit: Parameters<FleetApi['putUnit']>[1]): Promise<void> =>
  onAnyNode(run, (node) => clientsOf(run).fleet.putUnit(node, unit, run.signal));

export const listMachines = (run: Run): Promise<FleetMachine[]> =>
  onAnyNode(run, (node) => clientsOf(run).fleet.listMachines(node, run.signal));
