import type { GoRecipe } from '../recipe/go';
import { listenNote, type Draft } from './draft';
import { cmd, expose, lines } from './text';

const dockerfile = ({ main, web, downloadsFirst, port }: GoRecipe): string => lines`
  # The newest Go can also build modules that were written for older versions.
  FROM golang:1-alpine AS build
  WORKDIR /app
  ${downloadsFirst && ['COPY go.mod go.sum ./', 'RUN go mod download']}
  COPY . .
  # Only packages with C code need a compiler. Many also work without one.
  RUN if CGO_ENABLED=1 go list -e -deps -f '{{if not .Standard}}{{join .CgoFiles " "}}{{end}}' ${web === undefined ? main : './...'} | grep -q .; then \
    apk add --no-cache build-base || echo "Building without a C compiler."; fi
  RUN --mount=type=cache,target=/root/.cache/go-build \
    CGO_ENABLED=$(command -v gcc > /dev/null && echo 1 || echo 0) \
    go build -tags timetzdata,netgo,osusergo -ldflags '-extldflags -static' -o ${web === undefined ? `bin/server ${main}` : 'bin/ ./...'}

  FROM alpine:3
  # The source files are copied too, because the app may read templates or pages.
  COPY --from=build --chown=65534:65534 /app /app
  WORKDIR /app
  USER 65534
  ENV PATH=/app/bin:$PATH
  ${expose(port)}
  ${cmd(web === undefined ? ['/app/bin/server'] : ['sh', '-c', web])}
`;

export const writeGo = (recipe: GoRecipe): Draft => ({
  kind: 'Go',
  source: 'go.mod',
  dockerfile: dockerfile(recipe),
  ignored: [],
  notes: [listenNote(recipe.port)],
});
