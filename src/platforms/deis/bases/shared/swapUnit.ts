import type { UnitOption } from '../../model/units';

/** Clusters of larger machines may have no swap. */
export const hasSwapUnit = ({ swapSizeMb }: { readonly swapSizeMb: number }): boolean => swapSizeMb > 0;

/** The space that must stay free for Ceph's journal and the images. */
const MIN_FREE_MB = 1_024;

/**
 * The name contains the size, and the file gets this name only when it is complete. So if the file exists, it has the
 * right size and a signature.
 */
export const swapFile = (sizeMb: number): string => `/var/vm/swap-${sizeMb}mb`;

/**
 * Idempotent, because it runs at each boot and again when fleet launches the unit. It must not contain `$` or `%`,
 * which systemd, cloud-init and fleet expand in different ways.
 */
function execLines(sizeMb: number): string[] {
  const file = swapFile(sizeMb);
  const part = `${file}.part`;
  return [
    'mkdir -p /var/vm',
    `test -f ${file} || test "\`df --output=avail -m /var/vm | tail -n 1\`" -ge ${sizeMb + MIN_FREE_MB} || ` +
      `{ echo "Not enough free disk for ${sizeMb} MB of swap" >&2; exit 1; }`,
    // dd, which takes a minute, is for file systems without fallocate.
    `test -f ${file} || fallocate -l ${sizeMb}m ${part} || dd if=/dev/zero of=${part} bs=1M count=${sizeMb}`,
    `test -f ${file} || { chmod 600 ${part} && mkswap ${part} && mv ${part} ${file}; }`,
    `grep -q "^${file} " /proc/swaps || swapon ${file}`,
  ];
}

function swapService(sizeMb: number, unit: readonly UnitOption[]): UnitOption[] {
  const service = (name: string, value: string): UnitOption => ({ section: 'Service', name, value });
  return [
    { section: 'Unit', name: 'Description', value: `Swap file of ${sizeMb} MB` },
    ...unit,
    service('Type', 'oneshot'),
    service('RemainAfterExit', 'yes'),
    ...execLines(sizeMb).map((line) => service('ExecStart', `/bin/sh -c '${line}'`)),
    service('ExecStop', `-/bin/sh -c 'swapoff ${swapFile(sizeMb)}'`),
  ];
}

/** The global unit of the guide: every node that joins or reboots activates its swap. */
export const swapUnitOptions = (sizeMb: number): UnitOption[] => [
  // Never runs at the same time as the unit that does the same work at boot.
  ...swapService(sizeMb, [{ section: 'Unit', name: 'After', value: SWAP_AT_BOOT_UNIT }]),
  { section: 'X-Fleet', name: 'Global', value: 'true' },
];

export const SWAP_AT_BOOT_UNIT = 'swap-at-boot.service';

/**
 * Does the same work at boot, before docker starts. fleet's unit would start only when etcd has quorum, at the same
 * time as the platform, which needs the memory.
 */
export const swapAtBootText = (sizeMb: number): string =>
  renderUnit(swapService(sizeMb, [{ section: 'Unit', name: 'Before', value: 'docker.service' }]));

/** The text of a unit file. */
export function renderUnit(options: readonly UnitOption[]): string {
  const lines: string[] = [];
  let section = '';
  for (const option of options) {
    if (option.section !== section) {
      section = option.section;
      lines.push(...(lines.length > 0 ? [''] : []), `[${section}]`);
    }
    lines.push(`${option.name}=${option.value}`);
  }
  return `${lines.join('\n')}\n`;
}
