/** A terminal command asks for no confirmation. So a change that would lose data is refused, unless it has --force. */
import type { DiskLoss } from '../../core/model/cluster/diskLoss';
import { joinNames } from '../../core/model/format';
import { leadsToData } from '../../core/model/data/dataValues';
import { findDiskLoss } from '../checks/diskLoss';
import { AgentError } from '../errors';
import type { Operation } from './operation';

type Config = Readonly<Record<string, string>>;

function describeLostDatabases(app: string, now: Config, next: Config): string[] {
  const names = Object.entries(now).flatMap(([name, value]) =>
    next[name] !== value && leadsToData(name, value) ? name : [],
  );
  return names.length === 0
    ? []
    : [`This change replaces or removes ${joinNames(names)}, with which ${app} reaches its data.`];
}

interface Guarded {
  readonly change: DiskLoss['change'];
  readonly force: boolean;
  /** The values with which the app runs before and after the change. */
  readonly values?: { readonly now: Config; readonly next: Config };
}

/** For a change that stops or replaces processes. One refusal names all that --force would allow. @throws AgentError invalidInput */
export async function guardData(operation: Operation, { change, force, values }: Guarded): Promise<void> {
  const { agent, app, stream } = operation;
  const loss = await findDiskLoss(agent, app, change);
  const databases = values === undefined ? [] : describeLostDatabases(app.name, values.now, values.next);
  const harms = [...databases, ...(loss?.hasData === true ? [loss.text] : [])];
  if (harms.length > 0 && !force)
    throw new AgentError(
      'invalidInput',
      `${harms.join(' ')} Nothing was changed. If that is intended, repeat the command with --force.`,
    );
  for (const text of [...databases, ...(loss === undefined ? [] : [loss.text])])
    stream.send({ event: 'warning', text });
}
