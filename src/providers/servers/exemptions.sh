# Reads the user's rules, and places the rule that accepts the mark of marks.sh among them. Argument: add, remove, or list-limited,
# which only prints those of $PORTS that the user allows for certain senders or cards.
place_exemptions() {
  local tools=()
  if has iptables; then tools+=(iptables-nft); if uses_legacy; then tools+=(iptables-legacy); fi; fi
  perl - "$1" $OPEN_MARK "${tools[@]}" <<'END'
use strict;
my ($verb, $mark, @tools) = @ARGV;
my $name = 'DEIS-OPEN';

# A rule about a certain sender, port or kind of bad packet also applies to the cluster. Bans by fail2ban are such rules.
sub is_specific {
  (local $_, my $hook) = @_;
  return /saddr (?!!=|vmap|0\.0\.0\.0\/0)|(?<!!) (-s|--src-range|--match-set) /
    || /dport (?!!=|vmap|[<>]|\d+-)|(?<!!) --dports? (?!\d+:)/
    || /state invalid |(?<!!= )(?<!with )(?<!! -p )\bicmp\b| over |-above |\bfib |\bip6 |frag-off| -f |docker/i
    || /tcp flags (?!syn (?!\|)|.*== syn (?!\|))|! --tcp-flags|--tcp-flags \S+ (?!SYN )/
    || ($hook eq 'input' ? /(daddr|(?<!!) -d) (127|224|255)\./ : /daddr (?!!=)|(?<!!) -d /);
}

# Sets "place" in this chain and in those that it jumps to: the index of the first rule that drops everything else.
sub find_places {
  my ($chains, $chain, $hook) = @_;
  return if !$chain || $chain->{seen}{$hook}++;
  my @rules = map { $_->{text} =~ s/(comment|prefix) ("[^"]*"|\S+)|invalid : drop|--reject-with \S+//gr } @{ $chain->{rules} };
  my $place = $chain->{drops} ? @rules : undef;
  for my $index (0 .. $#rules) {
    local $_ = $rules[$index];
    next if is_specific($_, $hook);
    if (/ (drop|reject|-j DROP|-j REJECT)\b/ || $chain->{drops} && / (return|goto|-g|-j RETURN) |-j ufw-after-logging/) {
      $place = $index;
      last;
    }
    # Of ufw's own chains, only one has rules of the user.
    my @targets = /-j ufw-before-$hook / ? "ufw-user-$hook" : /-j ufw-/ ? () : / (?:jump|goto|-j|-g) ([^\s,]+)/g;
    find_places($chains, $chains->{$_}, $hook) for @targets;
  }
  # Otherwise the cluster's packets would be logged as dropped.
  $place-- while $place && $rules[$place - 1] =~ / (log|-j LOG) / && !is_specific($rules[$place - 1], $hook);
  $chain->{place} //= $place;
}

# $path has the rules that lead to this chain. The kernel allows no loops.
sub list_limited {
  my ($chains, $chain, $path) = @_;
  for my $text (map { $_->{text} =~ s/comment "[^"]*"//r } @{ $chain ? $chain->{rules} : [] }) {
    list_limited($chains, $chains->{$_}, $text =~ /vmap/ ? $path : $text . $path) for $text =~ / (?:jump|goto|-j|-g) ([^\s,]+)/g;
    my $whole = $text . $path;
    next if $text !~ / accept\b/i || $whole !~ /saddr| iif| (-s|-i|--src-range|--match-set) / || $whole =~ /udp dport|-p udp|ip6 /;
    my ($ports) = $whole =~ /dports? (\{[^}]*|[\d,:-]+)/ or next;
    next if $whole =~ /! --dport/;
    while ($ports =~ /(\d+)(?:[:-](\d+))?/g) {
      my ($first, $last) = ($1, $2 // $1);
      print "$_\n" for grep { $first <= $_ && $_ <= $last } split ' ', $ENV{PORTS};
    }
  }
}

sub read_set {
  open my $listing, '-|', 'nft', "list set @_" or return '';
  return join(' ', <$listing>) =~ /elements = (\{[^}]*\})/ ? $1 : '{ }';
}

sub add_rule {
  my ($chain, $text, $handle) = @_;
  push @{ $chain->{ $text =~ /comment "?$name/ ? 'ours' : 'rules' } }, { text => " $text ", handle => $handle, index => scalar @{ $chain->{rules} } };
}

sub update {
  my ($chains, $delete, $insert) = @_;
  if ($verb eq 'list-limited') {
    list_limited($chains, $_, '') for grep { $_->{hook} eq 'input' } values %$chains;
    return;
  }
  if ($verb eq 'add') { find_places($chains, $_, $_->{hook}) for grep { $_->{hook} } values %$chains }
  while (my ($title, $chain) = each %$chains) {
    my ($place, @ours) = ($chain->{place}, @{ $chain->{ours} || [] });
    next if join(',', map { $_->{index} } @ours) eq ($place // '');
    $delete->($title, $_->{handle}) for @ours;
    $insert->($title, $place, $chain->{rules}[$place]) if defined $place;
  }
}

# iptables can't read a chain that has a rule of nft, so each chain is changed by the tool that can read it.
my %of_iptables;
for my $tool (@tools) {
  my %chains;
  for (`$tool -w -S 2> /dev/null`) {
    if (/^-P (\S+) (\S+)/) { $chains{$1} = { rules => [], hook => lc $1, drops => $2 eq 'DROP' } }
    elsif (/^-N (\S+)/) { $chains{$1} = { rules => [] } }
    elsif (/^-A (\S+) (.*)/) { add_rule($chains{$1}, "$2") }
  }
  next if $?;
  %of_iptables = map { $_ => 1 } keys %chains if $tool eq 'iptables-nft';
  # Docker puts its own rules first in this chain.
  delete $chains{FORWARD}{hook} if $chains{DOCKER};
  my @rule = (qw(-m connmark --mark), "$mark/$mark", qw(-m comment --comment), $name, qw(-j ACCEPT));
  update(\%chains, sub { system $tool, '-w', '-D', $_[0], @rule }, sub { system $tool, '-w', '-I', $_[0], $_[1] + 1, @rule });
}

my (%tables, $table, $chain);
for (`nft -ast list ruleset 2> /dev/null`) {
  if (/^table (\S+ \S+)/) { $table = $1 }
  elsif (/^\tchain (\S+)/) {
    my $title = $1;
    my $is_skipped = $table !~ /^(ip|inet) / || $title =~ /^(DEIS-|DOCKER|CLOSED-PORTS)/ || $table eq 'ip filter' && $of_iptables{$title};
    $chain = $is_skipped ? undef : ($tables{$table}{$title} = { rules => [] });
  }
  elsif (/^\t\}/ || !$chain) { undef $chain }
  elsif (/^\t\ttype filter hook (input|forward|output) .*policy (\w+)/) { @$chain{qw(hook drops)} = ($1, $2 eq 'drop') }
  elsif (my ($text, $handle) = /^\t\t(\S.*) # handle (\d+)$/) { add_rule($chain, $text =~ s/dport \K@(\S+)/read_set($table, "$1")/er, $handle) }
}
for my $table (keys %tables) {
  my $rule = qq(ct mark & $mark == $mark accept comment "$name");
  update($tables{$table}, sub { system 'nft', "delete rule $table $_[0] handle $_[1]" },
    sub { system 'nft', $_[2] ? "insert rule $table $_[0] position $_[2]{handle} $rule" : "add rule $table $_[0] $rule" });
}
END
}
