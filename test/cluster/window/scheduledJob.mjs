import * as ui from '../../ui/recipes.mjs';

/** The row of the app `chat` must be open. */
export async function runJobNow(page) {
  await ui.rowSays(page, 'Clusters', 'cron.1', /next in \d+ \w+ · not run yet/);
  const row = ui.treeRow(page, 'Clusters', 'cron.1');
  await row.hover();
  await row.getByRole('button', { name: 'Run Scheduled Job Now' }).click();
  await ui.notification(page, 'The job cron.1 of chat succeeded');
  await ui.rowSays(page, 'Clusters', 'cron.1', /next in \d+ \w+ · succeeded/);
}
