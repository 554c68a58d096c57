import fs from 'node:fs';
import * as ui from '../../../ui/recipes.mjs';
import { listNodes } from '../docker.mjs';

export const noDocker = {
  title: 'without Docker, the questions say so and preselect another place',
  async run(window, t) {
    if (listNodes().length > 0) return t.skip('the kept lab has a cluster');
    const { page, quickInput } = window;
    const preselects = (hasText) => quickInput.locator('.monaco-list-row.focused', { hasText }).waitFor();
    fs.writeFileSync(window.file('stopped'), '');
    t.after(() => fs.rmSync(window.file('stopped')));

    await window.run('Create Cheap Cluster');
    await ui.question(page, ui.WHERE);
    await preselects('Practice cloud');
    await ui.pick(page, /This computer, free/);
    await ui.dialog(page).getByText('Docker is not running').waitFor();
    await page.keyboard.press('Escape');
    await quickInput.getByRole('option', { name: /This computer, not available.*Start Docker/ }).waitFor();
    await page.keyboard.press('Escape');

    await window.run('Deploy App…');
    await ui.pick(page, 'The sample app');
    await quickInput.getByRole('option', { name: /On this computer, not available.*Docker is not running/ }).waitFor();
    await preselects('Choose where');
    await ui.accept(page);
    await ui.question(page, ui.WHERE);
    await preselects('DigitalOcean');
    await ui.accept(page);
    await ui.question(page, 'Create Cheap Cluster: Platform');
    await preselects('Docker Swarm');
  },
};
