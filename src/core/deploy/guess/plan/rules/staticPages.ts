import type { Needs } from './needs';

/** The image only serves files, so none of the project's code runs in its processes. */
export function isStatic({ needs: { image } }: { readonly needs: Needs }): boolean {
  return (
    /(?:^|\/)(?:nginx(?:-unprivileged)?|caddy|httpd)(?:[:@]|$)/.test(image.base) ||
    /^(?:npx )?(?:serve (?:-s|dist|build)|http-server|vite preview)\b/.test(image.command)
  );
}
