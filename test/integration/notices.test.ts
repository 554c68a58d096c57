import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';

const read = (file: string): string => readFileSync(file, 'utf8').replaceAll('\r\n', '\n').trim();

/** Its own files have their code. */
const IN_JUST_BASH = ['re2js', 'file-type', 'strtok3'];

describe('The notices of bundled packages', () => {
  it('are packaged for each dependency, and for those that it brings', () => {
    const notices = read('dist/ThirdPartyNotices.txt');
    const names = ['package.json', 'practice/package.json'].flatMap((file) =>
      Object.keys((JSON.parse(read(file)) as { dependencies: object }).dependencies),
    );
    for (const name of [...names, 'asn1', ...IN_JUST_BASH]) assert.ok(notices.includes(`\n===== ${name} `), name);
    for (const name of ['ssh2', 'just-bash']) assert.ok(notices.includes(read(`node_modules/${name}/LICENSE`)), name);
    assert.match(read('.vscodeignore'), /^!dist\/ThirdPartyNotices\.txt$/m);
  });

  it('are in the agent, which is copied to nodes by itself', () => {
    assert.ok(read('dist/agent.cjs').includes(read('node_modules/yaml/LICENSE').replaceAll(/^/gm, '// ')));
  });
});
