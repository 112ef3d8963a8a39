#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# sample.sh PLACES.csv KEY: print the tests that CI adds to those of the README's command, as a pattern for ctest -R.
# They are the tests with the place `ci`, and the first eighth of the sampled ones in an order that KEY decides.
set -eu
perl -MDigest::SHA=sha256_hex -e '
    my ($places, $key) = @ARGV;
    open(my $in, "<", $places) or die "$places: $!\n";
    my %place = map { (split /,/)[0, 1] } <$in>;

    my @fixed = grep { $place{$_} eq "ci" } keys %place;
    my @sampled = sort { sha256_hex("$key $a") cmp sha256_hex("$key $b") } grep { $place{$_} eq "sampled" } keys %place;
    splice @sampled, (@sampled + 7) / 8;
    print "^(", join("|", sort @fixed, @sampled), ")\$\n"' "$@"
