import type { Command } from '../calls/services';
import { choose } from '../dialogs';
import {
  DEFAULT_VENDOR,
  type AtProvider,
  providerTitle,
  providersWithToken,
} from '../../core/model/machines/providers';

/**
 * Finds out whose token a command is about, and checks an API caller's arguments against `allowed`. While only one vendor takes a
 * token, there is no question and no argument `provider`.
 */
export async function chooseVendor(
  call: Parameters<Command>[1],
  ...allowed: string[]
): Promise<AtProvider | undefined> {
  const vendors = providersWithToken();
  if (call.by === 'apiCaller') {
    call.args.allow(...allowed, ...(vendors.length > 1 ? ['provider'] : []));
    return { provider: call.args.oneOf('provider', vendors, DEFAULT_VENDOR) };
  }
  const items = vendors.map((provider) => ({ label: providerTitle({ provider }), provider }));
  return items.length === 1
    ? items[0]
    : await choose(items, { title: 'Which provider is the token for?', placeHolder: 'Provider' });
}
