import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import type { ClusterSnapshot, ClusterState, NodeSnapshot, NodeState } from '../../../src/core/model/cluster/snapshot';
import { PROVIDER_NAMES } from '../../../src/core/model/machines/providers';
import { describeSoftware } from '../../../src/core/watch/describe';
import { swarmPlatform } from '../../../src/platforms/swarm/platform';
import { isOnRow } from '../../../src/ui/calls/rowMenus';
import { findLacks, menuSuffix } from '../../../src/ui/needs';
import { clusterContext, nodeContext, platformContext } from '../../../src/ui/rows/rowContext';
import { CLUSTER_STATES, NODE_STATES } from '../../../src/ui/words';
import { DEIS } from '../../software';
import { commands, holds, menuOf, menus, paletteOf, paletteRuleOf, submenus } from './menus';

type Changes = Partial<ClusterSnapshot>;

const SWARM = describeSoftware(swarmPlatform);
const LOCAL: Changes = { provider: 'local', software: SWARM };
const PLATFORM_STATES = ['notInstalled', 'stopped', 'incomplete', 'complete'] as const;
const MANAGE = 'deis.cluster.manage';

const platform = (state: (typeof PLATFORM_STATES)[number]): Changes => ({
  platform: { state, missing: [], stopped: [] },
});
const node = (state: NodeState): NodeSnapshot => ({ name: 'deis-1', instanceId: 1, state, vote: 'leader' });
const cluster = (changes: Changes = {}): ClusterSnapshot => ({
  id: 'deis-aaaaa',
  name: 'deis',
  provider: 'practice',
  software: DEIS,
  state: 'healthy',
  summary: '',
  nodes: [node('ready')],
  units: [],
  missingUnits: [],
  steps: [],
  cost: { hourly: 0, monthly: 0, sinceCreation: 0 },
  ...platform('complete'),
  ...changes,
});
const clusterMenu = (changes?: Changes, menu?: string): string[] => menuOf(clusterContext(cluster(changes)), menu);

/** Every combination of one change from each list. */
const combine = (...lists: Changes[][]): Changes[] =>
  lists.reduce((all, list) => all.flatMap((before) => list.map((change) => ({ ...before, ...change }))), [{}]);

const CLUSTERS = combine(
  PROVIDER_NAMES.map((provider) => ({ provider })),
  [{ software: DEIS }, { software: SWARM }],
  Object.keys(CLUSTER_STATES).map((state) => ({ state: state as ClusterState })),
  PLATFORM_STATES.map(platform),
  [{}, { problem: 'A problem' }],
  [{}, { isRepairable: true }],
).map((changes) => cluster(changes));
const NODES = Object.keys(NODE_STATES).flatMap((state) =>
  [false, true].map((isNoMember) => ({ ...node(state as NodeState), isNoMember })),
);

/** The other rows have fixed contexts. Taking every quoted word of the tree's code includes those of new rows. */
const FIXED = readdirSync('src/ui', { recursive: true, encoding: 'utf8' })
  .filter((file) => /^(rows|tree)[\\/]|Rows?\.ts$/.test(file))
  .flatMap((file) => [...readFileSync(`src/ui/${file}`, 'utf8').matchAll(/['`]([a-z][\w.-]*)/g)])
  .map(([, word = '']) => word);
const CONTEXTS = new Set([
  ...CLUSTERS.flatMap((each) => [
    clusterContext(each),
    platformContext(each),
    ...NODES.map((n) => nodeContext(each, n)),
  ]),
  ...FIXED.flatMap((word) => [word, `security.${word}`]),
]);

describe('Context menus', () => {
  it('no row has more than ten entries, an app twelve, or an entry twice, in any state', () => {
    assert.ok(['app', 'apps', 'security', 'unit.up', 'security.dns'].every((context) => CONTEXTS.has(context)));
    for (const context of CONTEXTS) {
      const top = menuOf(context);
      const below = submenus.filter(({ label }) => top.includes(label)).map(({ id }) => menuOf(context, id));
      const most = /^app(\.|$)/.test(context) ? 12 : 10;
      for (const menu of [top, ...below]) assert.ok(menu.length <= most, `${context}: ${menu.join(', ')}`);
      const all = [top, ...below].flat();
      assert.deepEqual(all, [...new Set(all)], context);
    }
  });

  it('a command that has lost its row offers the rows on which VS Code shows it', () => {
    const shownOn = (viewItem: string, menu: string): string[] =>
      (menus[menu] ?? [])
        .filter(({ when }) => holds(when, { view: 'deis.clusters', viewItem }))
        .flatMap(({ command, submenu = '' }) => command ?? shownOn(viewItem, submenu));

    for (const context of CONTEXTS) {
      const shown = shownOn(context, 'view/item/context');
      for (const { command } of commands)
        assert.equal(isOnRow({ commands, menus }, command, context), shown.includes(command), `${command} ${context}`);
    }
  });

  it('an app has its settings and the deploy elsewhere', () => {
    const menu = (changes?: Changes): string => menuOf(`app${menuSuffix(cluster(changes))}`).join();

    assert.match(menu(LOCAL), /Deploy App Elsewhere…,App Settings…/);
    assert.doesNotMatch(menu(), /App Settings/);
  });

  it('a healthy cluster leads with Deploy, and offers nothing for a platform that does not run', () => {
    assert.deepEqual(clusterMenu(), [
      'Deploy App…',
      'Show Dashboard',
      'Show Quorum',
      'Open SSH Terminal',
      'Run Fault Drill…',
      'Simulate a Failure…',
      'Manage',
      'Destroy Cluster',
    ]);
    assert.ok(clusterMenu({}, MANAGE).includes('Repair Cluster'));
    assert.doesNotMatch(clusterMenu({}, MANAGE).join(), /Install Platform|Start Platform/);
    assert.doesNotMatch(clusterMenu(LOCAL, MANAGE).join(), /swapon|Export Access|Speed|Start Over/);
  });

  it('a cluster in trouble leads with the remedy', () => {
    assert.equal(clusterMenu({ state: 'setupStopped' })[0], 'Resume Setup');
    assert.equal(clusterMenu({ state: 'noQuorum', problem: 'A problem' })[0], 'Recover Quorum');
    assert.equal(clusterMenu({ state: 'degraded', isRepairable: true })[0], 'Repair Cluster');
    assert.equal(clusterMenu(platform('stopped'))[0], 'Start Platform');
    assert.ok(!clusterMenu({ state: 'noQuorum' }).includes('Deploy App…'));
    assert.deepEqual(clusterMenu({ state: 'creating' }), ['Show Extension Log', 'Destroy Cluster']);
  });

  it('the Platform row offers what its state allows', () => {
    const menu = (changes: Changes): string =>
      menuOf(platformContext(cluster(changes)))
        .join()
        .replaceAll(' Platform', '');

    assert.equal(menu(platform('complete')), 'Configure,Stop,Uninstall');
    assert.equal(menu(platform('stopped')), 'Start,Configure,Uninstall');
    assert.equal(menu(platform('notInstalled')), 'Start,Install,Configure');
    assert.equal(menu(LOCAL), 'Configure');
    assert.equal(menu({ state: 'creating' }), '');
  });

  it('a node has Power off node at the top level while it is on, and Power on node while it is off', () => {
    for (const each of [cluster(), cluster(LOCAL), cluster({ provider: 'digitalocean' })]) {
      assert.deepEqual(menuOf(nodeContext(each, node('ready'))).slice(0, 2), ['Open SSH Terminal', 'Power off node']);
      assert.equal(menuOf(nodeContext(each, node('off')))[0], 'Power on node');
      assert.equal(menuOf(nodeContext(each, node('gone')))[0], 'Replace Node');
    }
  });
});

describe('Abilities', () => {
  it('package.json names only needs that are declared', () => {
    const named = [...JSON.stringify(menus).matchAll(/(?:deis\.lacks\.|\.no-)(\w+)/g)].map(([, name]) => name);

    assert.ok(named.includes('databases'));
    assert.deepEqual(
      named.filter((name) => !(`deis.lacks.${name}` in findLacks([]))),
      [],
    );
  });

  it('a row offers a command only if its platform has the ability', () => {
    const menu = (row: string, changes?: Changes): string => menuOf(`${row}${menuSuffix(cluster(changes))}`).join();

    assert.match(menu('nodes', LOCAL), /Update Nodes/);
    assert.doesNotMatch(menu('nodes'), /Update Nodes/);
    assert.match(menu('node.ready', { provider: 'digitalocean' }), /Droplet ID.*Control Panel/);
    assert.doesNotMatch(menu('node.ready', LOCAL), /Droplet/);
    assert.match(menu('app', LOCAL), /Git Remote/);
    assert.doesNotMatch(menu('app'), /Git Remote/);
  });

  it('the snapshot keeps its released fields', () => {
    const fields = ({ lacks, hasHttps, hasUpdates, hasAddressMover }: typeof DEIS) => [
      lacks,
      hasHttps,
      hasUpdates,
      hasAddressMover,
    ];

    assert.deepEqual(fields(DEIS), [['git'], undefined, undefined, undefined]);
    assert.deepEqual(fields(SWARM), [['installation', 'units', 'users'], true, true, true]);
  });
});

describe('The palette', () => {
  const palette = (all: readonly Changes[], isCurrent = true): string[] =>
    paletteOf({
      'deis.hasClusters': all.length > 0,
      ...findLacks(all.map((changes) => ({ cluster: cluster(changes), apps: { apps: [] }, isCurrent }))),
    });
  const HIDDEN = commands.filter(({ command }) => paletteRuleOf(command) === 'false');
  const FOR_TROUBLE = ['Resume Setup', 'Recover Quorum', 'Power on node', 'Replace Node'];
  const OF_THE_GUIDE = [
    'Create Cheap Cluster',
    'Register swapon.service',
    'Power off node',
    'Open SSH Terminal',
    ...['Configure', 'Install', 'Start', 'Stop', 'Uninstall'].map((verb) => `${verb} Platform`),
  ];

  it("has the guide's commands whenever a Deis cluster exists", () => {
    for (const each of CLUSTERS.filter(({ software, provider }) => software === DEIS && provider === 'practice')) {
      const titles = palette([each, LOCAL]);
      for (const title of OF_THE_GUIDE) assert.ok(titles.includes(title), title);
    }
  });

  it('hides what platform and provider of every cluster lack', () => {
    const lacking = /swapon|Install Platform|User|DNS|Export Access|Router Ports/;

    assert.doesNotMatch(palette([LOCAL]).join(), lacking);
    assert.ok(palette([LOCAL, { provider: 'digitalocean' }]).includes('Open Router Ports'));
    assert.ok(!palette([]).includes('Destroy Cluster'));
  });

  it('leaves out the rare commands, and each of them is offered on a row or in a panel', () => {
    const onRows = [
      ...CONTEXTS,
      'database.connected',
      'appDomains.httpsFailed',
      'reservedIp.badToken',
      'productionLine.open',
      'productionLine.dismissed',
    ].flatMap((row) => menuOf(row));

    // Update Variables is a row of its own. The export is a button of the dashboard, which test/ui/dashboard.test.mjs clicks. The plan is for programs.
    assert.deepEqual(HIDDEN.flatMap(({ title, command }) => (onRows.includes(title) ? [] : command)).sort(), [
      'deis.app.updateValues',
      'deis.dashboard.export',
      'deis.planDeploy',
    ]);
  });

  it('no message tells the user to run a command that the palette never has, without naming its row', () => {
    // The commands of units are told of in the rows of units.
    const titles = HIDDEN.flatMap(({ command, title }) =>
      command.startsWith('deis.unit.') ? [] : title.replace('…', ''),
    );
    const advice = new RegExp(`(?<!Click to )\\b[Rr]un (${titles.join('|')})\\b(?![^.]* row\\b)`, 'g');
    const found = readdirSync('src', { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts'))
      .flatMap((file) => [...readFileSync(`src/${file}`, 'utf8').matchAll(advice)].map(([text]) => `${file}: ${text}`));

    assert.deepEqual(found, []);
  });

  it('stays short after the tutorial', () => {
    const after = (changes: Changes): string[] => {
      const known = cluster({ software: SWARM, database: {} as never, ...changes });
      return paletteOf({
        'deis.hasClusters': true,
        'deis.hasDeployed': true,
        'deis.hasToken': known.provider === 'digitalocean',
        workspaceFolderCount: 1,
        ...findLacks([{ cluster: known, apps: { apps: [{ id: 'guestbook' } as never] }, isCurrent: true }]),
      });
    };
    const local = after(LOCAL);
    const production = after({
      provider: 'digitalocean',
      backups: { includesApps: true } as never,
      alerts: {} as never,
      reservedIp: { movesByItself: true } as never,
      exposure: { publicPorts: SWARM.publicPorts } as never,
    });
    assert.ok(local.length <= 45, local.join(', '));
    assert.ok(production.length <= 52, production.join(', '));
    assert.ok(local.includes('Enable HTTPS…'));
    assert.ok(!local.includes('Copy Backup Passphrase'));
    assert.ok(production.includes('Copy Backup Passphrase'));
    assert.ok(after({ state: 'noQuorum' }).includes('Copy Backup Passphrase'));
  });

  it('has remedies only if a cluster needs them, or if the state is not current', () => {
    const remedies = (titles: string[]): string[] => FOR_TROUBLE.filter((title) => titles.includes(title));

    assert.deepEqual(remedies(palette([{}])), []);
    assert.deepEqual(
      remedies(palette([{}, { state: 'noQuorum', problem: 'Lost', nodes: [node('off')] }])),
      FOR_TROUBLE,
    );
    assert.deepEqual(remedies(palette([{}], false)), FOR_TROUBLE);
    assert.ok(!palette([{}]).includes('Scale App…'));
  });
});
