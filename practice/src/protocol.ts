import * as v from 'valibot';

/**
 * What the extension and the practice cloud say to each other: the replies under `/practice/*` and the file that says where the
 * process listens. The extension imports nothing else from here.
 */

const whole = v.pipe(v.number(), v.integer());
const positive = v.pipe(whole, v.minValue(1));
const bytes = v.pipe(whole, v.minValue(0));
/** Ten years either way. */
const MAX_SECONDS = 315_360_000;
/** A clock that runs half as fast, or half as fast again. */
const MAX_PPM = 500_000;
const between = (limit: number) => v.pipe(whole, v.minValue(-limit), v.maxValue(limit));

/** `forMs` is simulated time; without it the fault lasts until it is removed. */
const lasting = { forMs: v.optional(positive) };
/** Which calls of the API: `path` is the beginning of the path, `times` the number of calls. What is left out matches everything. */
const calls = { method: v.optional(v.string()), path: v.optional(v.string()), times: v.optional(positive), ...lasting };
const ofDroplet = { dropletId: whole, ...lasting };

/** A simulated failure, as `POST /practice/faults` takes it. */
export const FaultSchema = v.variant('kind', [
  /** The API answers with an error and does nothing. */
  v.strictObject({
    kind: v.literal('api-refuses'),
    status: v.optional(v.pipe(whole, v.minValue(400), v.maxValue(599)), 500),
    message: v.optional(v.string(), 'Unexpected server-side error.'),
    ...calls,
  }),
  /** The API answers late, by `ms` of simulated time. */
  v.strictObject({ kind: v.literal('api-delays'), ms: positive, ...calls }),
  /** The connection breaks before the call takes effect. */
  v.strictObject({ kind: v.literal('api-breaks'), ...calls }),
  /** The call takes effect, then the connection breaks. */
  v.strictObject({ kind: v.literal('api-loses-reply'), ...calls }),
  /** The call takes effect, and the answer is wrong: droplets missing in lists, droplets `active` that are not, invalid JSON. */
  v.strictObject({
    kind: v.literal('api-lies'),
    lie: v.picklist(['forgets-droplets', 'says-active', 'garbles']),
    ...calls,
  }),
  /** The node has power and answers nothing. */
  v.strictObject({ kind: v.literal('node-hangs'), ...ofDroplet }),
  /** The node loses power as in a crash of its hypervisor. When the fault ends, it boots. */
  v.strictObject({ kind: v.literal('node-loses-power'), ...ofDroplet }),
  /** Writes fail with ENOSPC. */
  v.strictObject({ kind: v.literal('disk-fills'), ...ofDroplet }),
  /** The clock is wrong by `seconds` at once, and by `ppm` millionths of the time that passes from then on. */
  v.pipe(
    v.strictObject({
      kind: v.literal('clock-drifts'),
      seconds: v.optional(between(MAX_SECONDS), 0),
      ppm: v.optional(between(MAX_PPM)),
      ...ofDroplet,
    }),
    v.forward(
      v.partialCheck(
        [['seconds'], ['ppm']],
        ({ seconds, ppm = 0 }) => seconds !== 0 || ppm !== 0,
        'neither seconds nor ppm',
      ),
      ['seconds'],
    ),
  ),
  /** SSH connections are refused. */
  v.strictObject({ kind: v.literal('ssh-refuses'), ...ofDroplet }),
  /** SSH connections go silent after that many bytes to the client. */
  v.strictObject({ kind: v.literal('ssh-hangs'), afterBytes: v.optional(bytes, 0), ...ofDroplet }),
  /** SSH connections are reset after that many bytes to the client. */
  v.strictObject({ kind: v.literal('ssh-breaks'), afterBytes: bytes, ...ofDroplet }),
  /** The node has new host keys. When the fault ends, it has its old ones again. */
  v.strictObject({ kind: v.literal('ssh-changes-host-key'), ...ofDroplet }),
  /** Nodes of different groups can't reach each other; droplets in no group reach all. */
  v.strictObject({
    kind: v.literal('network-split'),
    groups: v.pipe(v.array(v.pipe(v.array(whole), v.minLength(1), v.readonly())), v.minLength(2), v.readonly()),
    ...lasting,
  }),
  /** The registry, or without `registry` each one, does not have the image; without a tag it has none of that name. */
  v.strictObject({
    kind: v.literal('image-missing'),
    image: v.string(),
    registry: v.optional(v.picklist(['docker.io', 'quay.io'])),
    ...lasting,
  }),
  /** The file at that address has another checksum than the published one. */
  v.strictObject({ kind: v.literal('download-changes'), url: v.string(), ...lasting }),
  /** Docker Hub refuses pulls with status 429. */
  v.strictObject({ kind: v.literal('pull-limit'), ...lasting }),
  /** deis-builder ends soon after each start. */
  v.strictObject({ kind: v.literal('builder-fails'), ...lasting }),
  /** The unit ends a second after each start, on every node. */
  v.strictObject({
    kind: v.literal('unit-fails'),
    unit: v.pipe(v.string(), v.regex(/^[\w:.@-]+\.service$/, 'not the name of a service, such as deis-logger.service')),
    ...lasting,
  }),
]);

export type Fault = Readonly<v.InferOutput<typeof FaultSchema>>;
export type FaultOf<K extends Fault['kind']> = Extract<Fault, { readonly kind: K }>;
export type ApiMatch = Pick<FaultOf<'api-breaks'>, 'method' | 'path' | 'times'>;
export type ApiLie = FaultOf<'api-lies'>['lie'];
/** A fault of something that the nodes need from the Internet. */
export type OutsideFault = FaultOf<
  'image-missing' | 'download-changes' | 'pull-limit' | 'builder-fails' | 'unit-fails'
>;
export type RegistryName = NonNullable<FaultOf<'image-missing'>['registry']>;

const ActiveFaultSchema = v.object({
  id: v.string(),
  fault: FaultSchema,
  /** How many calls it is still for; absent: all. */
  left: v.optional(v.number()),
  /** When it began, in milliseconds since the epoch of simulated time. */
  since: v.optional(v.number()),
  /** When it ends by itself, in milliseconds since the epoch of simulated time. */
  endsAt: v.optional(v.number()),
});
export type ActiveFault = Readonly<v.InferOutput<typeof ActiveFaultSchema>>;

/** `POST /practice/faults` */
export const FaultReply = v.object({ fault: ActiveFaultSchema });
/** `GET /practice/faults` */
export const FaultsReply = v.object({ faults: v.array(ActiveFaultSchema) });

export const SPEED_LIMITS = { min: 0.1, max: 10_000 } as const;
export const SPEED_RULE = `The speed must be a number from ${SPEED_LIMITS.min} to ${SPEED_LIMITS.max}, or "max".`;
/** How many times faster than real time the simulation runs. */
export const SpeedSchema = v.union([
  v.literal('max'),
  v.pipe(v.number(), v.minValue(SPEED_LIMITS.min), v.maxValue(SPEED_LIMITS.max)),
]);
/** `PUT /practice/speed` */
export const SpeedRequest = v.strictObject({ speed: SpeedSchema });

const time = {
  /** `--speed` allows less than `SpeedSchema`. */
  speed: v.union([v.literal('max'), v.pipe(v.number(), v.gtValue(0))]),
  /** Simulated time, in milliseconds since the epoch. */
  now: v.number(),
};
/** A window asks for the time here several times a second. While it is late, the simulation slows down. */
export const BEAT_PATH = '/practice/beat';
/** The reply to a beat and to `PUT /practice/speed`, and a line of `GET /practice/attach`: one at each change and one each second. */
export const TimeReply = v.object(time);
export type PracticeTime = Readonly<v.InferOutput<typeof TimeReply>>;

/** `GET /practice/info`, as far as the extension reads it. */
export const InfoReply = v.object({
  ...time,
  /** The origin of the discovery service. */
  discovery: v.string(),
  /** Something that the user should know, such as a state that could not be read. */
  notice: v.optional(v.string()),
});
export type PracticeInfo = Readonly<v.InferOutput<typeof InfoReply>>;

/** `GET /practice/nodes`, as far as the extension reads it. `ports` maps a public port to the one on this computer. */
export const NodesReply = v.object({
  nodes: v.array(
    v.object({
      publicAddress: v.nullish(v.string()),
      ports: v.record(v.string(), v.pipe(whole, v.minValue(1), v.maxValue(65_535))),
    }),
  ),
});
export type PracticeNode = Readonly<v.InferOutput<typeof NodesReply>['nodes'][number]>;

/** The body of an answer with status 400 or above, as far as the extension reads it. */
export const ErrorReply = v.object({ message: v.string() });
export type PracticeError = Readonly<v.InferOutput<typeof ErrorReply>>;

/** The file in the state folder that says where the running process listens. */
export const PROCESS_FILE = 'process.json';
/** Its contents. The extension sends its token to `api`, so this must be an origin on this computer. */
export const ProcessSchema = v.object({
  pid: positive,
  api: v.pipe(v.string(), v.regex(/^http:\/\/127\.0\.0\.1:\d{1,5}$/)),
  /** The file that the process runs. Older practice clouds don't tell it. */
  main: v.optional(v.string()),
});
export type ProcessFacts = Readonly<v.InferOutput<typeof ProcessSchema>>;
