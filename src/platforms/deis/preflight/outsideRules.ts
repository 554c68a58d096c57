import type { ClusterSpec } from '../../../core/model/cluster/cluster';
import { joinNames } from '../../../core/model/format';
import { obstacle, warning, type Obstacle, type Verdict } from '../../../core/model/obstacles';
import type { Finding } from '../../../core/ports/provider';
import type { Downloads, Findings } from '../../../core/ports/platformTraits';
import { baseOf } from '../bases/base';
import { BUILDER_BASE_IMAGE, platformImages, type NeededImage } from '../model/platformImages';
import { DOCKER, ETCD, FLEET, UNIT_FILES, type SourceFile } from '../model/sources';
import { isBilled } from '../../../core/model/machines/providers';
import { isRelease } from './rules';

/** What the nodes download while a cluster is set up. */

export const neededImages = ({ installPlatform, release }: ClusterSpec): NeededImage[] =>
  installPlatform && isRelease(release) ? platformImages(release) : [];

/** CoreOS includes docker, etcd and fleet. */
export const neededArchives = ({ image }: ClusterSpec): readonly SourceFile[] =>
  baseOf(image).name === 'debian' ? [DOCKER, ETCD, FLEET] : [];

/** deisctl needs the unit files even when the platform is installed later. */
export const neededUnitFiles = (): readonly SourceFile[] => UNIT_FILES;

const NOT_CHECKED: Finding = { state: 'unknown', reason: 'not checked' };

export const downloads: Downloads = {
  images: neededImages,
  files: (spec) => [...neededArchives(spec), ...neededUnitFiles()],
  evaluate: (found, spec) => [...evaluateImages(found, spec), ...evaluateFiles(found, spec)],
  elsewhere: imagesElsewhere,
};

/** One verdict for each image of the platform. */
function evaluateImages({ images }: Findings, spec: ClusterSpec): Verdict[] {
  const wanted = neededImages(spec).map(({ name }) => ({ name, finding: images.get(name) ?? NOT_CHECKED }));
  const missing = wanted.filter(({ finding, name }) => finding.state === 'missing' && name !== BUILDER_BASE_IMAGE);
  const stop = obstacle(
    `Not found on Docker Hub or quay.io: ${joinNames(missing.map(({ name }) => name))}. The platform can't run without these images.${isBilled(spec) ? ' Docker Swarm needs none of them.' : ''}`,
    isBilled(spec) ? 'tryPractice' : undefined,
  );
  return wanted.map(({ name, finding }) => ({
    ...verdictOf({ subject: 'Container image', name }, finding, name === BUILDER_BASE_IMAGE ? BUILDER_WARNING : stop),
    ...(missing.some((image) => image.name === name) && { rulesOutPlatform: true }),
  }));
}

const BUILDER_WARNING = warning(
  `Not found on Docker Hub: ${BUILDER_BASE_IMAGE}. The builder can't run without it, so "git push" can't deploy apps. Deploy App still builds a folder with a Dockerfile.`,
);

/** One verdict for each archive that the nodes download, and one for all unit files. */
function evaluateFiles({ files }: Findings, spec: ClusterSpec): Verdict[] {
  const findingOf = ({ name }: { readonly name: string }): Finding => files.get(name) ?? NOT_CHECKED;
  const units = neededUnitFiles();
  const worst =
    units.map(findingOf).find(({ state }) => state === 'missing') ??
    units.map(findingOf).find(({ state }) => state === 'unknown');
  const missing = [...neededArchives(spec), ...units].filter((file) => findingOf(file).state === 'missing');
  const stop = obstacle(
    `Download not found: ${joinNames(missing.map(({ name }) => name))}. The nodes can't be set up without it. If you have a copy, put it on a web server and set deis.mirrorUrl.`,
    'openSettings',
  );
  return [
    ...neededArchives(spec).map((file) => verdictOf({ subject: 'Download', name: file.name }, findingOf(file), stop)),
    verdictOf({ subject: 'Download', name: `${units.length} unit files` }, worst ?? { state: 'available' }, stop),
  ];
}

function verdictOf(item: Pick<Verdict, 'subject' | 'name'>, finding: Finding, ifMissing: Obstacle): Verdict {
  switch (finding.state) {
    case 'available': {
      const detail = finding.where === undefined ? {} : { detail: `used from ${finding.where}` };
      return { ...item, state: 'available', ...detail, obstacles: [] };
    }
    case 'missing':
      return { ...item, state: 'missing', obstacles: [ifMissing] };
    case 'unknown':
      return { ...item, state: 'unknown', detail: finding.reason, obstacles: [] };
  }
}

/** For each component whose image is not on Docker Hub: the image at another registry. */
function imagesElsewhere({ images }: Findings, spec: ClusterSpec): Record<string, string> {
  const elsewhere = neededImages(spec).flatMap(({ name, component }) => {
    const finding = images.get(name);
    return component !== undefined && finding?.state === 'available' && finding.where !== undefined
      ? [[component, finding.where] as const]
      : [];
  });
  return Object.fromEntries(elsewhere);
}
