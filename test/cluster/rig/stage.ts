import * as v from 'valibot';

const Replica = v.object({
  /** Files of the image's configuration and of its layers, the lowest first. */
  config: v.string(),
  layers: v.array(v.string()),
});

const schema = v.object({
  /** For disks, and for what test files share. It is removed with the rig. */
  folder: v.string(),
  /** One folder for each hierarchy of control groups. */
  groups: v.array(v.string()),
  /** The `lowerdir` of a droplet's disk. */
  dropletLayers: v.string(),
  /** That of a server without a node's packages. A lab that was started earlier has none. */
  serverLayers: v.optional(v.string(), ''),
  /** That of a droplet with ufw and nftables, both turned off. */
  firewallLayers: v.optional(v.string(), ''),
  /** That of a Debian with PostgreSQL, restic and an S3 server. */
  backupLayers: v.optional(v.string(), ''),
  /** The folders of the projects that official generators have made. */
  generated: v.optional(v.record(v.string(), v.string()), {}),
  /** The replicas of official images, by names such as `node:24-slim`. */
  replicas: v.optional(v.record(v.string(), Replica), {}),
  /** The package registries of their tools, each with the Unix socket that leads to it. */
  registries: v.optional(v.array(v.object({ host: v.string(), port: v.number(), socket: v.string() })), []),
});

const given = process.env['DEIS_TEST_CLUSTER'];
if (given === undefined) throw new Error('These tests need the rig: start them with npm run test:cluster.');

/** What scripts/cluster/rig.mjs has prepared. */
export const stage = v.parse(schema, JSON.parse(given));

/** The rig's computer as droplets see it: their gateway, name server and Docker Hub. */
export const INTERNET = '203.0.113.1';
