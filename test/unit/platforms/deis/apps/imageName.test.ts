import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { imageProblem, parseImageName } from '../../../../../src/platforms/deis/apps/imageName';

describe('the name of an image', () => {
  it('Image names as in docker pull are accepted, and get the tag that docker would add', () => {
    assert.equal(parseImageName(' nginx '), 'nginx:latest');
    assert.equal(parseImageName('team/my-app:2.0_a'), 'team/my-app:2.0_a');
    assert.equal(parseImageName('10.132.0.4:5000/app'), '10.132.0.4:5000/app:latest');
  });

  for (const name of [
    '',
    'Nginx',
    'https://hub.docker.com/_/nginx',
    'nginx@sha256:abc',
    'a b',
    '-rm',
    'a//b',
    'a:',
    'a'.repeat(300),
  ]) {
    it(`The image name ${JSON.stringify(name.slice(0, 40))} is refused with a reason`, () => {
      assert.match(imageProblem(name) ?? '', /\w{3}/);
    });
  }
});
