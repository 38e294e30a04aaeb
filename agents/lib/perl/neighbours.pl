# Announces addresses to neighbours and asks for them: ARP (RFC 826, RFC 5227) and neighbour discovery
# (RFC 4861). Part of address-keeper.
#
# Frames go through packet sockets of the kind SOCK_DGRAM, for which the kernel writes the link's own header
# (packet(7)). Only links with addresses of Ethernet's length have such neighbours.
use strict;
use warnings;

# include/linux/socket.h, include/uapi/linux/{if_ether,sockios,if,icmpv6}.h
my ($AF_INET6, $AF_PACKET, $SOCK_DGRAM, $SOCK_RAW, $IPPROTO_ICMPV6) = (10, 17, 2, 3, 58);
my ($ETH_ARP, $ETH_IPV6) = (0x0806, 0x86dd);
my ($GET_FLAGS, $GET_HARDWARE, $GET_INDEX) = (0x8913, 0x8927, 0x8933);
my ($IFF_LOOPBACK, $IFF_NOARP) = (0x8, 0x80);
my ($ICMPV6_FILTER, $SOLICITATION, $ADVERTISEMENT) = (1, 135, 136);
# include/uapi/asm-generic/socket.h, include/uapi/linux/{bpf_common,in6}.h
my ($IPPROTO_IPV6, $MULTICAST_HOPS, $MULTICAST_LOOP) = (41, 18, 19);
my ($SOL_SOCKET, $ATTACH_FILTER, $DETACH_FILTER, $MSG_DONTWAIT) = (1, 26, 27, 0x40);
my ($BPF_LOAD, $BPF_EQUAL, $BPF_RETURN) = (0x20, 0x15, 0x06);

my $WAIT = 1;
my $CLAIM_PAUSE = 0.5;
my $EVERYBODY = "\xff" x 6;
my $ALL_NODES = pack("H32", "ff020000000000000000000000000001");

# Some architectures (MIPS, SPARC) number the socket types differently. There the helper exits, which the
# caller notices.
socket(my $sender, $AF_PACKET, $SOCK_DGRAM, 0) or die "no packet sockets: $!\n";

my ($arp, $icmp);
my %asked;    # NIC ADDRESS => [when to answer, its bytes, who answered, index of the interface]
my %watched;  # BYTES => index of the interface => [NIC ADDRESS, when to report the next claim]
my %own;      # Hardware addresses of this host.
my ($own_at, $is_filter_stale) = (-1, 0);

# The sockets on which replies are expected.
sub neighbour_sockets { return grep { $_ } $arp, $icmp }

sub is_asking { return scalar %asked }

sub hear {
	my ($socket) = @_;
	return hear_arp() if $arp && $socket == $arp;
	hear_icmp();
}

# announce [NIC, BYTES]...: sends the first packet for all addresses before the second for any. Some
# neighbours accept only ARP requests, others only replies (RFC 5227, section 3).
sub announce {
	my %links;
	my @told = grep { $_->[0]{index} } map { [$links{$_->[0]} //= link_of($_->[0]), $_->[1]] } @_;
	my @v4 = grep { length $_->[1] == 4 } @told;
	advertise(@$_) for grep { length $_->[1] == 16 } @told;
	send_arp($_->[0], 1, $_->[1], "\0" x 6, $_->[1]) for @v4;
	# Linux treats a reply as gratuitous only if its target is its sender (arp_is_garp in net/ipv4/arp.c).
	send_arp($_->[0], 2, $_->[1], $_->[0]{mac}, $_->[1]) for @v4;
}

# ask [NIC, ADDRESS, BYTES]...: each answer is printed a second later, or as soon as somebody has the address.
sub ask {
	my @probes;
	for (@_) {
		my ($nic, $address, $bytes) = @$_;
		my $link = link_of($nic);
		print("free $nic $address\n"), next unless $link->{index};
		listen_for($bytes);
		$asked{"$nic $address"} = [now() + $WAIT, $bytes, undef, $link->{index}];
		push @probes, [$link, $bytes];
	}
	filter_arp() if $is_filter_stale;
	probe(@$_) for @probes;
}

# watch NIC ADDRESS BYTES: takes effect with the next call of `ask`.
sub watch {
	my ($nic, $address, $bytes) = @_;
	my $index = link_of($nic)->{index} or return;
	listen_for($bytes);
	$watched{$bytes}{$index} //= ["$nic $address", 0];
}

sub unwatch {
	my ($index, $bytes) = @_;
	delete $watched{$bytes}{$index} if $watched{$bytes};
}

# Lets only packets from the addresses of interest wake this process (Documentation/networking/filter.rst).
# If the kernel refuses the program, all packets do.
sub filter_arp {
	$is_filter_stale = 0;
	return unless $arp;
	my @tests = map { ($BPF_EQUAL, 0, 1, unpack('N', $_), $BPF_RETURN, 0, 0, 128) } grep { length == 4 } keys %watched;
	my $program = pack('(S C C L)*', $BPF_LOAD, 0, 0, 14, @tests, $BPF_RETURN, 0, 0, 0);
	setsockopt($arp, $SOL_SOCKET, $ATTACH_FILTER, pack('S x![P] P', length($program) / 8, $program))
		or setsockopt($arp, $SOL_SOCKET, $DETACH_FILTER, 0);
}

# Seconds since the host was started (proc(5)).
sub now {
	open(my $file, '<', '/proc/uptime') or return 0;
	return (split ' ', <$file>)[0];
}

# link_of NIC: returns the index and hardware address, unless the link has no Ethernet neighbours.
sub link_of {
	my ($nic) = @_;
	my %found = (nic => $nic);
	my $flags = pack('a16 x24', $nic);
	my ($hardware, $index) = ($flags, $flags);
	ioctl($sender, $GET_FLAGS, $flags) or return \%found;
	return \%found if unpack('x16 S', $flags) & ($IFF_LOOPBACK | $IFF_NOARP);
	ioctl($sender, $GET_HARDWARE, $hardware) or return \%found;
	ioctl($sender, $GET_INDEX, $index) or return \%found;
	# Ethernet and compatible links (include/uapi/linux/if_arp.h) have six-byte addresses.
	return \%found unless unpack('x16 S', $hardware) == 1;
	$found{mac} = substr($hardware, 18, 6);
	$found{index} = unpack('x16 i', $index);
	return \%found;
}

# deliver LINK PROTOCOL TO PACKET
sub deliver {
	my ($link, $protocol, $to, $packet) = @_;
	my $where = pack('S n i S C C a8', $AF_PACKET, $protocol, $link->{index}, 0, 0, 6, $to);
	send($sender, $packet, 0, $where);
}

# RFC 826: send_arp LINK OPERATION SENDER TARGET-HARDWARE TARGET
sub send_arp {
	my ($link, $operation, $from, $hardware, $to) = @_;
	my $packet = pack('n n C C n a6 a4 a6 a4', 1, 0x0800, 6, 4, $operation, $link->{mac}, $from, $hardware, $to);
	deliver($link, $ETH_ARP, $EVERYBODY, $packet);
}

# Sends an unsolicited advertisement with the override flag (RFC 4861, 4.4 and 7.2.6). A router must set the
# router flag, or its neighbours stop routing through it (7.2.5).
sub advertise {
	my ($link, $address) = @_;
	my $flags = 0x20000000;
	if (open(my $file, '<', "/proc/sys/net/ipv6/conf/$link->{nic}/forwarding")) {
		$flags |= 0x80000000 if <$file> != 0;
	}
	my $message = pack('C C n N a16 C C a6', $ADVERTISEMENT, 0, 0, $flags, $address, 2, 1, $link->{mac});
	send_icmp($link, $address, $ALL_NODES, $message);
}

# send_icmp LINK FROM TO MESSAGE, with its checksum (RFC 4443, 2.3).
sub send_icmp {
	my ($link, $from, $to, $message) = @_;
	my $sum = unpack('%32n*', $from . $to . pack('N N', length $message, $IPPROTO_ICMPV6) . $message);
	$sum = ($sum & 0xffff) + ($sum >> 16) while $sum > 0xffff;
	substr($message, 2, 2) = pack('n', ~$sum & 0xffff);
	my $header = pack('N n C C a16 a16', 0x60000000, length $message, $IPPROTO_ICMPV6, 255, $from, $to);
	# RFC 2464, section 7.
	deliver($link, $ETH_IPV6, "\x33\x33" . substr($to, 12), $header . $message);
}

# An ARP probe has no source address, so that it updates no cache (RFC 5227, 2.1.1). For IPv6 that form is the last
# resort: the other holder would answer it to all nodes, and so draw the clients (RFC 4861, 7.2.4).
sub probe {
	my ($link, $address) = @_;
	return send_arp($link, 1, "\0" x 4, "\0" x 6, $address) if length $address == 4;
	my $group = pack('H26', 'ff0200000000000000000001ff') . substr($address, 13);
	my $message = pack('C C n N a16', $SOLICITATION, 0, 0, 0, $address);
	my $to = pack('S n N a16 L', $AF_INET6, 0, 0, $group, $link->{index});
	return if $icmp && send($icmp, $message . pack('C C a6', 1, 1, $link->{mac}), $MSG_DONTWAIT, $to);
	send_icmp($link, "\0" x 16, $group, $message);
}

# Opens the socket of that address family on first use.
sub listen_for {
	my ($address) = @_;
	$is_filter_stale = 1 unless $watched{$address};
	$watched{$address} //= {};
	if (length $address == 4) {
		return if $arp;
		socket($arp, $AF_PACKET, $SOCK_DGRAM, unpack('S', pack('n', $ETH_ARP))) or undef $arp;
	} elsif (!$icmp) {
		socket($icmp, $AF_INET6, $SOCK_RAW, $IPPROTO_ICMPV6) or return undef $icmp;
		# A set bit blocks that message type (RFC 3542, 3.2).
		my @closed = (0xffffffff) x 8;
		$closed[$ADVERTISEMENT >> 5] &= ~(1 << ($ADVERTISEMENT & 31));
		setsockopt($icmp, $IPPROTO_ICMPV6, $ICMPV6_FILTER, pack('L8', @closed));
		setsockopt($icmp, $IPPROTO_IPV6, $MULTICAST_HOPS, 255);
		setsockopt($icmp, $IPPROTO_IPV6, $MULTICAST_LOOP, 0);
	}
}

# Packets from another interface of this host on the same network are not an answer.
sub read_own {
	%own = ();
	opendir(my $links, '/sys/class/net') or return;
	for my $nic (readdir $links) {
		open(my $file, '<', "/sys/class/net/$nic/address") or next;
		$own{lc($1)} = 1 if (<$file> // '') =~ /^(\S+)/;
	}
}

sub hear_arp {
	my $from = recv($arp, my $packet, 128, $MSG_DONTWAIT) or return;
	return unless length $packet >= 28;
	my ($hardware, $address) = unpack('x8 a6 a4', $packet);
	heard($hardware, $address, unpack('x4 i', $from));
}

sub hear_icmp {
	my $from = recv($icmp, my $message, 1500, $MSG_DONTWAIT) or return;
	return unless length $message >= 32 && unpack('C', $message) == $ADVERTISEMENT;
	my ($address, $option, $hardware) = unpack('x8 a16 C x a6', $message);
	# The scope is the interface if the sender is link-local, and otherwise 0 (ipv6(7)).
	heard($hardware, $address, unpack('x24 L', $from)) if $option == 2;
}

# heard HARDWARE ADDRESS INDEX: an INDEX of 0 stands for any interface.
sub heard {
	my ($hardware, $address, $index) = @_;
	my $places = $watched{$address} or return;
	my $written = join ':', map { sprintf '%02x', $_ } unpack('C6', $hardware);
	my $now = now();
	read_own(), $own_at = $now if $now > $own_at + $CLAIM_PAUSE;
	return if $own{$written};
	for (values %asked) { $_->[2] = $written if $_->[1] eq $address && (!$index || $index == $_->[3]) }
	for my $place ($index ? $places->{$index} // () : values %$places) {
		next if $now < $place->[1];
		$place->[1] = $now + $CLAIM_PAUSE;
		print "claimed $place->[0] $written\n";
	}
}

sub answer {
	my $now = now();
	for my $key (sort keys %asked) {
		my ($at, undef, $holder) = @{ $asked{$key} };
		next if $now < $at && !defined $holder;
		print defined $holder ? "taken $key $holder\n" : "free $key\n";
		delete $asked{$key};
	}
}

1;
