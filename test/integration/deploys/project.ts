/** A repository with four apps, as data that a history can change. Each file says where it is, so that an image shows what was built. */
import type { Files } from './computer';
import { BROKEN } from './memoryCluster';

export type Part = 'site' | 'api' | 'docs' | 'admin';
export const PARTS: readonly Part[] = ['site', 'api', 'docs', 'admin'];

/** The apps that the first deploys make. */
export const APPS: Readonly<Record<Part, string>> = { site: 'shop', api: 'shop-api', docs: 'docs', admin: 'admin' };

export class Project {
  revision = 1;
  broken: Part | undefined;
  service = 'api';
  readonly places = { site: '', api: 'api/', docs: '', admin: 'admin/' };
  readonly dockerfiles = { site: 'Dockerfile', api: 'Dockerfile', docs: 'Dockerfile.docs', admin: 'Dockerfile' };
  /** Those of the site's Dockerfile. The Compose file builds the one at `target`. */
  readonly stages = ['live', 'slim', 'debugging'];
  target = 0;
  readonly values: Record<'site' | 'api', Record<string, string>> = {
    site: { SIGNUPS: 'open', BUCKET: 'scratch-files' },
    api: { PRICES: 'euros' },
  };

  /** What the files say that the part is built from. */
  buildOf(part: Part): { dockerfile: string; stage: string } {
    const stage = part === 'site' ? (this.stages[this.target] ?? '') : '';
    return { dockerfile: this.places[part] + this.dockerfiles[part], stage };
  }

  /** The site and the docs share their folder. */
  codeOf(part: Part): string {
    return `${part === 'docs' ? 'site' : part} ${this.revision}`;
  }

  /** `hasProduction`: this computer has the Compose file for production, which git ignores. */
  valuesOf(part: 'site' | 'api', hasProduction: boolean): Record<string, string> {
    return { ...this.values[part], ...(part === 'site' && hasProduction && { BUCKET: 'customer-files' }) };
  }

  files(hasProduction: boolean): Files {
    const { service, places, dockerfiles, stages } = this;
    const services = {
      web: {
        build: { context: '.', dockerfile: dockerfiles.site, target: stages[this.target] },
        ports: [80],
        environment: { ...this.values.site, API_URL: `http://${service}:80` },
      },
      [service]: {
        build: { context: places.api, dockerfile: dockerfiles.api },
        expose: [80],
        environment: this.values.api,
      },
    };
    const files: Files = { '.gitignore': 'compose.production.yaml\n', 'compose.yaml': JSON.stringify({ services }) };
    if (hasProduction)
      files['compose.production.yaml'] = 'services: { web: { environment: { BUCKET: customer-files } } }';
    for (const part of PARTS) {
      const { dockerfile } = this.buildOf(part);
      const starts = part === 'site' ? stages.map((name) => `FROM base AS ${name}`) : ['FROM base'];
      files[dockerfile] = [
        `# ${dockerfile}`,
        ...starts.map((from) => `${from}\nCOPY . .\nEXPOSE 80\nCMD ["serve"]`),
      ].join('\n');
      files[`${places[part]}code`] = this.codeOf(part);
    }
    if (this.broken !== undefined) files[places[this.broken] + BROKEN] = '';
    return files;
  }
}
