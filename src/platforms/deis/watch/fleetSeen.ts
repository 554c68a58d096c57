import * as v from 'valibot';

const number = v.number();
const text = v.string();
const list = <Item extends v.GenericSchema>(item: Item) => v.pipe(v.array(item), v.readonly());

const unit = v.object({
  name: text,
  desiredState: v.picklist(['inactive', 'loaded', 'launched']),
  isGlobal: v.boolean(),
  /** A global unit runs where each of these keys has one of the values. */
  requires: v.record(text, list(text)),
  /** Another unit may keep it off a machine, so a missing instance is no failure. */
  hasConflicts: v.boolean(),
});
export type UnitSeen = v.InferOutput<typeof unit>;

/** A unit that has crashed, or may have crashed. */
const crash = v.object({
  /** This computer's time, for display. */
  sinceAt: number,
  /** The provider's time, as for the restarts. */
  firstOn: number,
  lastOn: number,
  /** How long it must run before it counts as running again. Absent: it has. */
  trialMs: v.exactOptional(number),
});
export type CrashSeen = v.InferOutput<typeof crash>;

export const fleetSeen = v.object({
  machines: list(v.object({ id: text, primaryIp: text, metadata: v.record(text, text) })),
  units: list(unit),
  instances: list(v.object({ name: text, machineId: text, load: text, active: text, sub: text, hash: text })),
  crashes: v.exactOptional(v.record(text, crash)),
  /** The wanted number of routers, from etcd. Only read while there are fewer routers than nodes. */
  routerCount: v.exactOptional(number),
  /** Whether etcd has the platform's domain. Only read during a step-by-step setup. */
  hasDomain: v.exactOptional(v.boolean()),
});

export interface FleetSeen extends v.InferOutput<typeof fleetSeen> {
  /** Since when fleet is bringing a unit to a machine, in the provider's time, by unit and machine. Not cached. */
  readonly arrivals?: Readonly<Record<string, number>>;
  /** Since when a reachable node has been missing from `machines`, in the provider's time, by machine id. Not cached. */
  readonly absences?: Readonly<Record<string, { readonly since: number; readonly isLong: boolean }>>;
}
