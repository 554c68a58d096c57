/** fleet's data types, from its API v1 (`/machines`, `/units`, `/state`). */

export interface FleetMachine {
  /** 32 hex digits. */
  readonly id: string;
  readonly primaryIp: string;
  readonly metadata: Readonly<Record<string, string>>;
}

export type DesiredState = 'inactive' | 'loaded' | 'launched';

export interface UnitOption {
  readonly section: string;
  readonly name: string;
  readonly value: string;
}

export interface Unit {
  readonly name: string;
  readonly desiredState: DesiredState;
  /** Always `inactive` for a global unit: fleet does not record its state. */
  readonly currentState: DesiredState;
  /** Absent for global units and for units that are not scheduled. */
  readonly machineId?: string;
  readonly options: readonly UnitOption[];
}

/** The last `Global` option counts, as in fleet, which accepts `true`, `yes`, `1`, `on` and `t` in any case. */
export function isGlobal(unit: Pick<Unit, 'options'>): boolean {
  const value = unit.options.findLast((o) => o.section === 'X-Fleet' && o.name === 'Global')?.value;
  return value !== undefined && ['true', 'yes', '1', 'on', 't'].includes(value.toLowerCase());
}
