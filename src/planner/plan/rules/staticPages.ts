import type { Needs } from './needs';

export const isStatic = ({ needs }: { readonly needs: Needs }): boolean => needs.image.isStatic;
