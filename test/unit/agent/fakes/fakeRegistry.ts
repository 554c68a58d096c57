import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { blobsOf } from '../../../../src/agent/deploy/registry';
import type { RequestOptions } from '../../../../src/agent/system/http';
import { refuse, type Call } from './fakeDocker';

/** A node's registry in memory. A manifest's digest is its tag. */
export class FakeRegistry {
  readonly tags = new Set<string>();
  /** What has been uploaded, by its digest. Nothing is collected. */
  readonly blobs = new Map<string, string>();
  readonly #manifests = new Map<string, string>();

  async answer({ line, query }: Call, body: RequestOptions['body']): Promise<unknown> {
    const [method, , , kind, key = ''] = line.split(/ \/|\//);
    if (kind === 'tags') return { tags: [...this.tags] };
    const content = body instanceof Readable ? await text(body) : String(body);
    if (kind === 'blobs') {
      if (method === 'PUT') this.blobs.set(query.get('digest') ?? '', content);
      return key === 'uploads' ? {} : JSON.parse(this.blobs.get(key) ?? refuse(404, 'blob unknown'));
    }
    if (method === 'PUT') {
      if (!blobsOf(content).every(({ digest }) => this.blobs.has(digest))) refuse(400, 'blob unknown to registry');
      this.#manifests.set(key, content);
      this.tags.add(key);
    }
    if (!this.tags.has(key)) refuse(404, 'manifest unknown');
    if (method === 'DELETE') this.tags.delete(key);
    return JSON.parse(this.#manifests.get(key) ?? '{}');
  }
}
