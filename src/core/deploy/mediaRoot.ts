import path from 'node:path';

const MAX_STEPS = 5;

/**
 * Where Django's MEDIA_ROOT is, from the top of the folder or as an absolute path. It follows the usual ways to write it, such as
 * `BASE_DIR / "media"` with `BASE_DIR = Path(__file__).parent.parent`. `file` is the path of the settings.
 */
export function findMediaRoot(file: string, settings: string, name = 'MEDIA_ROOT', steps = 0): string | undefined {
  const expression = new RegExp(`^${name} ?= ?([^#\\n]{1,300})`, 'm').exec(settings)?.[1];
  if (expression === undefined || steps > MAX_STEPS) return undefined;
  // A name in capitals is that of an environment variable.
  const parts = [...expression.matchAll(/["']([\w./-]+)["']/g)]
    .map(([, part = '']) => part)
    .filter((part) => !/^[A-Z_]+$/.test(part));
  const code = expression.replaceAll(/["'][^"']*["']/g, '');
  const other = /\b[A-Z][A-Z_]+\b/.exec(code)?.[0];
  const base = code.includes('__file__')
    ? file
    : other === undefined
      ? ''
      : findMediaRoot(file, settings, other, steps + 1);
  if (base === undefined || (base === '' && parts.length === 0)) return undefined;
  const ups = (code.match(/\.parent\b|dirname\(/g)?.length ?? 0) + Number(/parents\[(\d)\]/.exec(code)?.[1] ?? -1) + 1;
  return path.posix.join(base, '../'.repeat(ups), ...parts);
}
