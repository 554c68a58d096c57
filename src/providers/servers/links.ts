/** Tries the private network with real connections. Every Debian has Perl, and nothing is written. */
import { randomBytes } from 'node:crypto';
import { PassThrough } from 'node:stream';
import { splitLines } from '../../core/parse/lines';
import type { NodeConnection } from '../../core/ports/nodeConnection';
import type { Card } from './facts';

/** Greets with a name, then returns what it gets. It ends with its input. Arguments: the port to prefer, the name. */
const LISTEN = String.raw`use IO::Socket::INET; use IO::Select; $| = 1; $SIG{CHLD} = "IGNORE"; alarm 120;
my ($port, $name) = @ARGV;
my $server = IO::Socket::INET->new(Listen => 64, ReuseAddr => 1, LocalPort => $port) || IO::Socket::INET->new(Listen => 64);
print "deis:port ", $server->sockport, "\n";
my $both = IO::Select->new($server, \*STDIN);
until (grep { $_ != $server } $both->can_read) {
  my $client = $server->accept or next;
  next if fork;
  close $server; close STDOUT; close STDERR; alarm 10;
  print $client "$name\n";
  print $client scalar <$client>;
  exit;
}`;

/** Prints the source address of each connection, and again if full packets pass too. Arguments: ADDRESS:PORT=NAME each. */
const CALL = String.raw`use IO::Socket::INET; $| = 1;
for (@ARGV) {
  next if fork;
  my ($place, $name) = split /=/;
  alarm 8;
  my $server = IO::Socket::INET->new(PeerAddr => $place, Timeout => 4) or exit;
  read($server, my $greeting, length($name) + 1);
  $greeting eq "$name\n" or exit;
  print "deis:small $_ ", $server->sockhost, "\n";
  my $text = "x" x 30000 . "\n";
  print $server $text;
  print "deis:large $_ ", $server->sockhost, "\n" if <$server> eq $text;
  exit;
}
1 while wait > 0;`;

/**
 * Sends small and full datagrams to the other servers, and prints each kind that arrives with its source. A firewall takes them for
 * replies, because both sides send from the same port. Arguments: the port, the own name, ADDRESS=MTU each.
 */
const EXCHANGE = String.raw`use IO::Socket::INET; $| = 1; alarm 30;
my ($port, $name, @places) = @ARGV;
my $socket = IO::Socket::INET->new(Proto => "udp", LocalPort => $port, Blocking => 0) or exit;
for (1 .. 20) {
  for (@places) {
    my ($address, $mtu) = split /=/;
    my $to = pack_sockaddr_in($port, inet_aton($address));
    send($socket, $_, 0, $to) for "small $name\@$address", pack("A" . ($mtu - 28), "large $name\@$address");
  }
  select undef, undef, undef, 0.2;
  while (my $from = recv($socket, my $text, 100, 0)) {
    $seen{"deis:$1 " . inet_ntoa((unpack_sockaddr_in($from))[1]) . "\n"} = 1 if $text =~ /^(\w+ \w+\@[\d.]+)/;
  }
}
print reverse sort keys %seen;`;

export interface Listener {
  /** Where it answers, for `callListeners`. */
  at(address: string): string;
  close(): Promise<void>;
}

export interface Link {
  /** The address that the caller has used. */
  readonly source: string;
  readonly carriesFullPackets: boolean;
}

/** On the cluster's own port if that is free, so that a vendor's firewall is noticed. */
export async function listen(node: NodeConnection, port: number, signal: AbortSignal): Promise<Listener> {
  const name = randomBytes(8).toString('hex');
  const stdinStream = new PassThrough();
  let ended: Promise<unknown> = Promise.resolve();
  const chosen = await new Promise<string>((resolve) => {
    let output = '';
    const onStdout = (text: string): void => {
      const [, digits] = /deis:port (\d+)\n/.exec((output = output.slice(-100) + text)) ?? [];
      if (digits !== undefined) resolve(digits);
    };
    const command = ['perl', '-e', LISTEN, String(port), name];
    // A server that can't listen counts as one that is not reached.
    const giveUp = (): void => resolve(String(port));
    ended = node.exec(command, { stdinStream, onStdout, signal, timeoutMs: 60_000 }).then(giveUp, giveUp);
  });
  return {
    at: (address) => `${address}:${chosen}=${name}`,
    async close() {
      stdinStream.end();
      await ended;
    },
  };
}

/** The places that answer. */
export async function callListeners(
  node: NodeConnection,
  places: readonly string[],
  signal: AbortSignal,
): Promise<Map<string, Link>> {
  const { stdout } = await node.exec(['perl', '-e', CALL, ...places], { signal });
  return parseLinks(stdout);
}

/** All servers must call this at the same time. Resolves with what has arrived here, by `SENDER'S NAME@OWN ADDRESS`. */
export async function exchangeDatagrams(
  node: NodeConnection,
  own: { readonly port: number; readonly name: string },
  others: readonly Card[],
  signal: AbortSignal,
): Promise<Map<string, Link>> {
  const places = others.map(({ address, mtu }) => `${address}=${mtu}`);
  const { stdout } = await node.exec(['perl', '-e', EXCHANGE, String(own.port), own.name, ...places], { signal });
  return parseLinks(stdout);
}

function parseLinks(stdout: string): Map<string, Link> {
  return new Map(
    splitLines(stdout).flatMap((line) => {
      const [, size, place, source = ''] = /^deis:(small|large) (\S+) ([\d.]+)$/.exec(line) ?? [];
      return place === undefined ? [] : [[place, { source, carriesFullPackets: size === 'large' }]];
    }),
  );
}
