#!/usr/bin/env perl
# The node of examples/broadcast.go. It relies on select() to count its timeout down.
use strict;
use warnings;
use JSON::PP;

$| = 1;
my $json = JSON::PP->new->canonical;
my ($name, %values, %unacknowledged);

sub post { print $json->encode({ src => $name, dest => $_[0], body => $_[1] }), "\n" }
sub numbers { [ map { $_ + 0 } sort keys %{ $_[0] } ] }

sub handle {
  my ($request) = @_;
  my $body = $request->{body};
  my $type = $body->{type};
  my %reply = (type => "${type}_ok");
  $reply{in_reply_to} = $body->{msg_id} if defined $body->{msg_id};
  if ($type eq 'init') {
    $name = $body->{node_id};
    $unacknowledged{$_} = {} for grep { $_ ne $name } @{ $body->{node_ids} };
  } elsif ($type eq 'broadcast') {
    $_->{ $body->{message} } = 1 for \%values, values %unacknowledged;
  } elsif ($type eq 'read') {
    $reply{messages} = numbers(\%values);
  } elsif ($type eq 'gossip') {
    $values{$_} = 1 for @{ $reply{messages} = $body->{messages} };
  } elsif ($type eq 'gossip_ok') {
    delete @{ $unacknowledged{ $request->{src} } }{ @{ $body->{messages} } };
    return;
  }
  post($request->{src}, \%reply);
}

my ($input, $left) = ('', 0.1);
while (1) {
  vec(my $readable = '', fileno STDIN, 1) = 1;
  (my $ready, $left) = select($readable, undef, undef, $left);
  if ($ready > 0) {
    sysread(STDIN, $input, 65536, length $input) or last;
    handle($json->decode($1)) while $input =~ s/\A(.*)\n//;
  }
  next if $left > 0;
  for my $peer (grep { %{ $unacknowledged{$_} } } sort keys %unacknowledged) {
    post($peer, { type => 'gossip', messages => numbers($unacknowledged{$peer}) });
  }
  $left = 0.1 + rand 0.1;
}
