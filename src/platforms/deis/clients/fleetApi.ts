import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { DesiredState, FleetMachine, Unit, UnitOption } from '../model/units';
import type { UnitInstance } from '../../../core/model/cluster/snapshot';

/** fleet's HTTP API through one node. Rejects with fleetUnavailable. */
export interface FleetApi {
  listMachines(node: NodeConnection, signal?: AbortSignal): Promise<FleetMachine[]>;
  listUnits(node: NodeConnection, signal?: AbortSignal): Promise<Unit[]>;
  listInstances(node: NodeConnection, signal?: AbortSignal): Promise<UnitInstance[]>;
  getUnit(node: NodeConnection, name: string, signal?: AbortSignal): Promise<Unit | undefined>;
  /** Pass `options` only for a new unit. Rejects names and states that fleet can't handle. */
  putUnit(
    node: NodeConnection,
    unit: { name: string; desiredState: DesiredState; options?: readonly UnitOption[] },
    signal?: AbortSignal,
  ): Promise<void>;
  deleteUnit(node: NodeConnection, name: string, signal?: AbortSignal): Promise<void>;
}
