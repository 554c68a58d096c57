import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseDockerfile } from '../../../../../src/core/apps/dockerfile';
import { findNodeDownload } from '../../../../../src/platforms/swarm/apps/nodeDownloads';

const lineOf = (step: string) => findNodeDownload(parseDockerfile(`FROM busybox\n${step}\n`))?.line;

describe('ADD in a Dockerfile for Swarm', () => {
  it('is refused for the metadata and the parts of a node', () => {
    for (const step of [
      'ADD http://169.254.169.254/metadata/v1.json /a',
      'add --chmod=644 \\\n  "http://localhost:5000/v2/" /a',
      'ADD ["http://127.1:5000/v2/", "/a"]',
      'ADD http://10.132.0.3:5003/report /a',
    ])
      assert.equal(lineOf(step), 2, step);
  });

  it('is left alone for files and other servers', () => {
    for (const step of [
      'ADD localhost.pem /a',
      'ADD https://127.example.com/a.tgz /a',
      'ADD http://10.132.0.9:8080/a.tgz /a',
      'HEALTHCHECK CMD wget http://localhost:5000/',
    ])
      assert.equal(lineOf(step), undefined, step);
  });
});
