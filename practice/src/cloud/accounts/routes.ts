import { hasScope, teamOf } from './accounts';
import type { Route } from '../api/router';
import { timestamp } from '../api/render';
import { reservedIpLimit } from '../reservedIps/reservedIps';

const AT_LIMIT = { status: 'warning', status_message: 'Your team has created the maximum allowed number of Droplets.' };

export const accountRoutes: readonly Route[] = [
  {
    method: 'GET',
    path: '/v2/account',
    scope: 'account:read',
    run: ({ cloud, identity: { account, user, scopes } }) => ({
      status: 200,
      body: {
        account: {
          // With a custom scope that does not read droplets the limit is left out.
          ...(hasScope(scopes, 'droplet:read') && { droplet_limit: account.dropletLimit }),
          floating_ip_limit: reservedIpLimit(account),
          reserved_ip_limit: reservedIpLimit(account),
          volume_limit: 100,
          name: user.name,
          email: user.email,
          uuid: user.uuid,
          email_verified: account.isEmailVerified,
          status: account.status,
          status_message: account.statusMessage,
          ...(account.status === 'active' && cloud.droplets.remaining(account) <= 0 && AT_LIMIT),
          ...((account.hasTeam ?? true) && { team: teamOf(account) }),
        },
      },
    }),
  },
  {
    method: 'GET',
    path: '/v2/customers/my/balance',
    scope: 'billing:read',
    run: ({ cloud, account }) => {
      const now = cloud.timeline.now();
      const used = cloud.billing.monthToDate(account, now).toFixed(2);
      return {
        status: 200,
        body: {
          month_to_date_balance: used,
          account_balance: '0.00',
          month_to_date_usage: used,
          generated_at: timestamp(now),
        },
      };
    },
  },
];
