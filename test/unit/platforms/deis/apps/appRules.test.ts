import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseConfigLines } from '../../../../../src/core/deploy/env/configLines';
import { cleanDomain, suggestAppName } from '../../../../../src/core/model/apps/appRules';
import { deisApps } from '../../../../../src/platforms/deis/apps/deisApps';

const { rules } = deisApps;
const { appNameProblem, configValueProblem, processTypeProblem } = rules;
const appDomainProblem = (given: string): string | undefined => rules.domainProblem(cleanDomain(given));
const parseAppDomain = (given: string): unknown => appDomainProblem(given) ?? { domain: cleanDomain(given) };

describe('What users type for apps', () => {
  it('an app name is one part of a host name that the platform does not use itself', () => {
    for (const name of ['a', 'web-shop-2', 'x'.repeat(63)]) assert.equal(appNameProblem(name), undefined, name);
    for (const name of ['', 'deis', 'deis-store', 'Web', 'web_shop', 'web.shop', '-web', 'web-', 'x'.repeat(64)]) {
      assert.ok(appNameProblem(name), name);
    }
  });

  it("the names of the routers' own upstreams are no app names", () => {
    for (const name of ['deis-controller', 'deis-store-gateway']) assert.match(appNameProblem(name) ?? '', /routers/);
  });

  it('a process type may have dashes and digits', () => {
    for (const type of ['send-mail', 'worker2', 'db_sync']) assert.equal(processTypeProblem(type), undefined, type);
  });

  it('a value that the controller would read back as a date or a time is refused', () => {
    const moment = '2024-06-20T12:30:00';
    for (const value of ['2024-06-20', '12:30:00', '12:30:00.5', moment, `${moment}+01:00`, `${moment}.123-05:00`]) {
      assert.match(configValueProblem(value, 'WHEN') ?? '', /^WHEN looks like a date or a time/, value);
    }
    const texts = [`${moment}Z`, '20240620', '12:30', '2024-06-20.acacia', '2024-06-20 12:30:00', '2024-06-20T12:30'];
    for (const value of [...texts, '1234-56-78', '2024-02-30', '24:00:00']) {
      assert.equal(configValueProblem(value), undefined, value);
    }
  });

  it('the suggested app name comes from the folder', () => {
    assert.equal(suggestAppName(rules, 'My Web_Shop (2)'), 'my-web-shop-2');
    assert.equal(suggestAppName(rules, 'деис'), undefined);
    assert.equal(suggestAppName(rules, 'deis'), undefined);
  });

  it("a domain follows the controller's rules, which refuse labels of digits only", () => {
    assert.deepEqual(parseAppDomain(' https://WWW.Example.com/ '), { domain: 'www.example.com' });
    assert.deepEqual(parseAppDomain('app.1-2-3-4.sslip.io'), { domain: 'app.1-2-3-4.sslip.io' });
    const wrong = ['', 'localhost', '*.example.com', '1.2.3.4.sslip.io', 'a--b.com', 'a..com', 'a.com:80', 'a.com/x'];
    for (const domain of [...wrong, '-a.com', `${'x'.repeat(64)}.com`, `${'a.'.repeat(127)}com`]) {
      assert.ok(appDomainProblem(domain), domain);
    }
  });

  it('pasted lines of an .env file become values', () => {
    const text = '# comment\r\nexport A=1 # one\n\nB="two words" # title\nC=a=b\nD=\n';

    assert.deepEqual(parseConfigLines(rules, text), { values: { A: '1', B: 'two words', C: 'a=b', D: '' } });
  });

  it('a value that Deis would change on its way to the app is refused, with a way out', () => {
    for (const value of ["it's", 'C:\\app', 'two\nlines', 'a\tb', 'café', '🚀', 'pa$$word', '$1', '${HOME}']) {
      assert.match(configValueProblem(value) ?? '', /^The value has a .* base64/, value);
    }
    assert.equal(configValueProblem('postgres://u:p"#$%&$@db/x?a=b c~`'), undefined);
    assert.match(JSON.stringify(parseConfigLines(rules, "A=1\nMOTTO=it's")), /MOTTO has a single quote/);
  });

  it('the problem of a pasted line does not repeat the line, which may be a secret', () => {
    const parsed = parseConfigLines(rules, 'A=1\nhunter2');

    assert.ok('problem' in parsed && !parsed.problem.includes('hunter2'));
  });
});
