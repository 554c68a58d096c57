/** A deis.jsonc applies to every app that runs its folder, so one that is written from a copy would change production at its next push. */
import { APP_FILE } from '../../../model/apps/appFile';
import { refuse } from '../../../model/apps/appRules';
import type { ClusterSnapshot } from '../../../model/cluster/snapshot';
import { joinNames } from '../../../model/format';
import { findSitesOfFolder, namesakeOf, originalsOf } from '../file/sitesOfFolder';
import type { Flow } from '../shared/flow';

/**
 * The app to write the file from, when it is wanted for `asked`. `warning` is present if no user could be asked whether that is a copy
 * which the cluster has not recorded.
 * @throws ClusterError invalidInput
 */
export async function chooseAppOfFile(
  flow: Flow,
  cluster: ClusterSnapshot,
  asked: string,
  folder: string,
): Promise<{ app: string; warning?: string }> {
  const { staging } = flow.questions;
  const read = (app: string) =>
    flow.display.step(`Reading the plan of ${app}`, (context) => flow.plans.read(cluster.id, app, context));
  const site = (await read(asked)).plan?.app ?? asked;
  const { origin, plan } = await read(site);
  const sites = await findSitesOfFolder(flow, cluster, { folder, build: origin, hasFile: plan?.isFromFile === true });
  const [original = site] = originalsOf(sites, [site]);
  const apps = original === site ? originalsOf(sites, [site, ...sites.sure]) : [original];
  const others = apps.filter((app) => app !== site);
  const elsewhere = staging?.appElsewhere(cluster, folder, namesakeOf(flow, folder));
  if (others.length === 0 && elsewhere === undefined) return { app: asked };
  if (staging?.chooseAppOfFile !== undefined)
    return { app: await staging.chooseAppOfFile({ asked: site, apps, elsewhere }) };
  if (original !== site)
    refuse(
      `${asked} is a staging copy of ${original}, whose next deploy or push would apply the file too. Write ${APP_FILE} from ${original}.`,
    );
  return {
    app: asked,
    warning: `This folder also runs as ${joinNames(others)}, whose next deploy or push applies ${APP_FILE} too. If ${asked} is only a copy, delete the file, and write it from production.`,
  };
}
