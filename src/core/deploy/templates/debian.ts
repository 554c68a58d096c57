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

/** Begins a stage that has these packages of Debian. The last stage has no name. */
export function beginStage(image: string, packages: readonly string[], name?: string): string {
  const alias = name === undefined ? '' : ` AS ${name}`;
  return lines`
    FROM ${image}${alias}
    ${packages.length > 0 && install(packages)}
  `;
}
