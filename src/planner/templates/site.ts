import type { Site } from '../../core/deploy/project/frameworks/outputs';
import type { SiteRecipe } from '../recipe/site';
import { routesNote, type Draft } from './draft';
import { cmd, expose, lines } from './text';

/** A missing script must get 404: during a deploy, the router then asks the other release. */
const SINGLE_PAGE = [
  '    location @missing {',
  '      # A name with an extension is a missing file, unless a browser asks for a page.',
  '      set $asked "$http_accept $uri";',
  '      if ($asked ~* "^(?!.*text/html).*[.][a-z][a-z0-9]*$") { return 404; }',
  '      try_files /200.html /__spa-fallback.html /index.csr.html /index.html =404;',
  '    }',
];

/** A step before the build, which `markHashed` needs. */
export const LIST_SENT = 'RUN find /app ! -type d > /tmp/sent';

/**
 * A long lifetime can't be taken back, and a bundler also copies files into its folder. So no file counts whose name the project has too,
 * with any extension. A script of the build may have added some to `public` or `static`. Eight small letters are a word, and no hash.
 */
export const markHashed = (pattern: string): string => lines`
  # Browsers may keep the files that the bundler has hashed, but none that it has only copied.
  RUN find public static >> /tmp/sent 2> /dev/null; mkdir /hashed && cd /site && find . -type f \
    | grep -E '^[.]/${pattern}' | grep -Ev '[.]html$|[/.-][a-z-]{8}[.][^.]+$' \
    | awk '{ n = $0; sub(".*/", "", n); sub("[.][^.]*$", "", n) } NR == FNR { sent[n] = 1; next } !(n in sent)' /tmp/sent - \
    | while read -r file; do install -D /dev/null "/hashed/$file"; done
`;

/** It lists the types that nginx does not know. Browsers refuse a module or subtitles with another type. */
const configuration = ({ isSinglePage, base, hashed }: Site): string => lines`
  daemon off; user nginx; error_log stderr; events { worker_connections 2048; }
  http {
    include /etc/nginx/mime.types; default_type application/octet-stream;
    types {
      text/javascript mjs cjs; application/json map; application/manifest+json webmanifest;
      font/ttf ttf; font/otf otf; text/vtt vtt; text/csv csv; text/markdown md; text/calendar ics;
      audio/wav wav; audio/flac flac; audio/aac aac; audio/ogg opus oga;
      model/gltf-binary glb; model/gltf+json gltf; image/apng apng;
    }
    access_log /dev/stdout; sendfile on; absolute_redirect off; large_client_header_buffers 4 64k;
    gzip on; gzip_vary on; gzip_proxied any; gzip_comp_level 5; gzip_min_length 256;
    gzip_types text/plain text/css text/javascript text/xml text/csv text/markdown text/vtt text/calendar
      application/javascript application/json application/manifest+json application/wasm
      application/rss+xml application/atom+xml application/xhtml+xml model/gltf+json
      image/svg+xml image/x-icon font/ttf font/otf application/vnd.ms-fontobject;
    map $status $caching { default no-store; 200 $of_file; 206 $of_file; 304 $of_file; 301 no-cache; 302 no-cache; }
    server {
      listen PORT; root /www; add_header Cache-Control $caching always; error_page 404 @not_found;
      ${base !== undefined && `rewrite ^(/|${base})$ ${base}/ redirect; rewrite ^${base}(/.*) $1;`}
      set $of_file no-cache;
      ${hashed !== undefined && 'if (-f /hashed$uri) { set $of_file "max-age=31536000, immutable"; }'}
      location ~ /[.](?!well-known/) { return 404; }
      location / {
        if (-f $request_filename/index.html) { ${base === undefined ? '' : `rewrite ^(.*[^/])$ ${base}$1/ permanent; `}break; }
        try_files $uri $uri.html ${isSinglePage ? '@missing' : '=404'};
      }
  ${isSinglePage && SINGLE_PAGE}
      location @not_found { try_files /404.html =404; }
    }
  }
`;

export const copyConfiguration = (site: Site): string => lines`
  COPY <<'EOF' /etc/nginx/site.conf
  ${configuration(site)}
  EOF
  ${site.hashed !== undefined && 'COPY --from=build /hashed /hashed'}
`;

/** Docker on CoreOS can build a site of one stage, but it knows no here-document. */
function printConfiguration(site: Site): string {
  const rows = configuration(site).split('\n');
  return lines`
    RUN printf '%s\n' \
    ${rows.map((row) => `  '${row}' \\`)}
      > /etc/nginx/site.conf
  `;
}

/** The stage that serves what `COPY source /www` gives it. The base image exposes port 80, and Deis V1 allows only one. */
export const nginxStage = (source: string, configure: string): string => lines`
  FROM nginx:stable-alpine-slim
  ${configure}
  COPY ${source} /www
  # Every file is public, so these are removed whatever .dockerignore says.
  RUN find /www \( -name '.*' ! -name .well-known -o -name '*.env' -o -name node_modules \
      -o -iname '*.php' -o -iname Dockerfile -o -name 'Dockerfile.*' \) -prune -exec rm -rf {} + \
    && chmod -R a+rX /www
  ${expose(80)}
  # With this signal, nginx finishes its responses before it stops.
  STOPSIGNAL SIGQUIT
  ${cmd(['sh', '-c', 'sed "s/listen PORT/listen $PORT/" /etc/nginx/site.conf > /tmp/site.conf && exec nginx -c /tmp/site.conf'])}
`;

export function writeSite(recipe: SiteRecipe): Draft {
  const { root } = recipe;
  return {
    kind: 'static files',
    source: root === '.' ? 'index.html' : `${root}/index.html`,
    dockerfile: nginxStage(root, printConfiguration(recipe)),
    fallbacks: [],
    ignored: [],
    entry: `${root}/index.html`,
    notes: [
      `Every file in ${root === '.' ? 'the folder' : `\`${root}\``} becomes public, except hidden files, the Dockerfile and what \`.dockerignore\` names.`,
      routesNote(recipe),
    ],
  };
}
