import * as v from 'valibot';
import { badReply, excerpt, parseReply } from '../../../core/parse/reply';

export interface CephOsd {
  readonly id: number;
  /** The last known address; undefined if the OSD has never started. */
  readonly address: string | undefined;
  readonly isUp: boolean;
  readonly isIn: boolean;
}

export interface CephMonitor {
  readonly name: string;
  readonly address: string;
  readonly isUp: boolean;
}

export interface CephHealth {
  readonly status: 'HEALTH_OK' | 'HEALTH_WARN' | 'HEALTH_ERR';
  /** Ceph's messages, such as "1/5 in osds are down". */
  readonly reasons: readonly string[];
  /** The part of the data that is fully replicated, 0 to 1. */
  readonly clean: number;
  readonly osds: number;
  readonly osdsUp: number;
  readonly monitors: number;
  readonly monitorsUp: number;
}

const flag = v.pipe(
  v.picklist([0, 1]),
  v.transform((bit) => bit === 1),
);

/** `10.132.0.4:6800/1` → the address; `:/0` is none. */
const host = v.pipe(
  v.string(),
  v.transform((text) => /^([\d.]+):\d+\/\d+$/.exec(text)?.[1]),
);

/** `ceph osd dump --format json` */
export function parseOsds(text: string): CephOsd[] {
  const osd = v.pipe(
    v.object({ osd: v.pipe(v.number(), v.integer(), v.minValue(0)), up: flag, in: flag, public_addr: host }),
    v.transform((o): CephOsd => ({ id: o.osd, address: o.public_addr, isUp: o.up, isIn: o.in })),
  );
  return parseReply(v.object({ osds: v.array(osd) }), text, "Ceph's list of OSDs").osds;
}

/** `ceph pg dump_stuck stale --format json`: placement groups without a reachable copy. The output is empty if there are none. */
export function parseStuckGroups(text: string): string[] {
  const group = v.object({ pgid: v.pipe(v.string(), v.regex(/^\d+\.[\da-f]+$/)) });
  return text.trim() === ''
    ? []
    : parseReply(v.array(group), text, "Ceph's list of stuck placement groups").map(({ pgid }) => pgid);
}

const quorum = v.array(v.number());
const monmap = v.object({ mons: v.array(v.object({ rank: v.number(), name: v.string(), addr: host })) });

/** `ceph quorum_status`, which is always JSON. */
export function parseMonitors(text: string): CephMonitor[] {
  const reply = parseReply(v.object({ quorum, monmap }), text, "Ceph's list of monitors");
  return reply.monmap.mons.flatMap(({ rank, name, addr }) =>
    addr === undefined ? [] : [{ name, address: addr, isUp: reply.quorum.includes(rank) }],
  );
}

/** `ceph status --format json` */
export function parseCephHealth(text: string): CephHealth {
  const schema = v.object({
    health: v.object({
      overall_status: v.picklist(['HEALTH_OK', 'HEALTH_WARN', 'HEALTH_ERR']),
      summary: v.array(v.object({ summary: v.string() })),
    }),
    quorum,
    monmap,
    osdmap: v.object({ osdmap: v.object({ num_osds: v.number(), num_up_osds: v.number() }) }),
    pgmap: v.object({ pgs_by_state: v.array(v.object({ state_name: v.string(), count: v.number() })) }),
  });
  const reply = parseReply(schema, text, "Ceph's status");
  const groups = reply.pgmap.pgs_by_state;
  const sum = (list: typeof groups): number => list.reduce((total, { count }) => total + count, 0);
  const total = sum(groups);
  return {
    status: reply.health.overall_status,
    reasons: reply.health.summary.map(({ summary }) => summary),
    // During a scrub the state is `active+clean+scrubbing`.
    clean: total === 0 ? 1 : sum(groups.filter(({ state_name: state }) => state.startsWith('active+clean'))) / total,
    osds: reply.osdmap.osdmap.num_osds,
    osdsUp: reply.osdmap.osdmap.num_up_osds,
    monitors: reply.monmap.mons.length,
    monitorsUp: reply.quorum.length,
  };
}

/** The list of monitors that each Ceph monitor stores on its disk. */
export interface Monmap {
  /** Increases with each change that the quorum has accepted. */
  readonly epoch: number;
  readonly monitors: readonly { readonly name: string; readonly address: string }[];
}

/** `monmaptool --print FILE`, which has no JSON: `0: 10.132.0.4:6789/0 mon.deis-1`. */
export function parseMonmap(text: string): Monmap {
  const epoch = /^epoch (\d+)$/m.exec(text)?.[1];
  const monitors = [...text.matchAll(/^\d+: ([\d.]+):\d+\/\d+ mon\.(\S+)$/gm)].map(([, address = '', name = '']) => ({
    name,
    address,
  }));
  if (epoch === undefined || monitors.length === 0) {
    throw badReply("Ceph's monmaptool", `it lists no monitors (${excerpt(text)})`);
  }
  return { epoch: Number(epoch), monitors };
}
