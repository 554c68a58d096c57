import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { BuildOutput, explainFailure } from '../../../../src/platforms/deis/deploy/buildOutput';
import { baseImageOf, findProblem, parseDockerfile } from '../../../../src/core/deploy/dockerfile/parse';
import { findTooNew } from '../../../../src/platforms/deis/deploy/oldDocker';

const DOCKERFILE = `# The app
FROM busybox:1.31.1

RUN apk add \\
    # a comment between two parts

    git \\
    make
COPY . /app\r
RUN make
`;

describe('a failed build', () => {
  it('The line of a failed build is found by its step, past comments, empty lines and continued lines', () => {
    const output = new BuildOutput();
    output.add(
      'Sending build context to Docker daemon  2.048 kB\nStep 1/4 : FROM busybox:1.31.1\n ---> 1c35c4412082\nStep 2/4 : RUN apk',
    );
    output.add(
      ' add     git     make\n ---> 2b8fd9751c4c\nStep 3/4 : COPY . /app\n ---> 3c0fd9751c4c\nStep 4/4 : RUN make\n',
    );
    const error = explainFailure(
      DOCKERFILE,
      output.step,
      "make: *** No targets.\nThe command '/bin/sh -c make' returned a non-zero code: 2\n",
    );
    assert.equal(error.line, 10);
    assert.match(error.message, /line 10 of the Dockerfile \("RUN make"\): exit code 2/);
    assert.equal(output.layer, '3c0fd9751c4c');
  });

  it('The base image does not count as a layer of the build, which is removed after a failure', () => {
    const output = new BuildOutput();
    output.add('Step 1 : FROM busybox\n ---> 1c35c4412082\nStep 2 : RUN false\n');
    assert.deepEqual([output.step, output.steps, output.layer], [2, undefined, undefined]);
  });

  it('An unknown instruction is found by its name, because docker refuses the file before the first step', () => {
    const error = explainFailure('FROM busybox\nRUM make\n', 0, 'Error response from daemon: Unknown instruction: RUM');
    assert.equal(error.line, 2);
    assert.match(error.message, /Unknown instruction: RUM/);
  });
});

function firstProblem(text: string): ReturnType<typeof findProblem> {
  const instructions = parseDockerfile(text);
  return findProblem(instructions) ?? findTooNew(instructions)[0];
}

describe('what Docker 17.03 does not support', () => {
  for (const [text, line] of [
    ['FROM node AS build\nFROM nginx\nCOPY --from=build /a /b', 1],
    ['FROM node\nRUN --mount=type=cache,target=/root npm ci', 2],
    ['FROM node\n\nCOPY --chown=node:node . .', 3],
    ['ARG VERSION=1\nFROM node:$VERSION', 1],
    ['FROM node\nRUN <<EOF\necho\nEOF', 2],
    ['', 1],
    ['FROM node\nRUN cat << EOF\necho\nEOF', 2],
  ] as const) {
    it(`A Dockerfile that Docker 17.03 can't build is refused before the upload: ${JSON.stringify(text.slice(0, 40))}`, () => {
      assert.equal(firstProblem(text)?.line, line);
    });
  }

  it('The error for a Dockerfile names the flag or the syntax that Docker 17.03 does not support', () => {
    for (const [line, what] of [
      ['FROM --platform=linux/amd64 nginx:1.17', 'FROM --platform'],
      ['FROM nginx\nADD --chmod=755 a b', 'ADD --chmod'],
      ['FROM nginx\nRUN --network=none make', 'RUN --network'],
      ['FROM nginx\nHEALTHCHECK --interval=5s --start-period=9s CMD true', 'HEALTHCHECK --start-period'],
      ['FROM nginx\nARG A=1 B=2', 'ARG with several names'],
      ['# syntax=docker/dockerfile:1\nFROM nginx\nCOPY <<EOF /a\nb\nEOF', 'a here-document'],
    ] as const) {
      assert.ok(firstProblem(line)?.message.startsWith(what), line);
    }
  });

  it('The base image of a Dockerfile is found behind a flag', () => {
    assert.deepEqual(parseDockerfile('FROM --platform=linux/amd64 nginx:1.17\nRUN a').map(baseImageOf), [
      'nginx:1.17',
      undefined,
    ]);
  });

  it('A Dockerfile that Docker 17.03 can build has no problem', () => {
    assert.equal(firstProblem(DOCKERFILE), undefined);
    const old = `# syntax=docker/dockerfile:1\nFROM node\nARG TEXT="a b=c d"\nHEALTHCHECK --interval=5s CMD true`;
    assert.equal(firstProblem(old), undefined);
    assert.equal(firstProblem('FROM node\nRUN echo $((1<<2)) --from=here'), undefined);
  });

  for (const command of [
    'echo $((1 <<n))',
    'echo $(( (1+1) <<n ))',
    'echo "a <<b"',
    'cat <<<text',
    '["echo", "a <<b"]',
  ]) {
    it(`RUN ${command} is no here-document`, () => {
      assert.equal(firstProblem(`FROM node\nRUN ${command}\nRUN true\nn`), undefined);
    });
  }
});

describe('here-documents', () => {
  it('The lines of a here-document are no instructions, and one without an end is refused', () => {
    const text = 'FROM a\r\nRUN <<-"A" cat && <<B cat\r\n\tFROM b\r\n\tA\r\n# c \\\r\nB\r\nEXPOSE 1\r\n';
    assert.deepEqual(
      parseDockerfile(text).map(({ name, line, lastLine }) => `${name} ${line}-${lastLine}`),
      ['FROM 1-1', 'RUN 2-6', 'EXPOSE 7-7'],
    );
    assert.deepEqual(firstProblem('FROM a\nCOPY <<END /a\n END'), {
      line: 2,
      message: 'no line "END" ends the here-document',
    });
  });
});
