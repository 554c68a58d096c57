import type { Client, ClientChannel } from 'ssh2';

/** As many as a deploy sends calls at once. */
const SPARES = 4;

/**
 * Channels to a unix socket that are opened before they are needed, which saves each request a round trip. They are not sessions for sshd,
 * so they leave room for commands and terminals.
 */
export class SpareChannels {
  readonly #ready = new Set<ClientChannel>();
  #opening = 0;

  constructor(
    private readonly client: Client,
    private readonly socketPath: string,
  ) {}

  take(): ClientChannel | undefined {
    const [channel] = this.#ready;
    if (channel !== undefined) this.#ready.delete(channel);
    return channel;
  }

  refill(): void {
    try {
      for (; this.#ready.size + this.#opening < SPARES; this.#opening += 1)
        this.client.openssh_forwardOutStreamLocal(this.socketPath, (error, channel) => {
          this.#opening -= 1;
          if (error === undefined) this.#keep(channel);
        });
    } catch {
      // ssh2 throws if its socket is already closed. The request then reports the lost connection.
    }
  }

  /** The channel ends when the program behind the socket stops. */
  #keep(channel: ClientChannel): void {
    const drop = (): void => {
      if (this.#ready.delete(channel)) channel.close();
    };
    this.#ready.add(channel.on('error', drop).on('end', drop).on('close', drop).resume());
  }
}
