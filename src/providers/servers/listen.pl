# Greets with a name, then returns what it gets. It ends with its input. Arguments: the port to prefer, the name.
use IO::Socket::INET;
use IO::Select;
$| = 1;
$SIG{CHLD} = "IGNORE";
alarm 120;
my ($port, $name) = @ARGV;
my $server = IO::Socket::INET->new(Listen => 64, ReuseAddr => 1, LocalPort => $port) || IO::Socket::INET->new(Listen => 64);
print "deis:port ", $server->sockport, "\n";
my $both = IO::Select->new($server, \*STDIN);
until (grep { $_ != $server } $both->can_read) {
  my $client = $server->accept or next;
  next if fork;
  close $server;
  close STDOUT;
  close STDERR;
  alarm 10;
  print $client "$name\n";
  print $client scalar <$client>;
  exit;
}
