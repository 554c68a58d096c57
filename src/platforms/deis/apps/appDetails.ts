import { findEmptyNames, type AppDetails, type AppRelease } from '../../../core/model/cluster/apps';
import { SECOND } from '../../../core/model/measures';
import type { Clock } from '../../../core/ports/host';
import type { Controller } from '../clients/controllerApi';

export async function readReleases(
  controller: Controller,
  app: string,
): Promise<Pick<AppDetails, 'releases' | 'withImage'>> {
  const [releases, images] = await Promise.all([controller.listReleases(app), controller.listBuilds(app)]);
  return { releases, withImage: images.flatMap((image) => image.releases) };
}

/** Leaves out the values of the configuration, which may be secrets. */
export async function readDetails(controller: Controller, app: string, clock: Clock): Promise<AppDetails> {
  const [processes, { releases, withImage }, domains, config] = await Promise.all([
    controller.listProcesses(app),
    readReleases(controller, app),
    controller.listDomains(app),
    controller.getConfig(app),
  ]);
  return {
    processes: [...processes].sort((a, b) => compare(a.type, b.type) || a.number - b.number),
    releases: nameRollbacks(inThisComputersTime(releases, clock)),
    withImage,
    domains: [...domains].sort(compare),
    configNames: Object.keys(config).sort(compare),
    ...findEmptyNames(config),
  };
}

/** The practice cloud's clock runs ahead. Each release keeps the age that it has there. */
function inThisComputersTime(releases: readonly AppRelease[], clock: Clock): AppRelease[] {
  const lead = Math.round((clock.now() - Date.now()) / SECOND) * SECOND;
  return releases.map((one) => (one.createdAt === undefined ? one : { ...one, createdAt: one.createdAt - lead }));
}

/** A rollback ends with a second release, which sets its configuration again. The controller says that this "changed nothing". */
const nameRollbacks = (newestFirst: readonly AppRelease[]): AppRelease[] =>
  newestFirst.map((release, index) => {
    const summary = newestFirst[index + 1]?.summary ?? '';
    // eslint-disable-next-line local/no-reading-messages -- these are the controller's words, and it tells the fact in no other way
    const endsRollback = release.summary.endsWith(' changed nothing') && / rolled back to v\d+$/.test(summary);
    return endsRollback ? { ...release, summary } : release;
  });

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
