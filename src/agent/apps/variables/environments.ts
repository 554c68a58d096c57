import * as v from 'valibot';
import type { Result } from '../../../protocol';
import { urlsOf } from '../../cluster/databaseLinks';
import { readApp } from '../../cluster/appRecord';
import { readRelease } from '../../cluster/releaseRecord';
import { readState } from '../../cluster/state';
import { Labels, readDocker } from '../../docker/api';
import { LABEL } from '../../docker/containers';
import { withDatabase } from './databaseVariables';
import { hidingOf } from './readableValues';
import { sparePasswordOf } from './spareLogin';

const Task = v.object({
  Spec: v.object({ ContainerSpec: v.object({ Labels, Env: v.optional(v.array(v.string()), []) }) }),
});

/** A stopped process keeps its log for as long as Swarm lists its task, even if its release has failed or is no longer stored. */
export async function readEnvironments(name: string): Promise<Result<'environments'>> {
  const [app, { cluster }] = await Promise.all([readApp(name), readState()]);
  const stored = app.releases.filter(({ tag }, index) => index === 0 || tag !== undefined);
  const contents = await Promise.all(
    (stored.length === 0 ? [undefined] : stored).map((release) => readRelease(release)),
  );
  const releases = contents.map((data, index) => ({
    version: stored[index]?.version ?? 0,
    values: withDatabase(app, data).config,
  }));
  // Add Database and Add Redis may have replaced variables with which a release has run.
  const replaced = contents.flatMap(({ config, templates }, index) =>
    Object.entries(config).filter(
      ([key, value]) => templates?.includes(key) !== true && releases[index]?.values[key] !== value,
    ),
  );
  const tasks = await readDocker(v.array(Task), '/tasks', { filters: { label: [`${LABEL.app}=${name}`] } });
  const containers = tasks.map(({ Spec }) => Spec.ContainerSpec);
  const ofTasks = [...new Set(containers.flatMap(({ Env }) => Env))].map((entry): [string, string] => {
    const at = entry.indexOf('=');
    // A service's values are Go templates.
    return [entry.slice(0, at), entry.slice(at + 1).replaceAll('{{"{{"}}', '{{')];
  });
  const spares = [...urlsOf(app).values()].map((url): [string, string] => [
    'PGPASSWORD',
    sparePasswordOf(cluster?.secret ?? '', new URL(url).username),
  ]);
  const versions = [
    ...releases.map(({ version }) => version),
    ...containers.map((each) => Number(each.Labels[LABEL.version] ?? 0)),
  ];
  // Every process gets these, which are variables of the app only if a release sets them.
  const own = ofTasks.filter(([key]) => key !== 'PORT' && key !== 'PYTHONUNBUFFERED');
  const others = [...replaced, ...own, ...spares];
  const all = [...releases.flatMap(({ values }) => Object.entries(values)), ...others];
  return {
    releases,
    others,
    hiding: hidingOf(app, contents[0] ?? { config: {} }, all),
    versions: [...new Set(versions)],
  };
}
