import { isPlain, type Project } from '../code/project';
import {
  command,
  findPort,
  listenNote,
  portLines,
  readWebCommand,
  shellCommand,
  textOf,
  type Template,
} from './project';

const MAX_FILES = 50;

export const go: Template = async (project) => {
  const { names } = project;
  const module = await project.read('go.mod');
  const main = module === '' ? undefined : await findMain(project);
  if (main === undefined) return undefined;
  const web = await readWebCommand(project);
  const port = findPort([web ?? '', ...main.texts], 8080);
  // Before the rest is copied, so that the next build keeps the modules, unless some are in the folder.
  const downloads = names.has('go.sum') && !names.has('vendor') && !/=>\s*\./.test(module);
  const dockerfile = textOf(
    '# The newest Go can also build modules that were written for older versions.',
    'FROM golang:1-alpine AS build',
    'WORKDIR /app',
    ...(downloads ? ['COPY go.mod go.sum ./', 'RUN go mod download'] : []),
    'COPY . .',
    // A Procfile calls the programs by their own names.
    'RUN --mount=type=cache,target=/root/.cache/go-build \\',
    `  CGO_ENABLED=0 go build -tags timetzdata -o ${web !== undefined ? 'bin/ ./...' : `bin/server ${main.folder}`}`,
    '',
    'FROM alpine:3',
    '# The source files are copied too, because the app may read templates or pages.',
    'COPY --from=build --chown=65534:65534 /app /app',
    'WORKDIR /app',
    'USER 65534',
    'ENV PATH=/app/bin:$PATH',
    ...portLines(port),
    web === undefined ? command('/app/bin/server') : shellCommand(web),
  );
  return { kind: 'Go', source: 'go.mod', dockerfile, ignored: [], notes: [listenNote(port)] };
};

/** If there are several programs, finds the first that serves requests, or is named like one that does. */
async function findMain(project: Project): Promise<{ folder: string; texts: string[] } | undefined> {
  const below = (await project.list('cmd')).filter(isPlain).slice(0, MAX_FILES);
  const programs = [];
  for (const folder of ['.', ...below.map((name) => `./cmd/${name}`), './cmd', './src', './server']) {
    const files = (await project.list(folder)).filter((name) => name.endsWith('.go') && !name.endsWith('_test.go'));
    const all = await Promise.all(files.slice(0, MAX_FILES).map((name) => project.read(`${folder}/${name}`)));
    const texts = all.filter((text) => /^package main\b/m.test(text) && !/^\/\/go:build (?:ignore|tools)/m.test(text));
    if (texts.length > 0) programs.push({ folder, texts });
  }
  return (
    programs.find(({ texts }) => texts.some((text) => text.includes('ListenAndServe'))) ??
    programs.find(({ folder }) => /server|web|api|app/.test(folder)) ??
    programs[0]
  );
}
