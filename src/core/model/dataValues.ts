const DATA_NAME = /DATABASE|POSTGRES|MYSQL|MONGO|REDIS|^PG[A-Z]+$|(?:^|_)DB(?:_|$)|^ConnectionStrings_/i;
const DATA_VALUE = /^(?:jdbc:|postgres|mysql|mariadb|mongodb|rediss?:|libsql:|sqlserver:)|\b(?:dbname|database)=/i;

/** Whether its name or its form shows that an app reaches a database or a Redis with this value. */
export const leadsToData = (name: string, value: string): boolean => DATA_NAME.test(name) || DATA_VALUE.test(value);

/** Those of `names` with which an app reaches its data. Without them it would leave that behind, and the old value can't be read back. */
export const findDataValues = (values: Readonly<Record<string, string>>, names: readonly string[]): string[] =>
  names.filter((name) => leadsToData(name, values[name] ?? ''));
