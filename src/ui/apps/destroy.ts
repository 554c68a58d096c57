import { appOfDatabase } from '../../core/model/databaseNames';
import { appCommand } from '../calls/frames';
import { confirmByTyping } from '../confirmLoss';
import { tell } from '../dialogs';
import { withProgress } from '../progress';
import { describeFilesOfApp } from '../folders/appFolder';

export const destroyApp = appCommand({ verb: 'destroy', confirms: 'Destroying an app' }, async (found, call) => {
  const { core, cluster, app } = found;
  const { length } = cluster.database?.databases.filter((each) => appOfDatabase(each.app) === app) ?? [];
  const subject = length === 1 ? 'database is' : `${length} databases are`;
  const files = call.by === 'user' ? await describeFilesOfApp(found) : '';
  const hasRedis = cluster.redis?.some((each) => each.app === app) === true;
  const kept =
    (length === 0 ? '' : ` Its ${subject} kept until you run Destroy Database.`) +
    (hasRedis ? ' Its Redis is kept until you run Destroy Redis.' : '') +
    files;
  const keys =
    kept === ''
      ? ''
      : ' If the app has encrypted that data, it needs its keys, such as APP_KEY. Unless a backup has the app, read them first with Run Command in App.';
  const prompt = `This stops ${app} on ${cluster.name} and permanently deletes its releases, configuration, domains and logs.${kept}${keys} Type ${app} to confirm.`;
  if (call.by === 'user' && !(await confirmByTyping(app, `Destroy App ${app}`, prompt))) return;
  await withProgress(`Destroying ${app} on ${cluster.name}`, (context) => core.apps.destroy(cluster.id, app, context));
  tell(call, `${app} is destroyed.${kept}`);
});
