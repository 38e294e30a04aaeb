# Manages this host's addresses through rtnetlink(7), like `ip address` and `ip route get`. Part of
# address-keeper.
use strict;
use warnings;

# include/linux/socket.h, include/uapi/linux/{netlink,rtnetlink,if_addr,if_link,ip,sockios}.h
my ($AF_INET, $AF_INET6, $AF_NETLINK, $SOCK_RAW) = (2, 10, 16, 3);
my ($ERROR, $DONE, $NEW_ADDRESS, $DELETE_ADDRESS, $GET_ADDRESS, $GET_ROUTE) = (2, 3, 20, 21, 22, 26);
my ($REQUEST, $ACK, $DUMP, $EXCLUSIVE, $CREATE) = (0x1, 0x4, 0x300, 0x200, 0x400);
my $DUMP_INTERRUPTED = 0x10;
my ($IFA_ADDRESS, $IFA_LOCAL, $IFA_LABEL, $IFA_BROADCAST, $IFA_CACHEINFO) = (1, 2, 3, 4, 6);
my ($RTA_DST, $RTA_OIF, $RTN_UNICAST) = (1, 4, 1);
my ($IFA_F_NODAD, $FOREVER) = (0x02, 0xffffffff);
my ($IFA_FLAGS, $IFA_F_NOPREFIXROUTE, $REPLACE) = (8, 0x200, 0x100);
my ($NEW_ROUTE, $RTA_PRIORITY, $RTA_EXPIRES, $TABLE_MAIN, $RTPROT_BOOT) = (24, 6, 23, 254, 3);
my ($SET_LINK, $IFLA_AF_SPEC, $IFLA_INET_CONF, $PROMOTE_SECONDARIES) = (19, 26, 1, 20);
my ($GET_NAME, $GET_INDEX, $GET_FLAGS) = (0x8910, 0x8933, 0x8913);
my ($IFF_LOOPBACK, $IFF_POINTOPOINT, $IFF_NOARP) = (0x8, 0x10, 0x80);
my ($EINTR, $EEXIST, $ENODEV, $EADDRNOTAVAIL) = (4, 17, 19, 99);

# An address that is missing from this many interrupted dumps counts as absent, as in agents/lib/vip-places.
my $LISTS_MAX = 8;

socket(my $kernel, $AF_NETLINK, $SOCK_RAW, 0) or die "no rtnetlink: $!\n";
my $sequence = 0;

# The following two functions return an errno value, or 0.

# add_address NIC BYTES PREFIX LABEL SECONDS: an IPv6 address skips duplicate detection, which is done separately. It
# is marked deprecated, or the host's own connections would use it and break when it moves (RFC 6724, rule 3).
sub add_address {
	my ($nic, $bytes, $prefix, $label, $seconds) = @_;
	my $index = index_of($nic) or return $ENODEV;
	my $attributes = attribute($IFA_LOCAL, $bytes) . attribute($IFA_ADDRESS, $bytes);
	my $flags = 0;
	if (length $bytes == 4) {
		my $hosts = $prefix == 0 ? 0xffffffff : (1 << (32 - $prefix)) - 1;
		$attributes .= attribute($IFA_BROADCAST, pack('N', unpack('N', $bytes) | $hosts)) if $prefix < 31;
		$attributes .= attribute($IFA_LABEL, "$label\0") if $label ne '';
	} else {
		$flags = $IFA_F_NODAD;
		$attributes .= attribute($IFA_CACHEINFO, pack('L4', 0, $FOREVER, 0, 0)) unless $seconds;
	}
	$attributes .= lifetime($bytes, $seconds) if $seconds;
	my $message = address_message($bytes, $prefix, $flags, $index) . $attributes;
	my $error = request($NEW_ADDRESS, $ACK | $CREATE | $EXCLUSIVE, $message);
	keep_prefix_route($index, $bytes, $prefix, $seconds) if $seconds && !$error;
	return $error;
}

sub delete_address {
	my ($index, $bytes, $prefix) = @_;
	my $message = address_message($bytes, $prefix, 0, $index) . attribute($IFA_LOCAL, $bytes);
	my $error = request($DELETE_ADDRESS, $ACK, $message);
	return $error == $EADDRNOTAVAIL ? 0 : $error;
}

# Turns that setting of an interface on without /proc/sys, which is read-only in containers (inet_set_link_af in
# net/ipv4/devinet.c).
sub promote_secondaries {
	my $index = index_of($_[0]) or return;
	my $setting = pack('L', 1);
	$setting = attribute($_, $setting) for $PROMOTE_SECONDARIES, $IFLA_INET_CONF, $AF_INET, $IFLA_AF_SPEC;
	request($SET_LINK, $ACK, pack('x4 i x8', $index) . $setting);
}

# renew_address BYTES MESSAGE SECONDS: sends back the kernel's own description, to keep the other attributes.
sub renew_address {
	my ($bytes, $message, $seconds) = @_;
	my (undef, $prefix, undef, undef, $index) = unpack('C4 L', $message);
	my %of = (attributes(substr($message, 8)), attributes(lifetime($bytes, $seconds)));
	request($NEW_ADDRESS, $ACK | $REPLACE, substr($message, 0, 8) . join '', map { attribute($_, $of{$_}) } keys %of);
	keep_prefix_route($index, $bytes, $prefix, $seconds);
}

sub lifetime {
	my ($bytes, $seconds) = @_;
	return attribute($IFA_CACHEINFO, pack('L4', $seconds, $seconds, 0, 0)) if length $bytes == 4;
	return attribute($IFA_CACHEINFO, pack('L4', 0, $seconds, 0, 0))
		. attribute($IFA_FLAGS, pack('L', $IFA_F_NODAD | $IFA_F_NOPREFIXROUTE));
}

# The IPv6 addresses of a network share one route, which would expire with ours and cut off the host
# (modify_prefix_route in net/ipv6/addrconf.c). An address with a lifetime therefore gets a separate route of low
# priority. Adding that route again extends it (fib6_add_rt2node in net/ipv6/ip6_fib.c).
sub keep_prefix_route {
	my ($index, $bytes, $prefix, $seconds) = @_;
	return if length $bytes == 4 || $prefix == 128;
	my %numbers = ($RTA_OIF => $index, $RTA_PRIORITY => 4096, $RTA_EXPIRES => $seconds);
	my $message = pack('C8 L', $AF_INET6, $prefix, 0, 0, $TABLE_MAIN, $RTPROT_BOOT, 0, $RTN_UNICAST, 0);
	$message .= attribute($RTA_DST, $bytes);
	$message .= attribute($_, pack('L', $numbers{$_})) for keys %numbers;
	request($NEW_ROUTE, $ACK | $CREATE, $message);
}

# All addresses: BYTES => [[INDEX, PREFIX, POSITION, MESSAGE]...]. Nothing if they can't be read.
sub all_addresses {
	my $listed = listed_addresses() or return undef;
	my %found;
	my $position = 0;
	for my $body (@$listed) {
		my (undef, $prefix, undef, undef, $index) = unpack('C4 L', $body);
		my %of = attributes(substr($body, 8));
		push @{ $found{ $of{$IFA_LOCAL} // $of{$IFA_ADDRESS} } }, [$index, $prefix, $position++, $body];
	}
	return \%found;
}

# The kernel returns a long list in parts. If addresses change in between, it may skip unrelated ones, and
# sets NLM_F_DUMP_INTR (include/uapi/linux/netlink.h). If no dump is complete, their union is used.
sub listed_addresses {
	my (@all, %seen);
	for (1 .. $LISTS_MAX) {
		my @list;
		my $error = request($GET_ADDRESS, $DUMP, pack('C4 L', (0) x 5), sub { push @list, @_ });
		return \@list unless $error;
		return undef if $error != $EINTR;
		push @all, grep { !$seen{$_}++ } @list;
	}
	return \@all;
}

# The interface by which others reach an address; empty if there is none, or the address is up here.
sub route_to {
	my ($bytes) = @_;
	my $nic = '';
	my $message = pack('C8 L', family_of($bytes), 8 * length $bytes, (0) x 7) . attribute($RTA_DST, $bytes);
	request($GET_ROUTE, 0, $message, sub {
		my ($body) = @_;
		my %of = attributes(substr($body, 12));
		return unless unpack('x7 C', $body) == $RTN_UNICAST && $of{$RTA_OIF};
		$nic = name_of(unpack('L', $of{$RTA_OIF}));
	});
	return $nic;
}

sub is_there_already { return $_[0] == $EEXIST }

sub index_of {
	my $request = pack('a16 x24', $_[0]);
	return ioctl($kernel, $GET_INDEX, $request) ? unpack('x16 i', $request) : 0;
}

sub name_of {
	my $request = pack('x16 i x20', $_[0]);
	return ioctl($kernel, $GET_NAME, $request) ? unpack('Z16', $request) : '';
}

# Whether other hosts cannot reach the interface's addresses, as with lo, dummy0 or tunl0.
sub is_local {
	my $request = pack('a16 x24', name_of($_[0]));
	my $flags = ioctl($kernel, $GET_FLAGS, $request) ? unpack('x16 S', $request) : 0;
	return $flags & $IFF_LOOPBACK || ($flags & $IFF_NOARP && !($flags & $IFF_POINTOPOINT));
}

sub family_of { return length $_[0] == 4 ? $AF_INET : $AF_INET6 }

sub address_message {
	my ($bytes, $prefix, $flags, $index) = @_;
	return pack('C4 L', family_of($bytes), $prefix, $flags, 0, $index);
}

# Attributes are aligned to four bytes.
sub attribute {
	my ($type, $value) = @_;
	my $text = pack('S S', 4 + length $value, $type) . $value;
	return $text . "\0" x (-length($text) % 4);
}

sub attributes {
	my ($text) = @_;
	my %found;
	while (length $text >= 4) {
		my ($size, $type) = unpack('S S', $text);
		last if $size < 4;
		$found{ $type & 0x3fff } = substr($text, 4, $size - 4);
		$text = after($text, $size);
	}
	return %found;
}

# Returns the data after an aligned part of that size.
sub after {
	my ($text, $size) = @_;
	my $next = ($size + 3) & ~3;
	return $next < length $text ? substr($text, $next) : '';
}

# request TYPE FLAGS BODY [EACH]: calls EACH with the body of every reply. Without the DUMP and ACK flags
# there is a single reply. An interrupted dump is read to its end, and returns EINTR.
sub request {
	my ($type, $flags, $body, $each) = @_;
	$sequence++;
	my $is_whole = 1;
	my $header = pack('L S S L L', 16 + length $body, $type, $REQUEST | $flags, $sequence, 0);
	defined send($kernel, $header . $body, 0) or return $! + 0;
	while (1) {
		defined recv($kernel, my $answers, 65536, 0) or return $! + 0;
		while (length $answers >= 16) {
			my ($size, $kind, $marks, $number) = unpack('L S S L', $answers);
			my $answer = substr($answers, 16, $size - 16);
			$answers = after($answers, $size);
			next if $number != $sequence;
			return -unpack('l', $answer) if $kind == $ERROR;
			$is_whole = 0 if $marks & $DUMP_INTERRUPTED;
			return $is_whole ? 0 : $EINTR if $kind == $DONE;
			$each->($answer) if $each;
			return 0 unless $flags & ($DUMP | $ACK);
		}
	}
}

1;
