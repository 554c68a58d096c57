import type { CloudApi } from '../../core/ports/cloud';
import { callUnlessMissing, type Access, type CallSpec } from './call';
import { checkId, segment } from './identifiers';
import { callAllPages } from './pages';
import { ImageReply, RegionsReply, SizesReply } from './replies';

export function catalogue(access: Access): Pick<CloudApi, 'listRegions' | 'listSizes' | 'getImage'> {
  return {
    async listRegions(signal) {
      const spec: CallSpec = {
        what: 'listing the regions',
        request: (library) => library.regions.getAllRegions(),
        signal,
      };
      return (await callAllPages(access, spec, RegionsReply)).flatMap((page) => page.regions);
    },
    async listSizes(signal) {
      const spec: CallSpec = { what: 'listing the sizes', request: (library) => library.sizes.getAllSizes(), signal };
      return (await callAllPages(access, spec, SizesReply)).flatMap((page) => page.sizes);
    },
    async getImage(ref, signal) {
      const path = typeof ref === 'number' ? String(checkId(ref)) : segment(ref);
      const reply = await callUnlessMissing(access, {
        what: `reading the image ${ref}`,
        // The path is the same for a slug and for an id.
        request: (library) => library.images.getExistingImageBySlug(path),
        signal,
      });
      return reply?.parse(ImageReply).image;
    },
  };
}
