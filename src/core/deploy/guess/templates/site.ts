import type { Site } from '../frameworks/outputs';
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

/**
 * The files that browsers may keep for a year. That can't be taken back, and a bundler also copies files into `assets` as they are. So
 * there a hash must not look like a word, a date or a size. A real hash that does look so only costs a request for each visit.
 */
const HASHED = [
  String.raw`/(_next/static/(chunks|css|media)|_app/immutable|_astro)/`,
  String.raw`/_nuxt/([^/]+[.-])?(?![a-z]+[.])[\w-]{8}[.]\w+$`,
  // webpack, and Vite up to version 4.
  String.raw`/(assets|static/(js|css|media))/.+[.-](?![a-f]+[.]|\d+[.]|\w*(20[0-3]\d|feb|dec))([a-f\d]{8}|[a-f\d]{20}|[a-f\d]{32})[.][^/]+$`,
  // Later versions of Vite. People rarely give scripts and styles such names, so for those only whole words count.
  String.raw`/assets/(chunks/)?[^/]+[.-](?=[\w-]{8}[.](lean[.])?(js|css)$)(?=[\w-]*[A-Z])(?=[\w-]*[a-z])(?!([-_v\d]|[A-Z]?[a-z]{2,}|[A-Z]{2,}([-_]|[a-z]{4,}))+[.]|[\w-]*([A-Za-z][a-z]{4}|[-_][a-z]{3}))`,
  String.raw`/assets/[^/]+-(?=[\w-]{8}[.]\w+$)(?=[\w-]*[A-Z])(?=[\w-]*[a-z])(?![\w-]*([A-Za-z]([aeiou][a-z]|[a-z][aeiou])|\d{3}|[-_]v\d|[A-Z]{3}[-_]|[-_][\w-]*[-_]))`,
];

/** It lists the types that nginx does not know. Browsers refuse a module or subtitles with another type. */
const configuration = ({ isSinglePage, base }: Site): string => lines`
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
    # The name of such a file has a hash of its content, so browsers may keep it. They ask again for all others.
    map $uri $of_file {
      default no-cache; ~[.]html$ no-cache;
  ${HASHED.map((pattern) => `    "~^${pattern}" "max-age=31536000, immutable";`)}
    }
    map $status $caching { default no-store; 200 $of_file; 206 $of_file; 304 $of_file; 301 no-cache; 302 no-cache; }
    server {
      listen PORT; root /www; add_header Cache-Control $caching always; error_page 404 @not_found;
      ${base !== undefined && `rewrite ^(/|${base})$ ${base}/ redirect; rewrite ^${base}(/.*) $1;`}
      location ~ /[.](?!well-known/) { return 404; }
      location / {
        if (-f $request_filename/index.html) { break; }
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
