import { createHash } from 'node:crypto';
import { ignoring, type Docker, type DockerCall } from './docker';
import { label, withLabel } from './labels';

/** About 250 MB of packages are downloaded. */
const BUILD_MS = 60 * 60_000;

/** The one image of all nodes. `files` is its build context; other files make another image. */
export class NodeImage {
  readonly name: string;

  constructor(
    private readonly docker: Docker,
    private readonly files: Readonly<Record<string, string>>,
  ) {
    this.name = `deis-node:${createHash('sha256').update(JSON.stringify(files)).digest('hex').slice(0, 12)}`;
  }

  async isBuilt(signal?: AbortSignal): Promise<boolean> {
    return (await this.docker(['images', '--quiet', this.name], { signal })).length > 0;
  }

  /** Does nothing if the image is there. */
  async build(call: Pick<DockerCall, 'signal' | 'onLine'> = {}): Promise<void> {
    if (await this.isBuilt(call.signal)) return;
    const { signal } = call;
    const [[context = ''], [architecture]] = await Promise.all([
      this.docker(['context', 'inspect', '--format={{.Name}}'], { signal }),
      this.docker(['version', '--format={{.Server.Arch}}'], { signal }),
    ]);
    // The engine's own builder has the name of the context. One that the user has chosen may keep its result to itself.
    const environment = { BUILDKIT_PROGRESS: 'plain', BUILDX_BUILDER: context };
    // The engine may have the base image for another processor.
    const platform = architecture === undefined ? [] : [`--platform=linux/${architecture}`];
    const args = ['build', `--tag=${this.name}`, ...platform, label('image', 1), '-'];
    await this.docker(args, { ...call, environment, files: this.files, timeoutMs: BUILD_MS });
  }

  /** The images of this and of earlier versions that no container uses. */
  async listUnused(signal?: AbortSignal): Promise<string[]> {
    const names = await this.docker(['images', withLabel('image'), '--format={{.Repository}}:{{.Tag}}', 'deis-node'], {
      signal,
    });
    const users = await Promise.all(
      names.map((name) => this.docker(['ps', '--all', '--quiet', `--filter=ancestor=${name}`], { signal })),
    );
    return names.filter((_, index) => users[index]?.length === 0);
  }

  async removeUnused(signal?: AbortSignal): Promise<void> {
    for (const name of await this.listUnused(signal)) {
      await this.docker(['rmi', name], { signal }).catch(ignoring(/no such image|is using/i));
    }
  }
}
