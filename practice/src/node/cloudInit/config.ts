import * as v from 'valibot';
import { parseDocument } from 'yaml';
import { SimulatedError } from '../../unexpected';

const text = v.optional(v.nullable(v.string()));
const flag = v.optional(v.nullable(v.boolean()));
const words = v.union([v.string(), v.array(v.string())]);

/** A list, or one text with commas. */
const names = v.pipe(
  words,
  v.transform((given) => (typeof given === 'string' ? given.split(/\s*,\s*/).filter((name) => name !== '') : given)),
);

const userSchema = v.object({
  name: v.string(),
  gecos: text,
  groups: v.optional(v.nullable(names)),
  homedir: text,
  no_create_home: flag,
  shell: text,
  ssh_authorized_keys: v.optional(v.nullable(v.array(v.string()))),
  sudo: v.optional(v.nullable(v.union([words, v.boolean()]))),
  system: flag,
});

const fileSchema = v.object({
  path: v.string(),
  append: flag,
  content: text,
  defer: flag,
  encoding: text,
  owner: text,
  // Without quotes YAML makes a number of it, an octal one.
  permissions: v.optional(v.nullable(v.union([v.string(), v.number()]))),
});

const configSchema = v.object({
  disable_root: flag,
  groups: v.optional(v.nullable(v.array(v.union([v.string(), v.record(v.string(), words)])))),
  hostname: text,
  manage_etc_hosts: v.optional(v.nullable(v.union([v.boolean(), v.string()]))),
  runcmd: v.optional(v.nullable(v.array(v.union([v.string(), v.array(v.union([v.string(), v.number()]))])))),
  ssh_authorized_keys: v.optional(v.nullable(v.array(v.string()))),
  ssh_keys: v.optional(v.nullable(v.record(v.string(), v.string()))),
  users: v.optional(v.nullable(v.array(v.union([v.string(), userSchema])))),
  write_files: v.optional(v.nullable(v.array(fileSchema))),
});

export type CloudInitConfig = v.InferOutput<typeof configSchema>;
export type CloudInitUser = v.InferOutput<typeof userSchema>;
export type CloudInitFile = v.InferOutput<typeof fileSchema>;

/**
 * A cloud-config as Debian's cloud-init reads it: YAML 1.1, with types, of which keys that nodes do not use are ignored.
 * @throws Error with one line for the log.
 */
export function parseConfig(source: string): CloudInitConfig {
  const document = parseDocument(source, { version: '1.1', uniqueKeys: false, prettyErrors: false });
  const [problem] = document.errors;
  if (problem !== undefined) {
    const line = source.slice(0, problem.pos[0]).split('\n').length;
    throw new SimulatedError(`Failed loading yaml blob. Invalid format at line ${line}: ${problem.message}`);
  }
  const value: unknown = document.toJS();
  const parsed = v.safeParse(configSchema, value ?? {});
  if (!parsed.success) {
    const [issue] = parsed.issues;
    throw new SimulatedError(`Invalid cloud-config: ${v.getDotPath(issue) ?? 'the top'}: ${issue.message}`);
  }
  return parsed.output;
}
