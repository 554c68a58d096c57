import type { AppDetails } from '../../../core/model/apps';
import type { Controller } from '../clients/controllerApi';

export async function readReleases(
  controller: Controller,
  app: string,
): Promise<Pick<AppDetails, 'releases' | 'withImage'>> {
  const [releases, images] = await Promise.all([controller.listReleases(app), controller.listBuilds(app)]);
  return { releases, withImage: images.flatMap((image) => image.releases) };
}

/** Leaves out the values of the configuration, which may be secrets. */
export async function readDetails(controller: Controller, app: string): Promise<AppDetails> {
  const [processes, releases, domains, config] = await Promise.all([
    controller.listProcesses(app),
    readReleases(controller, app),
    controller.listDomains(app),
    controller.getConfig(app),
  ]);
  return {
    processes: [...processes].sort((a, b) => compare(a.type, b.type) || a.number - b.number),
    ...releases,
    domains: [...domains].sort(compare),
    configNames: Object.keys(config).sort(compare),
  };
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
