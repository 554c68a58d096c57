/** Logins in Chromium, to apps that need HTTPS and run on three processes. */
import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import path from 'node:path';
import { chromium, type Page } from 'playwright-core';
import { requireBrowser } from '../../../scripts/serve/browser.mjs';
import { stage } from '../rig/stage';
import { context } from '../rig/window';
import type { Check } from './projects';

const ARGUMENTS = ['--no-sandbox', '--disable-gpu', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE *.localhost'];

export async function inBrowser(profile: string, work: (page: Page) => Promise<void>): Promise<void> {
  const browser = await chromium.launchPersistentContext(profile, {
    executablePath: requireBrowser(),
    args: ARGUMENTS,
  });
  try {
    await work(await browser.newPage());
  } finally {
    await browser.close();
  }
}

export async function acceptCertificate(page: Page, address: string): Promise<void> {
  await assert.rejects(page.goto(address), /ERR_CERT_AUTHORITY_INVALID/);
  await page.getByText('Your connection is not private').waitFor();
  await page.getByRole('button', { name: 'Advanced' }).click();
  await page.locator('#proceed-link').click();
}

async function assertLoggedIn(page: Page, address: string): Promise<void> {
  for (let number = 1; number <= 12; number++) {
    await page.goto(`${address}/account?page=${number}`);
    assert.equal(await page.innerText('body'), 'Hello, ada.');
  }
}

async function logIn(address: string): Promise<void> {
  const profile = mkdtempSync(path.join(stage.folder, 'browser-'));
  await inBrowser(profile, async (page) => {
    await acceptCertificate(page, address);
    await page.fill('[name=username]', 'ada');
    await page.fill('[name=password]', 'secret');
    await page.getByRole('button', { name: 'Log in' }).click();
    await page.waitForURL(/^https:.*\/account$/);
    await assertLoggedIn(page, address);
  });
  await inBrowser(profile, (page) => assertLoggedIn(page, address));
}

export const logsInToExpress: Check = async ({ cluster: { operator, id }, app }) => {
  const { processes } = await operator.apps.readDetails(id, app, context.signal);
  assert.equal(processes.length, 3);
  await logIn((await operator.apps.addresses.findLocalHttps(id, app, context.signal)) ?? assert.fail('No HTTPS.'));
};

/** It starts at the HTTP address, which Django redirects. */
export const logsInToDjango: Check = async ({ cluster: { operator, id }, app }) => {
  const addUser = `python manage.py shell -c "User.objects.create_user('ada', password='secret')"`;
  await operator.apps.run(id, app, addUser, context);
  await logIn((await operator.apps.addresses.findLocal(id, app, context.signal)) ?? assert.fail('No address.'));
};
