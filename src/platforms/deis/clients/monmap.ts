import { badReply, excerpt } from '../../../core/parse/reply';

/** The list of monitors that each Ceph monitor stores on its disk. */
export interface Monmap {
  /** Increases with each change that the quorum has accepted. */
  readonly epoch: number;
  readonly monitors: readonly { readonly name: string; readonly address: string }[];
}

/** `monmaptool --print FILE`, which has no JSON: `0: 10.132.0.4:6789/0 mon.deis-1`. */
export function parseMonmap(text: string): Monmap {
  const epoch = /^epoch (\d+)$/m.exec(text)?.[1];
  const monitors = [...text.matchAll(/^\d+: ([\d.]+):\d+\/\d+ mon\.(\S+)$/gm)].map(([, address = '', name = '']) => ({
    name,
    address,
  }));
  if (epoch === undefined || monitors.length === 0) {
    throw badReply("Ceph's monmaptool", `it lists no monitors (${excerpt(text)})`);
  }
  return { epoch: Number(epoch), monitors };
}
