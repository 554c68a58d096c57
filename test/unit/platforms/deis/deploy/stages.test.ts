import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { BuildahOutput } from '../../../../../src/platforms/deis/deploy/buildahOutput';
import { parseDockerfile } from '../../../../../src/core/deploy/dockerfile/parse';
import { readPorts, withPort } from '../../../../../src/core/deploy/dockerfile/exposedPorts';
import { lowPortWarning } from '../../../../../src/platforms/deis/deploy/oldDocker';
import { forBuildah } from '../../../../../src/platforms/deis/deploy/forBuildah';
import { neededImages, readStages } from '../../../../../src/core/deploy/dockerfile/stages';

describe('the port of a Dockerfile', () => {
  for (const [text, expected] of [
    ['FROM a\nEXPOSE 80\nexpose 80/tcp', { exposed: ['80'], port: 80 }],
    ['FROM a AS Base\nEXPOSE 8080\nFROM b AS build\nEXPOSE 1\nFROM base', { exposed: ['8080'], port: 8080 }],
    ['ARG P=3000\nFROM a\nARG P\nENV PORT="$P"\nEXPOSE ${PORT}', { exposed: ['3000'], port: 3000 }],
    ['FROM a\nENV PORT 81\nARG PORT=1\nEXPOSE $PORT', { exposed: ['81'], port: 81 }],
    ['FROM a\nEXPOSE ${PORT:-4000}', { exposed: ['4000'], port: 4000 }],
    ['FROM a\nEXPOSE $PORT', { exposed: ['$PORT'] }],
    ['FROM a\nEXPOSE 53/udp', { exposed: ['53/udp'] }],
    ['FROM a\nEXPOSE 8080 8081', { exposed: ['8080', '8081'], likely: 8080 }],
    ['FROM a AS dev\nEXPOSE 1\nFROM b\nRUN <<E\nEXPOSE 2\nE\nENV PORT=5000', { exposed: [], likely: 5000 }],
    ['FROM a\nCMD ["fastapi", "run", "--port", "80"]', { exposed: [], likely: 80 }],
    ['FROM a\nCMD gunicorn --bind :8000 app:app', { exposed: [], likely: 8000 }],
  ] as const) {
    it(`The port is read from ${JSON.stringify(text)}`, () => assert.deepEqual(readPorts(text), expected));
  }

  it('A port below 1024 gets a warning unless the app runs as root', () => {
    assert.match(
      lowPortWarning('FROM a AS b\nUSER 1000:1000\nFROM b\nEXPOSE 80') ?? '',
      /only root may listen on port 80/,
    );
    assert.equal(lowPortWarning('FROM a\nUSER node\nUSER root\nEXPOSE 80'), undefined);
    assert.equal(lowPortWarning('FROM a\nUSER node\nEXPOSE 3000'), undefined);
  });

  it('A port that is given is the only one, and the lines keep their numbers', () => {
    const text = withPort('FROM a\nEXPOSE 1 \\\n  $TWO\nRUN make', 80);
    assert.deepEqual(readPorts(text), { exposed: ['80'], port: 80 });
    assert.equal(parseDockerfile(text).find(({ name }) => name === 'RUN')?.line, 4);
  });
});

describe('a build with buildah', () => {
  it('Only the images that the last stage needs are pulled before the upload, each once', () => {
    const text = `ARG V=22
FROM private/dev AS dev
FROM node:\${V} AS deps-amd64
COPY --from=ghcr.io/a/uv:1 /uv /bin/
FROM deps-$TARGETARCH AS Build
RUN --mount=from=tools:1,target=/t --mount=from=node:22,target=/n make
FROM other:\${V%2} AS other
FROM scratch
COPY --from=build /a /a
COPY --from=3 /a /a`;
    assert.deepEqual(neededImages(readStages(parseDockerfile(text))), [
      { name: 'node:22', line: 3 },
      { name: 'ghcr.io/a/uv:1', line: 4 },
      { name: 'tools:1', line: 6 },
    ]);
  });

  it('COPY --parents is refused where buildah would copy too little', () => {
    assert.throws(() => forBuildah('FROM a\nCOPY --parents --from=b /x/*/y /', []), { code: 'buildFailed', line: 2 });
  });

  it('A step that the kernel has killed is reported as a lack of memory, with its line', () => {
    const output = new BuildahOutput(forBuildah('FROM a AS b\nFROM b\n\nRUN make', []).steps);
    output.add('[2/2] STEP 1/2: FROM b\nno line break[2/2] STEP 2/2: RU');
    output.add('N make\n');
    const error = output.explain('Error: building at STEP "RUN make": while running runtime: exit status 137\n', 137);
    assert.equal(error.line, 4);
    assert.match(error.message, /killed at line 4 .* out of memory/);
  });
});
