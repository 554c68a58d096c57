import type { BaseImage } from './registry';

/** No language runs here: the programs of the images are shell scripts, and so is the code of the apps. */
const serve = (port: string, page: string): string =>
  `mkdir -p /tmp/www; echo "${page}" > /tmp/www/index.html; exec httpd -f -p ${port} -h /tmp/www`;

const NODE: BaseImage = {
  scripts: {
    'bin/node': 'exec sh "$@"',
    'bin/npm': `case $1 in
      ci) mkdir node_modules; cp package.json node_modules/installed ;;
      run) mkdir -p .next/standalone; cp server.js node_modules/installed .next/standalone ;;
    esac`,
  },
};

export const BASE_IMAGES: Readonly<Record<string, BaseImage>> = {
  'docker.io/library/node:22.11.0-alpine': NODE,
  'docker.io/library/node:22-alpine': NODE,
  'docker.io/library/ruby:3.3.6-slim': { scripts: { 'bin/bundle': 'cp Gemfile Gemfile.lock' } },
  'docker.io/library/golang:1.23': { scripts: { 'bin/go': '[ "$1" = mod ] || install main.go "$3"' } },
  'gcr.io/distroless/static-debian12': { hasNoShell: true },
  'docker.io/library/nginx:1.27-alpine': {
    config: { Cmd: ['httpd', '-f', '-h', '/usr/share/nginx/html'], ExposedPorts: { '80/tcp': {} } },
  },
  'docker.io/library/python:3.12': {
    scripts: { 'bin/pip': 'cp "$4" /installed', 'bin/fastapi': 'exec sh "$2" "$4"' },
  },
  // Debian's aliases of short names look for it at quay.io.
  'docker.io/library/hello-world': {},
  'ghcr.io/astral-sh/uv:latest': { scripts: { uv: 'echo uv' } },
  'docker.io/ann/web:2': {
    config: { Cmd: ['sh', '-c', serve('8080', 'by name')], ExposedPorts: { '443/tcp': {}, '8080/tcp': {} } },
  },
  'docker.io/ann/mainframe:1': { architecture: 's390x' },
};

export interface App {
  /** Beside the Dockerfile. */
  readonly files: Readonly<Record<string, string>>;
  /** What the user answers. */
  readonly port?: number;
  readonly page: string;
}

/** By the names of the files in `dockerfiles`. */
export const APPS: Readonly<Record<string, App>> = {
  'docker-init-node': {
    files: { 'package.json': 'express', 'server.js': serve('3000', '$(cat node_modules/installed) as $(whoami)') },
    page: 'express as node',
  },
  // It listens on port 80 as user 1000.
  'rails-new': {
    files: {
      Gemfile: 'rails',
      'bin/rails': `#!/bin/sh\n${serve('80', '$(cat Gemfile.lock) of $(stat -c %u Gemfile)')}`,
    },
    page: 'rails of 1000',
  },
  'nextjs-standalone': {
    files: { 'package.json': 'next', 'server.js': serve('$PORT', '$(cat installed) of $(stat -c %U server.js)') },
    page: 'next of node',
  },
  'go-multistage': {
    files: { 'go.mod': 'module shop', 'main.go': `#!/busybox sh\n${serve('8080', 'go')}` },
    page: 'go',
  },
  'heredoc-nginx': { files: {}, page: '<h1>Shop</h1>' },
  'fastapi-plain': {
    files: { 'requirements.txt': 'fastapi', 'app.py': serve('$1', '$(cat /installed)') },
    port: 80,
    page: 'fastapi',
  },
};
