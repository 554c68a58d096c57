import type * as vscode from 'vscode';
import type { Fault, OutsideFault, RegistryName } from '../../../practice/src/protocol';
import type { InstalledParts } from '../../core/ports/admin';
import { choose } from '../dialogs';

/** Questions and texts for failures of registries, downloads and units. */

export const isOutsideFault = (kind: Fault['kind']): kind is OutsideFault['kind'] =>
  Object.hasOwn(OUTSIDE_EXPLANATIONS, kind);

export const OUTSIDE_EXPLANATIONS: Readonly<Record<OutsideFault['kind'], string>> = {
  'image-missing':
    "Nodes can't pull the image. When you create a cluster, the extension uses another registry if that has the image.",
  'download-changes': 'Nodes reject the file because its checksum is wrong, so the setup of new nodes fails.',
  'pull-limit':
    'Docker Hub rejects pulls: the free limit is 100 pulls per address in 6 hours. Images that are already on a node still work.',
  'builder-fails':
    'deis-builder exits after each start, so git push does not work. Apps can still be deployed from Docker images.',
  'unit-fails': 'The unit exits one second after each start, and systemd restarts it after five seconds.',
};

export function labelOf(fault: OutsideFault): string {
  switch (fault.kind) {
    case 'image-missing':
      return `${fault.image} is missing`;
    case 'download-changes':
      return `${fileName(fault.url)} has a wrong checksum`;
    case 'pull-limit':
      return 'Docker Hub pull limit reached';
    case 'builder-fails':
      return "deis-builder can't start";
    case 'unit-fails':
      return `${fault.unit} crashes repeatedly`;
  }
}

export function detailOf(fault: OutsideFault): string | undefined {
  if (fault.kind !== 'image-missing') return undefined;
  return fault.registry === undefined ? 'on all registries' : `on ${REGISTRIES[fault.registry]}`;
}

const REGISTRIES: Readonly<Record<RegistryName, string>> = { 'docker.io': 'Docker Hub', 'quay.io': 'quay.io' };

/** Asks for the parameters of the fault. Undefined: the user cancelled. */
export async function askForOutsideFault(
  kind: OutsideFault['kind'],
  parts: InstalledParts,
): Promise<OutsideFault | undefined> {
  if (kind === 'image-missing') return await askForImage(parts);
  if (kind === 'download-changes') return await askForFile(parts);
  if (kind === 'unit-fails') return await askForUnit(parts);
  return { kind };
}

const REGISTRY_ITEMS: readonly (vscode.QuickPickItem & { readonly registry: RegistryName | undefined })[] = [
  { label: 'Docker Hub only', description: 'quay.io still has the images of Deis', registry: 'docker.io' },
  { label: 'All registries', registry: undefined },
];

async function askForImage({ images }: InstalledParts): Promise<OutsideFault | undefined> {
  const image = await choose(images, { title: 'Which image is missing?' });
  if (image === undefined) return undefined;
  const choice = await choose(REGISTRY_ITEMS, {
    title: 'Which registry does not have it?',
  });
  return (
    choice && { kind: 'image-missing', image, ...(choice.registry !== undefined && { registry: choice.registry }) }
  );
}

async function askForFile({ urls }: InstalledParts): Promise<OutsideFault | undefined> {
  const files = urls.map((url) => ({ label: fileName(url), description: new URL(url).host, url }));
  const title = 'Which file has a wrong checksum?';
  const file = await choose(files, { title });
  return file && { kind: 'download-changes', url: file.url };
}

async function askForUnit({ units }: InstalledParts): Promise<OutsideFault | undefined> {
  const unit = await choose(units, { title: 'Which unit crashes?' });
  return unit === undefined ? undefined : { kind: 'unit-fails', unit };
}

const fileName = (url: string): string => url.replace(/^.*\//, '');
