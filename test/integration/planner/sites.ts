/** The files of a front end and of its API. */
import type { Files } from './plans';

export const inside = (folder: string, files: Files): Files =>
  Object.fromEntries(Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]));

export const manifest = (scripts: Files, packages = '', more = {}): Files => ({
  'package.json': JSON.stringify({
    scripts,
    dependencies: Object.fromEntries(
      packages
        .split(' ')
        .filter(Boolean)
        .map((name) => [name, '1']),
    ),
    ...more,
  }),
});

export const vite = (code = "fetch('/api/notes')"): Files => ({
  ...manifest({ build: 'vite build' }, 'vite'),
  'index.html': '<script type="module" src="/src/components/Notes.js"></script>',
  'src/components/Notes.js': code,
});

export const express = (code = "app.use('/api/notes', notes)", packages = 'pg'): Files => ({
  ...manifest({ start: 'node index.js' }, `express ${packages}`),
  'index.js': `${code}\napp.listen(process.env.PORT || 4000)`,
});

export const site = (pages = vite(), api = express()): Files => ({
  ...inside('client', pages),
  ...inside('server', api),
});
