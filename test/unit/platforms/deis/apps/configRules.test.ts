import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { changeProblem, configProblem } from '../../../../../src/platforms/deis/apps/configRules';

const text = (length: number): string => 'x'.repeat(length);

describe("An app's configuration as a whole", () => {
  it('fits into one line of a Dockerfile, with names, quotes and escapes', () => {
    const room = 65_535 - 'ENV A="" DEIS_APP="shop" DEIS_RELEASE="v99999"'.length;

    for (const [end, bytes] of Object.entries({ x: 1, '"': 2, '\n': 2, é: 4, '€': 6, '🚀': 10 })) {
      assert.equal(configProblem('shop', { A: text(room - bytes) + end }), undefined, end);
      assert.match(configProblem('shop', { A: text(room - bytes + 1) + end }) ?? '', /take 65536 bytes/, end);
    }
  });

  it('counts the values that the app has already, and names the longest without showing them', () => {
    const problem = changeProblem('shop', { OLD: text(32_768) }, { NEW: text(32_768) }) ?? '';

    assert.match(problem, /would start without any variables\. The longest: OLD \(32768 characters\), NEW \(32768/);
    assert.doesNotMatch(problem, /xxx/);
    assert.equal(changeProblem('shop', { OLD: text(32_768) }, { OLD: null, NEW: text(32_768) }), undefined);
  });

  it('can always lose or shorten a value', () => {
    const broken = { A: text(70_000), B: text(70_000), DAY: '2024-06-20', [text(300)]: '1' };

    for (const changes of [{ A: null }, { A: text(69_000) }, { DAY: 'june' }, { [text(300)]: null }, { GONE: null }]) {
      assert.equal(changeProblem('shop', broken, changes), undefined);
    }
    assert.match(changeProblem('shop', broken, { A: null, C: '1' }) ?? '', /DAY/);
    assert.match(changeProblem('shop', {}, { A: text(32_769) }) ?? '', /the limit is 32768/);
  });
});
