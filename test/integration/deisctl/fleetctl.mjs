#!/usr/bin/env node
/**
 * Stands in for fleetctl: one state file, and the words and exit codes that were recorded of fleetctl 1.0. A unit needs three looks to
 * get from one state to the next. `broken` units crash again and again, `unfit` ones find no machine.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

const FILE = process.env.FLEET_STATE;
const MACHINES = ['0b37ef0e', '41382dcd', '71395c3c'];
const state = JSON.parse(readFileSync(FILE, 'utf8'));
const TRUSTING = '--strict-host-key-checking=false';
const [verb, ...words] = process.argv.slice(2).filter((word) => word !== TRUSTING);
const options = Object.fromEntries(
  words.filter((word) => word.startsWith('--')).map((word) => word.slice(2).split('=')),
);
const names = words.filter((word) => !word.startsWith('--'));
state.calls.push([verb, ...names.map((name) => path.basename(name))].join(' '));

const save = () => writeFileSync(FILE, JSON.stringify(state));
const out = (text) => process.stdout.write(`${text}\n`);
function end(message) {
  process.stderr.write(`${message}\n`);
  save();
  process.exit(1);
}
const table = (rows) =>
  rows.forEach((row) =>
    out(
      options.fields
        .split(',')
        .map((field) => row[field])
        .join('\t\t'),
    ),
  );

if (state.isDown)
  end(
    'Error retrieving list of units from repository: googleapi: Error 503: fleet server unable to communicate with etcd',
  );

const STARTING = ['inactive/dead', 'activating/start-pre', 'active/running'];
const STOPPING = ['active/running', 'deactivating/stop-sigterm', 'inactive/dead'];
const CRASHING = ['activating/start-pre', 'active/running', 'activating/auto-restart'];

function systemdState(unit) {
  const isLaunched = unit.desired === 'launched';
  if (isLaunched && state.broken.includes(unit.name)) return CRASHING[unit.looks++ % 3];
  if (!isLaunched && !unit.hasRun) return 'inactive/dead';
  return (isLaunched ? STARTING : STOPPING)[Math.min(2, unit.looks++)];
}

const lists = {
  'list-machines': () => table(MACHINES.map((machine) => ({ machine }))),
  'list-unit-files': () =>
    table(
      state.units.map((unit) => ({ unit: unit.name, dstate: unit.desired, state: unit.isGlobal ? '-' : unit.desired })),
    ),
  'list-units': () =>
    table(
      state.units
        .filter(({ name }) => !state.unfit.includes(name))
        .flatMap((unit) => {
          const [active, sub] = systemdState(unit).split('/');
          const machines = unit.isGlobal ? MACHINES : MACHINES.slice(0, 1);
          return machines.map((machine) => ({ unit: unit.name, machine, load: 'loaded', active, sub }));
        }),
    ),
};

function set(desired) {
  const units = names.map((file) => {
    const name = path.basename(file);
    const known = state.units.find((unit) => unit.name === name);
    if (known !== undefined) return known;
    if (!existsSync(file)) end(`Error creating units: unable to find Unit(${name}) in Registry or on filesystem`);
    const text = readFileSync(file, 'utf8');
    const made = { name, text, desired: 'inactive', isGlobal: text.includes('Global=true'), looks: 0, hasRun: false };
    state.units.push(made);
    return made;
  });
  for (const unit of units.filter((one) => one.desired !== desired)) {
    Object.assign(unit, { desired, looks: 0, hasRun: unit.hasRun || desired === 'launched' });
    if (unit.isGlobal) out(`Triggered global unit ${unit.name} ${verb}`);
  }
  const late = units.find(({ name }) => state.unfit.includes(name));
  if (late !== undefined && !('no-block' in options))
    end(`Error waiting for units: timed out waiting for unit ${late.name} to report state ${desired}`);
}

if (verb in lists) lists[verb]();
else if (verb === 'load') set('loaded');
else if (verb === 'start') set('launched');
else if (verb === 'status' || verb === 'journal') {
  // The unit runs on another node, whose key is unknown.
  if (!process.argv.includes(TRUSTING)) end('Unable to SSH to remote host: ssh: handshake failed: unauthorized host');
  // For ssh, fleetctl makes a terminal raw. That stops a process that is not in the terminal's foreground.
  if (process.stdin.isTTY) process.stdin.setRawMode(true);
  // systemctl shows its text in a pager: on another node if ssh has a terminal, on this one if the output is one.
  const hasPager = process.stdin.isTTY || (process.stdout.isTTY && process.env.SYSTEMD_PAGER !== 'cat');
  if (verb === 'status' && hasPager) end('A pager waits for a key.');
  out(`● ${names[0]}`);
} else if (verb === 'destroy') {
  state.units = state.units.filter(({ name }) => !names.includes(name));
  names.forEach((name) => out(`Destroyed ${name}`));
} else process.stderr.write(`Error: unknown command "${verb}" for "fleetctl"\n`); // And exits with 0.
save();
