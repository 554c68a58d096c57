import * as v from 'valibot';

/** The resources of one node that are in use. */
export interface NodeSample {
  readonly memoryUsedMb: number;
  readonly memoryTotalMb: number;
  readonly swapUsedMb: number;
  readonly swapTotalMb: number;
  readonly diskUsedMb: number;
  readonly diskTotalMb: number;
  /** The load average of the last minute. Absent if it could not be read. */
  readonly load?: number;
}

/**
 * What was measured at one time. Routers and apps are named `router/deis-1` and `app/shop`. Up to version 0.9.0, a router of Deis V1 was
 * stored by its number, as in `router/1`, which does not tell its node.
 */
export interface Sample {
  /** Milliseconds since the epoch, in whole seconds. */
  readonly at: number;
  /** The time before `at` for which `up` and `down` count. 0 after a time without measurements. */
  readonly coversMs: number;
  /** By name; nodes that did not answer are absent. */
  readonly nodes: Readonly<Record<string, NodeSample>>;
  readonly up: readonly string[];
  readonly down: readonly string[];
  /** The apps that were not measured, because a router has answered in their place. Absent: none. */
  readonly gated?: readonly string[];
}

const amount = v.pipe(v.number(), v.minValue(0));
const names = v.array(v.pipe(v.string(), v.maxLength(200)));
const node = v.tuple([amount, amount, amount, amount, amount, amount, v.nullable(amount)]);
const line = v.tuple([amount, amount, v.record(v.string(), node), names, names, v.optional(names)]);

/** One line of the history file, without its end. */
export function toLine({ at, coversMs, nodes, up, down, gated }: Sample): string {
  const values = Object.entries(nodes).map(([name, { load, ...mb }]): [string, v.InferOutput<typeof node>] => [
    name,
    [
      mb.memoryUsedMb,
      mb.memoryTotalMb,
      mb.swapUsedMb,
      mb.swapTotalMb,
      mb.diskUsedMb,
      mb.diskTotalMb,
      load === undefined ? null : Math.round(load * 100) / 100,
    ],
  ]);
  const fields: v.InferOutput<typeof line> = [
    Math.round(at / 1000),
    Math.round(coversMs / 1000),
    Object.fromEntries(values),
    [...up],
    [...down],
    gated && [...gated],
  ];
  return JSON.stringify(gated === undefined ? fields.slice(0, -1) : fields);
}

/** Undefined for a line that is incomplete or damaged. */
export function parseLine(text: string): Sample | undefined {
  const result = v.safeParse(v.pipe(v.string(), v.parseJson(), line), text);
  if (!result.success) return undefined;
  const [at, covers, nodes, up, down, gated] = result.output;
  return { at: at * 1000, coversMs: covers * 1000, nodes: mapValues(nodes, toNode), up, down, ...(gated && { gated }) };
}

function toNode([memoryUsedMb, memoryTotalMb, swapUsedMb, swapTotalMb, diskUsedMb, diskTotalMb, load]: v.InferOutput<
  typeof node
>): NodeSample {
  return {
    memoryUsedMb,
    memoryTotalMb,
    swapUsedMb,
    swapTotalMb,
    diskUsedMb,
    diskTotalMb,
    ...(load === null ? {} : { load }),
  };
}

export const mapValues = <A, B>(
  record: Readonly<Record<string, A>>,
  change: (value: A, key: string) => B,
): Record<string, B> => Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value, key)]));
