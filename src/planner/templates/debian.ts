import { lines } from './text';

const PACKAGES_PER_LINE = 6;

function inRows(packages: readonly string[]): string[] {
  const rows = [];
  for (let start = 0; start < packages.length; start += PACKAGES_PER_LINE)
    rows.push(`    ${packages.slice(start, start + PACKAGES_PER_LINE).join(' ')} \\`);
  return rows;
}

const install = (packages: readonly string[]): string => lines`
  RUN apt-get update && apt-get install -y --no-install-recommends \
  ${inRows(packages)}
    && rm -rf /var/lib/apt/lists/*
`;

/** By version of Python, its last patch release from before Debian 12. */
const LAST_ON_DEBIAN_11: Readonly<Record<string, number>> = { 7: 16, 8: 16, 9: 16, 10: 11, 11: 3 };

/** Whether the image exists only on Debian 11 or older, whose packages have left the mirrors. */
export function isOnArchivedDebian(image: string): boolean {
  const [, minor, patch] = /^python:3\.(\d+)(?:\.(\d+))?/.exec(image) ?? [];
  if (minor === undefined) return /^node:(?:1[2-5]|17|19)\b/.test(image);
  return Number(minor) < 7 || Number(patch ?? Infinity) <= (LAST_ON_DEBIAN_11[minor] ?? -1);
}

/** Begins a stage that has these packages of Debian. The last stage has no name. */
export function beginStage(image: string, packages: readonly string[], name?: string): string {
  const alias = name === undefined ? '' : ` AS ${name}`;
  // The full image has all the packages that a template asks for.
  if (packages.length > 0 && isOnArchivedDebian(image)) return `FROM ${image.replace(/-slim$/, '')}${alias}`;
  return lines`
    FROM ${image}${alias}
    ${packages.length > 0 && install(packages)}
  `;
}
