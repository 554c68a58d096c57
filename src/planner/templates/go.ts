import type { GoRecipe } from '../recipe/go';
import { listenNote, type Draft } from './draft';
import { NEEDS_TOOLS } from '../../core/deploy/drafts/fallbacks';
import { cmd, expose, lines } from './text';
import type { GoMigrations } from '../recipe/goMigrations';

const BUILD = 'CGO_ENABLED=0 go build -tags timetzdata';
const BUILD_WITH_C = "CGO_ENABLED=1 go build -tags timetzdata,netgo,osusergo -ldflags '-extldflags -static'";
/** Without a compiler, Go leaves out the files that have C code. */
const LACKS_TOOLS = /build constraints exclude all Go files|: undefined: |"git": executable file not found/;

const installTool = ({ tool, folder }: GoMigrations): string[] => [
  `# The release command applies the migrations in ${folder} with this tool.`,
  'RUN --mount=type=cache,target=/root/.cache/go-build \\',
  `  CGO_ENABLED=0 GOBIN=/usr/local/bin go install -ldflags '-s -w' -tags ${tool.tags} ${tool.module}`,
];

/** The generated code must fit the version of templ's library in go.mod. */
const INSTALL_TEMPL = lines`
  RUN --mount=type=cache,target=/root/.cache/go-build \
    CGO_ENABLED=0 go install github.com/a-h/templ/cmd/templ@$(go list -m -f '{{.Version}}' github.com/a-h/templ)
`;

/** Go's image on Debian has a C compiler and git. Some C code does not compile with Alpine's library. */
const dockerfile = ({
  version,
  main,
  web,
  downloadsFirst,
  hasCCode,
  usesTempl,
  loadsEnvFile,
  port,
  migrations,
}: GoRecipe): string => lines`
  FROM golang:${version}${hasCCode ? '' : '-alpine'} AS build
  # If go.mod asks for a later Go, the build downloads it.
  ENV GOTOOLCHAIN=auto
  ${migrations && installTool(migrations)}
  WORKDIR /app
  ${downloadsFirst && ['COPY go.mod go.sum ./', 'RUN go mod download', usesTempl && INSTALL_TEMPL]}
  COPY . .
  ${loadsEnvFile && ['# godotenv fails without this file. The values come from the environment.', 'RUN touch .env']}
  ${usesTempl && [!downloadsFirst && INSTALL_TEMPL, 'RUN templ generate']}
  RUN --mount=type=cache,target=/root/.cache/go-build \
    ${hasCCode ? BUILD_WITH_C : BUILD} -o ${web === undefined ? `bin/server ${main}` : 'bin/ ./...'}

  FROM alpine:3
  ${migrations && `COPY --from=build ${migrations.tool.program} ${migrations.tool.program}`}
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
  fallbacks: [{ sign: LACKS_TOOLS, reason: NEEDS_TOOLS, dockerfile: dockerfile({ ...recipe, hasCCode: true }) }],
  ignored: [],
  notes: [listenNote(recipe.port)],
});
