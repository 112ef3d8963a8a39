#!/usr/bin/perl
# SPDX-License-Identifier: Apache-2.0
# declarations.pl list INCLUDE: print the headers installed under INCLUDE, each with its functions.
# declarations.pl calls FOLDER LIST…: write a C file for each listed header that calls its functions.
use strict;
use warnings;
use File::Temp;

sub list {
    my ($include) = @_;
    my $aux = File::Temp->new;
    my @flags = split(' ', `pkg-config --cflags lua5.4`);
    chdir($include) or die "$include: $!\n";
    for my $header (sort split(' ', `find * -name '*.h' -o -name '*.def'`)) {
        print "$header\n";
        next if $header =~ /\.def$/;
        # No program can have used a header that does not compile as installed.
        system('gcc', '-fsyntax-only', '-I.', @flags, '-aux-info', "$aux", '-xc', $header) == 0 or next;
        open(my $in, '<', "$aux") or die "$aux: $!\n";
        while (<$in>) {
            my ($declaration, $names) = m{^/\* (?:\./)?\Q$header\E:\S+ \*/ \w+ (.*?);(?: /\* \((.*?)\))?} or next;
            $declaration =~ s/ ?\b$_(?=[,)])// for split(/, /, $names // '');
            $declaration =~ s/^volatile //; # How gcc marks _Noreturn.
            $declaration =~ s/__va_list_tag \*/va_list/;
            print "\t$declaration\n";
        }
    }
}

# A function with the released signature that forwards its arguments and returns the result.
sub call {
    my ($declaration, $number) = @_;
    my ($result, $name, $list) = $declaration =~ /^(.*?)(\w+) \((.*)\)$/ or die "cannot parse: $declaration\n";
    my @types = grep { !/^ ?(void|\.\.\.)$/ } $list =~ /((?:[^,(]|\([^)]*\))+)/g;
    my $parameters = join(', ', map { "__typeof__($types[$_]) a$_" } 0 .. $#types) || 'void';
    my $arguments = join(', ', map { "a$_" } 0 .. $#types);
    my $return = $result eq 'void ' ? '' : 'return';
    return "$result call_$number($parameters) { $return $name($arguments); }\n";
}

sub calls {
    my ($folder, @lists) = @_;
    my (%functions, $header);
    local @ARGV = @lists;
    while (<>) {
        chomp;
        if (s/^\t//) {
            $functions{$header}{$_} = 1;
        } else {
            $header = $_;
        }
    }
    my $number = 0;
    for my $each (sort keys %functions) {
        my $path = "$folder/" . ($each =~ tr{/}{-}r) . '.c';
        open(my $out, '>', $path) or die "$path: $!\n";
        print $out "#include \"$each\"\n", map { call($_, $number++) } sort keys %{ $functions{$each} };
    }
    print "$number released declarations\n";
}

my $command = { list => \&list, calls => \&calls }->{ shift // '' }
    or die "usage: declarations.pl list INCLUDE | calls FOLDER LIST…\n";
$command->(@ARGV);
