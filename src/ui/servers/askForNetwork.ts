import type { NetworkChoice, NetworkKind } from '../../core/model/machines/servers';
import { choose } from '../dialogs';

/** Undefined: cancelled. A check can't tell a direct link from one that another server relays, so the list says what is needed. */
export async function askForNetwork({ wireGuard, vendor }: NetworkChoice): Promise<NetworkKind | undefined> {
  const chosen = await choose<{ label: string; description: string; detail: string; kindOfNetwork: NetworkKind }>(
    [
      {
        label: '$(lock) WireGuard',
        description: wireGuard,
        detail: 'Encrypted. Each server needs a direct link to every other, because a hub that fails cuts off all.',
        kindOfNetwork: 'wireGuard',
      },
      {
        label: "$(unlock) The vendor's network",
        description: vendor,
        detail: "Not encrypted. Use it only if the vendor's other customers can't reach it.",
        kindOfNetwork: 'vendor',
      },
    ],
    {
      title: 'Which network should the nodes use between them?',
      placeHolder: "It carries requests, data and secrets. You can't change it later.",
    },
  );
  return chosen?.kindOfNetwork;
}
