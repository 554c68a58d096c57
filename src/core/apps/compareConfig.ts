/** What new values would do to an app's configuration. Names only: the values may be secrets. */
export interface ConfigComparison {
  readonly added: readonly string[];
  readonly changed: readonly string[];
  /** They have the same value already, or get no new one. */
  readonly kept: readonly string[];
}

type Config = Readonly<Record<string, string>>;

export function compareConfig(config: Config, values: Config): ConfigComparison {
  const names = Object.keys(values).sort();
  const added = names.filter((name) => !Object.hasOwn(config, name));
  const changed = names.filter((name) => Object.hasOwn(config, name) && config[name] !== values[name]);
  const kept = Object.keys(config).filter((name) => !changed.includes(name));
  return { added, changed, kept: kept.sort() };
}
