# Prints the source address of each connection, and again if full packets pass too. Arguments: ADDRESS:PORT=NAME each.
use IO::Socket::INET;
$| = 1;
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
1 while wait > 0;
