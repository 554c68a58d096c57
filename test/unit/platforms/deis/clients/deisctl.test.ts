import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createDeisctlReader, type DeisctlEvent } from '../../../../../src/platforms/deis/clients/deisctl';
import { trace } from '../../../core/parse/traces';
import { parseDeisctl } from './parseDeisctl';

const ofKind = <K extends DeisctlEvent['kind']>(
  events: DeisctlEvent[],
  kind: K,
): Extract<DeisctlEvent, { kind: K }>[] =>
  events.filter((event): event is Extract<DeisctlEvent, { kind: K }> => event.kind === kind);

describe('Parsing the progress of deisctl', () => {
  it('deisctl output yields each state of a unit, although deisctl overwrites the line', () => {
    assert.deepEqual(parseDeisctl(trace('deisctl/start-one.txt')), [
      { kind: 'unit', unit: 'deis-builder.service', state: 'activating/start-pre' },
      { kind: 'unit', unit: 'deis-builder.service', state: 'active/running' },
    ]);
  });

  it('the output of a platform start yields five sections, fifteen running units and the end', () => {
    const events = parseDeisctl(trace('deisctl/start-platform.txt'));
    const running = ofKind(events, 'unit').filter(({ state }) => state === 'active/running');

    assert.deepEqual(
      ofKind(events, 'section').map(({ title }) => title),
      ['Storage subsystem', 'Logging subsystem', 'Control plane', 'Data plane', 'Router mesh'],
    );
    assert.equal(new Set(running.map(({ unit }) => unit)).size, 15);
    assert.equal(ofKind(events, 'done').length, 1);
    assert.deepEqual(ofKind(events, 'message')[0], { kind: 'message', text: 'Starting Deis...' });
  });

  it('the output of an install yields its units', () => {
    const units = ofKind(parseDeisctl(trace('deisctl/install-again.txt')), 'unit');
    assert.equal(units.length, 15);
    assert.ok(units.every(({ state }) => state === 'loaded'));
  });

  it('errors in the deisctl output are found, since the exit code is 0', () => {
    assert.equal(ofKind(parseDeisctl(trace('deisctl/start-not-installed.stderr.txt')), 'problem').length > 5, true);
    for (const file of ['config-get-missing.txt', 'scale-bad.txt', 'ssh-cmd-noagent.txt']) {
      assert.equal(parseDeisctl(trace(`deisctl/${file}`))[0]?.kind, 'problem', file);
    }
    assert.deepEqual(ofKind(parseDeisctl(trace('no-quorum/deisctl-start.stderr.txt')), 'problem').length > 0, true);
  });

  it('a failed unit is found in coloured output (Deis, deisctl/backend/fleet/start.go)', () => {
    const [event] = parseDeisctl("\u001b[0;31mThe service 'deis-builder' failed while starting.\u001b[0m\n");

    assert.deepEqual(event, { kind: 'problem', text: "The service 'deis-builder' failed while starting." });
  });

  it('deisctl output in chunks of any size yields the same events', () => {
    const text = trace('deisctl/start-platform.txt');
    const whole = parseDeisctl(text);
    for (const size of [1, 7, 64, 1000]) {
      const reader = createDeisctlReader();
      const events: DeisctlEvent[] = [];
      for (let at = 0; at < text.length; at += size) {
        events.push(...reader.push(text.slice(at, at + size)));
      }
      assert.deepEqual([...events, ...reader.end()], whole, `pieces of ${size}`);
    }
  });

  it('the state of a unit is reported without waiting for a line feed', () => {
    const reader = createDeisctlReader();
    assert.deepEqual(reader.push(trace('deisctl/start-failing.txt')), [
      { kind: 'unit', unit: 'deis-logger.service', state: 'activating/auto-restart' },
    ]);
  });
});
