import { baseOf } from '../bases/base';
import { DOCKER, ETCD, FLEET, UNIT_FILES, type SourceFile } from '../model/sources';
import type { ClusterSpec } from '../../../core/model/cluster';
import { platformImages, type NeededImage } from '../model/platformImages';
import { isRelease } from './rules';

/** What the nodes download while a cluster is set up. */

export const neededImages = ({ installPlatform, release }: ClusterSpec): NeededImage[] =>
  installPlatform && isRelease(release) ? platformImages(release) : [];

/** CoreOS includes docker, etcd and fleet. */
export const neededArchives = ({ image }: ClusterSpec): readonly SourceFile[] =>
  baseOf(image).name === 'debian' ? [DOCKER, ETCD, FLEET] : [];

/** deisctl needs the unit files even when the platform is installed later. */
export const neededUnitFiles = (): readonly SourceFile[] => UNIT_FILES;
