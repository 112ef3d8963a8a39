#!/usr/bin/perl
# SPDX-License-Identifier: Apache-2.0
# exports.pl CSV EDN MMD NDJSON SHIVIZ EVENTS: read each as its own reader would, and hold what
# it says against what must be so in any run.
use strict;
use warnings;
use JSON::PP;

my ($csv, $edn, $mmd, $ndjson, $shiviz, $events) = @ARGV;
my $failed = 0;

sub slurp {
    my ($path) = @_;
    open(my $in, '<:raw', $path) or die "$path: $!\n";
    local $/;
    return scalar <$in>;
}

sub is {
    my ($what, $found, $expected) = @_;
    return if $found eq $expected;
    print "$what: found $found, expected $expected\n";
    $failed = 1;
}

# RFC 4180: fields in quotes may hold commas, quotes and ends of lines.
my $text = slurp($csv);
my (@rows, @row);
while ($text =~ /\G(?:"((?:[^"]|"")*)"|([^",\r\n]*))(,|\r\n)/gc) {
    my ($quoted, $plain, $end) = ($1, $2, $3);
    push @row, defined $quoted ? $quoted =~ s/""/"/gr : $plain;
    next if $end eq ',';
    push @rows, [@row];
    @row = ();
}
is('CSV: where it ends', pos($text) // 0, length $text);
is('CSV: rows', scalar(@rows) - 1, $events);
is('CSV: rows of another width', scalar(grep { @$_ != @{ $rows[0] } } @rows), 0);
is('CSV: a key with comma and quotes', scalar(grep { $_->[4] =~ /^put "a,\\"b\\"" = "one\\ntwo"$/ } @rows), 1);

# EDN: maps of keywords, numbers, strings, vectors and nil, one a line.
my (%open, %gone, %written);
my $index = 0;
for my $line (split /\n/, slurp($edn)) {
    my $string = qr/"(?:[^"\\]|\\.)*"/;
    my $value = qr/nil|\[(?:$string|nil) (?:$string|nil)\]/;
    $line =~ /^\{:index (\d+), :time \d+, :type :(\w+), :process (\d+), :f :([\w-]+), :value ($value)(?:, :error $string)?\}$/
        or die "EDN: found $line\n";
    my ($number, $type, $process, $f, $what) = ($1, $2, $3, $4, $5);
    is('EDN: index', $number, $index++);
    is("EDN: process $process after it was lost", exists $gone{$process} ? 1 : 0, 0);
    is("EDN: what process $process does", exists $open{$process} ? 1 : 0, $type eq 'invoke' ? 0 : 1);
    if ($type eq 'invoke') { $open{$process} = $f } else { delete $open{$process} }
    $gone{$process} = 1 if $type eq 'info';
    $written{$what} = 1 if $type eq 'ok' && $f eq 'write';
    $written{read} = 1 if $type eq 'ok' && $f eq 'read' && $written{$what};
}
is('EDN: a read of what was written', $written{read} // 0, 1);

# Mermaid: participants first, then arrows between them and notes.
my ($head, @lines) = split /\n/, slurp($mmd);
is('Mermaid: its first line', $head, 'sequenceDiagram');
my %participants;
for my $line (@lines) {
    if ($line =~ /^    participant (\w+)$/) {
        $participants{$1} = 1;
    } elsif ($line =~ /^    (?:(\w+)(?:->>|-x|--x|-->>)(\w+)|Note over (\w+)(?:,(\w+))?): [^;\n]*(?:#\d+;[^;\n]*)*$/) {
        is("Mermaid: who has part in $line", scalar(grep { defined && !$participants{$_} } $1, $2, $3, $4), 0);
    } else {
        is('Mermaid: a line', $line, 'an arrow or a note');
    }
}

# etcd's Raft: JSON, one a line. What is received was sent; terms and commits never go back.
my (%sent, %state, %names);
for my $line (split /\n/, slurp($ndjson)) {
    my $one = decode_json($line);
    my $event = $one->{event};
    my ($node, $state) = ($event->{nid}, $event->{state});
    is('NDJSON: tag', $one->{tag}, 'trace');
    is("NDJSON: term of $node", $state->{term} >= ($state{$node}{term} // 0) ? 1 : 0, 1);
    is("NDJSON: more committed than there is on $node", $state->{commit} <= $event->{log} ? 1 : 0, 1);
    $state{$node} = $state;
    $names{ $event->{name} }++;
    is("NDJSON: the vote of leader $node for itself", $names{"$node votes in $state->{term}"} // 0, 1)
        if $event->{name} eq 'BecomeLeader';
    my $message = $event->{msg} or next;
    $names{"$node votes in $state->{term}"} = 1
        if $event->{name} eq 'ReceiveRequestVoteResponse' && $message->{from} eq $node;
    my $key = JSON::PP->new->canonical->encode($message);
    is("NDJSON: who has it", $event->{name} =~ /^Send/ ? $message->{from} : $message->{to}, $node);
    if ($event->{name} =~ /^Send/) { $sent{$key}++ }
    else { is("NDJSON: received but never sent: $key", $sent{$key} ? 1 : 0, 1) }
}
is("NDJSON: $_", $names{$_} ? 1 : 0, 1)
    for qw(InitState BecomeFollower BecomeCandidate BecomeLeader Replicate Commit ApplyConfChange Ready
    SendRequestVoteRequest ReceiveRequestVoteResponse SendAppendEntriesRequest ReceiveAppendEntriesResponse);

# ShiViz: by the expression that it begins with. A host's own clock counts its events, and
# nobody knows more of another than there was.
my ($parser, $delimiter, $log) = split /\n/, slurp($shiviz), 3;
is('ShiViz: parser', $parser, '(?<host>\S*) (?<clock>{.*})\n(?<event>.*)');
is('ShiViz: delimiter', $delimiter, '');
my (%clock, $hosts);
while ($log =~ /\G(\S*) (\{.*\})\n(.*)\n/gc) {
    my ($host, $clock) = ($1, decode_json($2));
    is("ShiViz: clock of $host", $clock->{$host}, ($clock{$host} // 0) + 1);
    $clock{$host} = $clock->{$host};
    is("ShiViz: what $host knows of $_", $clock->{$_} <= ($clock{$_} // 0) ? 1 : 0, 1) for keys %$clock;
    $hosts++ if keys %$clock > 1;
}
is('ShiViz: where it ends', pos($log) // 0, length $log);
is('ShiViz: hosts that heard of others', $hosts ? 1 : 0, 1);
exit $failed;
