/** A terminal command asks for no confirmation. So a change that would lose data is refused, unless it has --force. */
import { unchecked } from '../../core/model/checks';
import { lossOf, type DiskLoss } from '../../core/model/diskLoss';
import { joinNames } from '../../core/model/format';
import { leadsToData } from '../../core/model/dataValues';
import { checkApp } from '../checks/checkApps';
import { warningsOf } from '../checks/warnings';
import { AgentError } from '../errors';
import { fallBackTo } from '../system/unexpected';
import type { Operation } from './operation';

type Config = Readonly<Record<string, string>>;

async function findDiskLoss({ agent, app }: Operation, change: DiskLoss['change']): Promise<DiskLoss | undefined> {
  if (Object.values(app.scale).every((count) => count === 0)) return undefined;
  const failed = [...warningsOf(app), unchecked('the cluster did not answer')];
  const found = await checkApp(agent, { app: app.name, moment: 'beforeDeploy' }).catch(fallBackTo(failed));
  return lossOf(app.name, change, found);
}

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
  const { app, stream } = operation;
  const loss = await findDiskLoss(operation, change);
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
