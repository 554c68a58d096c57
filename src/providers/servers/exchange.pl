# Sends small and full datagrams to the other servers, and prints each kind that arrives with its source. A firewall
# takes them for replies, because both sides send from the same port. Arguments: the port, the own name, ADDRESS=MTU
# each.
use IO::Socket::INET;
$| = 1;
alarm 30;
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
print reverse sort keys %seen;
