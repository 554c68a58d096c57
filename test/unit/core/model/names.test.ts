import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { freePrefix, newClusterId } from '../../../../src/core/model/cluster/names';

describe('Prefix of a new cluster', () => {
  it('The requested prefix is used when no droplet has it', () => {
    assert.equal(freePrefix('deis', []), 'deis');
    assert.equal(freePrefix('deis', ['demo-1', 'deis', 'deis-web']), 'deis');
  });

  it('A prefix that a droplet already has gets the next free number', () => {
    assert.equal(freePrefix('deis', ['Deis-1']), 'deis2');
    assert.equal(freePrefix('deis', ['deis-1', 'deis2-9', 'web']), 'deis3');
    assert.equal(freePrefix('deis2', ['deis2-1']), 'deis3');
  });
});

describe('Name of a new cluster', () => {
  it('A cluster is never called like one of its nodes, such as deis-3', () => {
    for (let i = 0; i < 500; i++) assert.match(newClusterId('Deis'), /^deis-[a-z][a-z2-9]{4}$/);
  });
});
