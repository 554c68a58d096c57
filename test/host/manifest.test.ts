import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { activate } from './deis';

interface Manifest {
  readonly contributes: {
    readonly commands: readonly { command: string; title: string; category: string }[];
    readonly configuration: { properties: Record<string, { markdownDescription?: string; scope?: string }> };
    readonly menus: Record<string, readonly { command?: string; when?: string }[]>;
  };
}

/** The titles that the product's requirements name. Other titles may be reworded. */
const REQUIRED_TITLES = {
  'deis.cluster.create': 'Create Cheap Cluster',
  'deis.swap.register': 'Register swapon.service',
  'deis.platform.configure': 'Configure Platform',
  'deis.platform.install': 'Install Platform',
  'deis.platform.start': 'Start Platform',
  'deis.platform.stop': 'Stop Platform',
  'deis.platform.uninstall': 'Uninstall Platform',
  'deis.node.powerOff': 'Power off node',
  'deis.node.openTerminal': 'Open SSH Terminal',
};

describe('package.json', () => {
  let manifest: Manifest;
  before(async () => {
    await activate();
    manifest = vscode.extensions.getExtension('deis-cheap-cluster.deis-cheap-cluster')?.packageJSON as Manifest;
  });

  it('all commands in package.json are registered, also those that the palette hides, and have the right title and category', async () => {
    const { commands } = manifest.contributes;
    const registered = new Set(await vscode.commands.getCommands(true));

    for (const [id, title] of Object.entries(REQUIRED_TITLES)) {
      const found = commands.find(({ command }) => command === id);
      assert.deepEqual([found?.category, found?.title], ['Deis', title]);
    }
    assert.deepEqual(
      commands.filter(({ command }) => !registered.has(command)),
      [],
    );
    for (const { command, category } of commands) {
      assert.match(category, command.startsWith('deis.practice.') ? /^Practice$/ : /^Deis( App| Backups| Database)?$/);
    }
  });

  it('Without a cluster, the palette offers Create Cheap Cluster first, also when a token is stored', () => {
    const { commands, menus } = manifest.contributes;
    const needs = (command: string): string | undefined =>
      menus['commandPalette']?.find((item) => item.command === command)?.when;

    // VS Code sorts the commands by these labels.
    const labels = commands
      .filter(({ command }) => needs(command)?.endsWith('deis.hasToken') ?? true)
      .map(({ category, title }) => `${category}: ${title}`)
      .sort((a, b) => a.localeCompare(b));

    assert.equal(labels[0], 'Deis: Create Cheap Cluster');
    assert.ok(labels.includes('Deis: Remove DigitalOcean Token'));
  });

  it('all registered commands and menu items are declared in package.json', async () => {
    const known = new Set(manifest.contributes.commands.map(({ command }) => command));
    const ours = (await vscode.commands.getCommands(true)).filter((id) => id.startsWith('deis.'));
    const viewCommands = 'deis.clusters.'; // VS Code generates these from the view's id.

    assert.deepEqual(
      ours.filter((id) => !known.has(id) && !id.startsWith(viewCommands)),
      [],
    );
    const items = Object.values(manifest.contributes.menus).flat();
    assert.deepEqual(
      items.filter(({ command }) => command !== undefined && !known.has(command)),
      [],
    );
  });

  it('workspace settings cannot change the addresses that receive a token', () => {
    const { properties } = manifest.contributes.configuration;
    const addresses = ['digitalOcean.apiUrl', 'https.directoryUrl', 'bootstrap.discoveryUrl', 'deisctl.installerUrl'];

    for (const key of addresses) assert.equal(properties[`deis.${key}`]?.scope, 'machine', key);
    for (const [key, setting] of Object.entries(properties)) assert.ok(setting.markdownDescription, key);
  });

  it('activate() returns API version 1, whose snapshots are copies', async () => {
    const api = await activate();

    assert.equal(api.apiVersion, 1);
    assert.deepEqual(Object.keys(api).sort(), ['apiVersion', 'onDidChange', 'snapshot']);
    api.snapshot().push({} as never);
    assert.deepEqual(api.snapshot(), []);
  });
});
