const DATA_NAME = /DATABASE|POSTGRES|MYSQL|MONGO|REDIS|^PG[A-Z]+$|(?:^|_)DB(?:_|$)|^ConnectionStrings_/i;
const DATA_VALUE = /^(?:jdbc:|postgres|mysql|mariadb|mongodb|rediss?:|libsql:|sqlserver:)|\b(?:dbname|database)=/i;

/** Those of `names` with which an app reaches its data. Without them it would leave that behind, and the old value can't be read back. */
export const findDataValues = (values: Readonly<Record<string, string>>, names: readonly string[]): string[] =>
  names.filter((name) => DATA_NAME.test(name) || DATA_VALUE.test(values[name] ?? ''));
