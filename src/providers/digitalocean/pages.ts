import type * as v from 'valibot';
import { ClusterError } from '../../core/model/errors';
import { call, type Access, type CallSpec, type Reply } from './call';
import { PageReply } from './replies';
import type { Query } from './session';

/** DigitalOcean's maximum; the default is 20 (OpenAPI description, "Links & Pagination"). */
const PER_PAGE = '200';
/** 40 000 items. A longer list is treated as an error. */
const MAX_PAGES = 200;

/** Reads all pages of a list by following `links.pages.next`. The library reads only the first one. */
export async function callAllPages<T extends v.GenericSchema>(
  access: Access,
  spec: CallSpec,
  schema: T,
): Promise<v.InferOutput<T>[]> {
  const pages: v.InferOutput<T>[] = [];
  const own: Query = { ...spec.query, per_page: PER_PAGE };
  let query: Query | undefined = { page: '1', ...own };
  while (query !== undefined) {
    if (pages.length === MAX_PAGES) {
      throw new ClusterError(`The list has more than ${MAX_PAGES} pages (${spec.what}).`, {
        code: 'badReply',
      });
    }
    const reply: Reply = await call(access, { ...spec, query });
    pages.push(reply.parse(schema));
    query = nextQuery(reply, { own, page: query['page'] ?? '', what: spec.what });
  }
  return pages;
}

/** Takes only the query from the link and keeps the own filters, so that a link can't lead to another server or a longer list. */
function nextQuery(reply: Reply, asked: { own: Query; page: string; what: string }): Query | undefined {
  const next = reply.parse(PageReply).links?.pages?.next;
  if (next === undefined || next === '') {
    return undefined;
  }
  const url = URL.canParse(next) ? new URL(next) : undefined;
  if (url?.origin !== reply.origin) {
    throw new ClusterError(`The next page of the list is on another server, so it was not requested (${asked.what}).`, {
      code: 'badReply',
    });
  }
  if (url.searchParams.get('page') === asked.page) {
    throw new ClusterError(`Page ${asked.page} of the list links to itself (${asked.what}).`, { code: 'badReply' });
  }
  return { ...Object.fromEntries(url.searchParams), ...asked.own };
}
