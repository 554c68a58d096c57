# Lets the cluster through the user's own firewall. A packet must pass every table, so a table of ours could not open a port. Instead the
# cluster's connections get a mark, and one rule accepts that mark wherever the user's rules drop "everything else". These rules are
# only in the kernel: no file of ufw or nftables changes. The cluster listens on IPv4 only, so nothing is opened for IPv6.
OPEN_MARK=0x08000000
# Docker picks them from the kernel's range for outgoing connections.
PUBLISHED_PORTS=$(tr -s '\t' : < /proc/sys/net/ipv4/ip_local_port_range)

# Without this check, the legacy tool would load its kernel modules.
uses_legacy() { grep -qsx filter /proc/net/ip_tables_names; }

# Arguments: a port, its unit. Whether another program listens there.
is_taken() { [ -n "$(ss -Hltnp "sport = $1" | grep -v "pid=$(main_pid "$2"),")" ]; }

public_ports() {
  for port in "${PUBLIC_TCP[@]}"; do
    for entry in "${OPTIONAL[@]}"; do
      if [ "${entry% *}" = "$port" ] && { [ -e "/etc/systemd/system/${entry#* }.d/spare.conf" ] || is_taken $entry; }; then continue 2; fi
    done
    echo "$port"
  done
}

# Arguments: the private card, the addresses of the nodes.
marking_rules() {
  local public
  public=$(public_ports | paste -sd ,)
  local IFS=,
  local nodes="${*:2}"
  echo '*mangle'
  printf ':DEIS-OPEN-%s - [0:0]\n' INPUT FORWARD OUTPUT
  printf -- "-A DEIS-OPEN-%s -m conntrack --ctdir ORIGINAL -m conntrack ! --ctstate INVALID -j CONNMARK --or-mark $OPEN_MARK\n" \
    "INPUT -p tcp -m multiport --dports $public" \
    "INPUT -i $1 -s $nodes -p tcp -m multiport --dports ${PRIVATE_TCP[*]}" \
    "INPUT -i $1 -s $nodes -p udp -m multiport --dports ${PRIVATE_UDP[*]}" \
    "FORWARD -i $1 -s $nodes -o docker0 -m conntrack --ctstate DNAT" \
    'FORWARD -i docker0' \
    "OUTPUT -d $nodes -p tcp -m multiport --dports $public,${PRIVATE_TCP[*]},$PUBLISHED_PORTS" \
    "OUTPUT -d $nodes -p udp -m multiport --dports ${PRIVATE_UDP[*]}" \
    "OUTPUT -o lo -p tcp -m multiport --dports $public,${LOOPBACK_TCP[*]}"
  echo COMMIT
}

# Argument: add or remove.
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

sub add_rule {
  my ($chain, $text, $handle) = @_;
  push @{ $chain->{ $text =~ /comment "?$name/ ? 'ours' : 'rules' } }, { text => " $text ", handle => $handle, index => scalar @{ $chain->{rules} } };
}

sub update {
  my ($chains, $delete, $insert) = @_;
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
  elsif (/^\t\t(\S.*) # handle (\d+)$/) { add_rule($chain, "$1", "$2") }
}
for my $table (keys %tables) {
  my $rule = qq(ct mark & $mark == $mark accept comment "$name");
  update($tables{$table}, sub { system 'nft', "delete rule $table $_[0] handle $_[1]" },
    sub { system 'nft', $_[2] ? "insert rule $table $_[0] position $_[2]{handle} $rule" : "add rule $table $_[0] $rule" });
}
END
}
