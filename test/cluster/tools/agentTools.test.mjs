/** A Django app whose first deploys fail is fixed with the buttons, and then operated with the tools for coding agents. */
import assert from 'node:assert/strict';
import { on } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { ROOT } from '../../../scripts/shared/root.mjs';
import * as ui from '../../ui/recipes.mjs';
import { storySteps } from '../../ui/storySteps.mjs';
import { copyGuestbook } from '../window/guestbook.mjs';
import { makeHome, openLocalWindow } from '../window/localWindow.mjs';

const MINUTE = 60_000;
const TOKEN = 'first "tök/en"+1';
const SECRETS = /first|tök|second-token|failing-token|line two|app_guestbook|[\da-f]{48}/;

/** The app has no list of dependencies and computes the name of its variable, so the plan knows none of its needs. */
const DOCKERFILE = `FROM python:3.13-slim
WORKDIR /app
COPY code/very/deep .
EXPOSE 8000
CMD ["gunicorn", "--bind=0.0.0.0:8000", "guestbook.wsgi"]
`;
const SETTINGS = `
import json, os, sys, urllib.parse
name = "API_TOKEN"
token = os.environ[name]
print("token:", token, json.dumps(token), urllib.parse.quote(token), os.environ.get("DATABASE_URL"), flush=True)
assert "migrate" in sys.argv or not token.startswith("failing"), token
ALLOWED_HOSTS = os.environ.get("HOSTS", "").split(",")
MIDDLEWARE += ["django.middleware.common.CommonMiddleware"]
LOGGING = {"version": 1, "handlers": {"out": {"class": "logging.StreamHandler"}}, "loggers": {"django.request": {"handlers": ["out"]}}}
`;

/** Another extension, which calls what the test sends to it. */
const CALLER = `const vscode = require('vscode');
const call = async ({ name, input }) => name.startsWith('deis_')
  ? (await vscode.lm.invokeTool(name, { input })).content.map(({ value }) => value).join('')
  : await vscode.commands.executeCommand(name, input);
exports.activate = () => {
  const server = require('http').createServer(async (request, reply) => {
    const answer = call(await require('stream/consumers').json(request));
    reply.end(JSON.stringify(await answer.then((result) => ({ result }), (error) => ({ error: error.message }))));
  });
  server.listen(0, '127.0.0.1', () => require('fs').symlinkSync(String(server.address().port), __dirname + '/port'));
};`;

const home = makeHome();
const [folder, caller] = ['guestbook', 'caller'].map((name) => path.join(home, name));
const story = storySteps();
const { storyStep } = story;
const app = 'guestbook';
let window, page, cluster;

async function call(name, input) {
  const port = fs.readlinkSync(path.join(caller, 'port'));
  const reply = await fetch(`http://127.0.0.1:${port}`, { method: 'POST', body: JSON.stringify({ name, input }) });
  const { result, error } = await reply.json();
  if (name.startsWith('deis_')) console.log(`${name}: ${(result ?? error).slice(-600)}`);
  return error === undefined ? result : `Error: ${error}`;
}

/** Outside a chat, VS Code asks in a dialog. */
async function confirm(name, input, button = 'Yes') {
  const answer = call(name, { app, ...input });
  const refused = answer.then((text) => assert.fail(`${name} has asked nothing: ${text}`));
  await Promise.race([ui.dialog(page).waitFor(), refused]);
  await window.picture(name);
  const question = await ui.answerDialog(page, button);
  assert.match(question, new RegExp(`${app} on deis\\?[^]*${cluster.id}`));
  return { question, text: await answer };
}

async function clickFix(advice, button) {
  const toast = await ui.notification(page, /The deploy failed|does not work yet|is running|released, but/);
  assert.match(await toast.innerText(), advice);
  await window.picture(button.replaceAll(/\W/g, ''));
  await toast.getByRole('button', { name: button }).click();
  await toast.waitFor({ state: 'hidden' });
}

describe('Failed deploys and coding agents', { timeout: 20 * MINUTE }, () => {
  before(async () => {
    const code = path.join(folder, 'code/very/deep');
    copyGuestbook(code);
    for (const name of ['requirements.txt', 'Procfile']) fs.rmSync(path.join(code, name));
    fs.appendFileSync(path.join(code, 'guestbook/settings.py'), SETTINGS);
    fs.writeFileSync(path.join(folder, 'Dockerfile'), DOCKERFILE);
    const manifest = { publisher: 'test', name: 'caller', version: '1.0.0', engines: { vscode: '^1.100.0' } };
    fs.mkdirSync(caller);
    fs.writeFileSync(path.join(caller, 'main.js'), CALLER);
    fs.writeFileSync(
      path.join(caller, 'package.json'),
      JSON.stringify({ ...manifest, main: 'main.js', activationEvents: ['onStartupFinished'] }),
    );
    const watcher = fs.watch(caller).unref();
    const changes = on(watcher, 'change');
    window = await openLocalWindow(story, 'tools', { extension: [ROOT, caller], folder });
    ({ page } = window);
    while (!fs.readdirSync(caller).includes('port')) await changes.next();
    watcher.close();
    assert.match(await call('deis_plan', {}), /plan for guestbook.*no Docker Swarm cluster/);
    cluster = await call('deis.cluster.create', { provider: 'local', instances: 3, confirmed: true });
    assert.ok(cluster.id, cluster);
  });
  after(() => story.end());

  storyStep('a first deploy that lacks a value asks for it', async () => {
    await ui.runWithoutNotifications(page, 'Deis: Deploy This Folder');
    await ui.question(page, 'with this plan?');
    await ui.pick(page, /Deploy/);
    await clickFix(/needs API_TOKEN, which is not set/, 'Set Value and Deploy Again…');
    await ui.inputMessage(page, 'API_TOKEN');
    assert.equal(await ui.answer(page, TOKEN), 'password');
  });

  storyStep("a host that Django refuses is put into the app's variable", async () => {
    await clickFix(/refuses requests for guestbook\.localhost/, 'Set Value and Deploy Again…');
    await ui.inputMessage(page, 'HOSTS');
    await ui.accept(page);
    await ui.notification(page, /needs a database|released, but answers/);
  });

  it('a tool scales the app', async () => {
    assert.match((await confirm('deis_scale', { processes: { web: 1 } })).text, /^Scaled/);
    assert.match(await call('deis_status', {}), /guestbook \(1 web\)/);
  });

  it('a change happens only after Yes, and no result has a value', async () => {
    const values = { API_TOKEN: 'second-token\nline two' };
    assert.match((await confirm('deis_setValues', { values }, 'Cancel')).text, /Canceled/);
    const { text: before } = await confirm('deis_run', { command: 'env; test "${API_TOKEN%% *}" = first' });
    assert.match(before, /exited with code 0[^]*API_TOKEN=\[hidden\]/);
    const { question, text } = await confirm('deis_setValues', { values });
    assert.match(question, /overwrites the current value of API_TOKEN[^]*second-token⏎line two/);
    assert.match(text, /^Set API_TOKEN/);
    const { text: failed } = await confirm('deis_setValues', { values: { API_TOKEN: 'failing-token' } });
    assert.match(failed, /^Error: It failed[^]*AssertionError: \[hidden\]/);
    const log = await call('deis_logs', { app, lines: 200 });
    assert.match(log, /token: \[hidden\]/);
    for (const result of [before, failed, log]) assert.doesNotMatch(result, SECRETS);
  });

  it('a rollback names the value that it changes', async () => {
    const [, release] = /Can roll back to: v(\d+)/.exec(await call('deis_status', { app }));
    const { question, text } = await confirm('deis_rollBack', { release: Number(release) });
    assert.match(question, /changes API_TOKEN/);
    assert.match(text, /^Rolled back/);
  });

  it("the deploy tool returns a build's error, and the advice for an app that does not work", async () => {
    assert.match(await call('deis_plan', { app }), /Call deis_deploy/);
    fs.appendFileSync(path.join(folder, 'Dockerfile'), 'RUN echo no compiler $((6*7)); exit 3\n');
    assert.match((await confirm('deis_deploy', {})).text, /^Error: It failed[^]*no compiler 42[^]*line 6/);
    fs.writeFileSync(path.join(folder, 'Dockerfile'), DOCKERFILE);
    assert.match((await confirm('deis_deploy', {})).text, /^guestbook v\d+ is released at http:.*Run Add Database/);
  });

  storyStep('the app gets a database, and then its tables', async () => {
    await clickFix(/needs a database/, 'Add Database and Deploy Again');
    await ui.question(page, 'Set up PostgreSQL');
    await ui.pick(page, /^Add Database/);
    await ui.notification(page, 'now has a database');
    await clickFix(/A table that guestbook needs does not exist/, 'Add Release Command and Deploy Again…');
    await ui.inputMessage(page, 'migrations');
    await ui.accept(page);
    await ui.notification(page, /guestbook v\d+ is running/);
  });

  storyStep("the database's URL is hidden, and can't be replaced", async () => {
    const { text } = await confirm('deis_run', { command: 'env; echo "${DATABASE_URL##*/}"' });
    assert.match(text, /DATABASE_URL=\[hidden\]/);
    assert.doesNotMatch(text, SECRETS);
    const values = { DATABASE_URL: '${{database.url}}2' };
    await assert.rejects(confirm('deis_setValues', { values }), /has asked nothing.*reaches its data/);
  });
});
