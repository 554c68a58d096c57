import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** From this checkout, because the guest reaches no package registry. */
const PACKAGES = ['typescript', '@types/node', 'undici-types'];

const DOCKERFILE = `FROM node:20-slim AS build
WORKDIR /app
COPY . .
RUN npm ci
RUN node node_modules/typescript/bin/tsc --strict --module nodenext --target es2022 --skipLibCheck server.ts
FROM node:20-slim
COPY --from=build /app/server.js /
EXPOSE 8080
CMD ["node", "/server.js"]
`;

/** The files of an app whose build runs `npm ci` and `tsc`. It answers "compiled". */
export function typescriptApp(): Record<string, string | Buffer> {
  const packed = PACKAGES.map((name, index) => {
    const folder = `node_modules/${name}`;
    const { version } = JSON.parse(readFileSync(`${folder}/package.json`, 'utf8')) as { version: string };
    const tar = execFileSync('tar', ['-cz', '-C', folder, '--transform=s,^[.],package,', '.'], { maxBuffer: 2 ** 26 });
    return { name, folder, version, tar, file: `${index}.tgz` };
  });
  const root = {
    name: 'app',
    dependencies: Object.fromEntries(packed.map(({ name, file }) => [name, `file:${file}`])),
  };
  const locked = packed.map(({ folder, version, file }) => [folder, { version, resolved: `file:${file}` }] as const);
  return {
    Dockerfile: DOCKERFILE,
    'package.json': JSON.stringify(root),
    'package-lock.json': JSON.stringify({ lockfileVersion: 3, packages: { '': root, ...Object.fromEntries(locked) } }),
    'server.ts': `import { createServer } from 'node:http';\ncreateServer((_, reply) => reply.end('compiled')).listen(8080);\n`,
    ...Object.fromEntries(packed.map(({ file, tar }) => [file, tar])),
  };
}
