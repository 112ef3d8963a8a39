#!/usr/bin/perl
# SPDX-License-Identifier: Apache-2.0
# declarations.pl record LIST COMMIT INCLUDE: add to LIST the headers, functions, types, constants and variables under INCLUDE that it lacks,
# and the fields of the documented headers and their includes.
# declarations.pl unlisted LIST INCLUDE: print "NAME<tab>HEADER" for each function and type under INCLUDE that LIST lacks.
# declarations.pl calls LIST FOLDER: write a C file for each listed header that calls its functions and reads its fields.
#
# LIST has each header once, and below it its functions, types, constants, variables and fields (as STRUCTURE.FIELD), indented. Each line ends with its first release.
use strict;
use warnings;
use Cwd qw(abs_path);
use File::Temp;

my @documented = qw(core.h core/library.h);

# Returns { header => { '' => its first release, declaration => its first release } }.
sub read_list {
    my ($path) = @_;
    my (%headers, $header);
    open(my $in, '<', $path) or die "$path: $!\n";
    while (<$in>) {
        my ($indent, $text, $release) = /^(\t?)(.+) # (\w+)$/ or die "$path:$.: cannot parse: $_";
        $header = $text if !$indent;
        $headers{$header}{ $indent ? $text : '' } = $release;
    }
    return \%headers;
}

# The fields of the structures that the header itself defines.
sub fields_of {
    my ($header, @flags) = @_;
    open(my $in, '<', $header) or die "$header: $!\n";
    my %is_own = map { /^struct (\w+) \{/ ? ($1 => 1) : () } <$in>;
    return if !%is_own;

    my ($structure, @fields);
    open(my $tree, '-|', 'clang', '-fsyntax-only', '-I.', @flags, '-Xclang', '-ast-dump', '-xc', $header) or die "clang: $!\n";
    while (<$tree>) {
        $structure = /RecordDecl .* struct (\w+) definition/ && $is_own{$1} ? $1 : undef if /^[|`]-/;
        push(@fields, "$structure.$1") if $structure && /^[| ] [|`]-(?:Indirect)?FieldDecl .*? (\w+) '/ && $1 !~ /^(implicit|referenced|\d+)$/;
    }
    return @fields;
}

# The named types that the header itself defines, such as "struct sim_disk" or "typedef raft_term".
sub types_of {
    my ($header) = @_;
    open(my $in, '<', $header) or die "$header: $!\n";
    my $text = do { local $/; <$in> } =~ s{/\*.*?\*/}{}gsr;
    my @tags = $text =~ /\b((?:struct|union|enum) \w+)\s*\{/g;

    $text =~ s/extern "C" \{//;
    1 while $text =~ s/\{[^{}]*\}//g;
    my @aliases = map { /^[^(]*\(\*(\w+)/ || /(\w+)\s*(?:[(\[]|$)/ ? "typedef $1" : () } $text =~ /\btypedef\s([^;]*);/g;
    return (@tags, @aliases);
}

# The macros, enumerators and variables that the header itself defines, also through a table that it includes.
sub values_of {
    my ($header, @flags) = @_;
    my ($text, $is_own, %macros) = ('');
    open(my $in, '-|', 'gcc', '-E', '-dD', '-I.', @flags, '-xc', $header) or die "gcc: $!\n";
    while (<$in>) {
        if (/^# \d+ "(.*?)"/) {
            my $file = $1 =~ s{^(\./)+}{}r;
            $is_own = $file eq $header if $file !~ /\.def$/;
        } elsif ($is_own && /^#(define|undef) (\w+)/) {
            $macros{$2} = $1 eq 'define';
        } elsif ($is_own && !/^#/) {
            $text .= $_;
        }
    }

    my @variables = $text =~ /^extern [^;(]*?(\w+)(?:\[[^;]*\])?;/mg;
    1 while $text =~ s/\([^()]*\)//g;
    my @enumerators = map { /^\s*(\w+)/ } map { split(/,/) } $text =~ /\benum\s*\w*\s*\{([^}]*)\}/g;
    my @names = (@enumerators, grep { $macros{$_} && !/_H$/ } keys %macros);
    return ((map { "constant $_" } @names), map { "variable $_" } @variables);
}

sub lua_flags { return split(' ', `pkg-config --silence-errors --cflags lua5.4 || pkg-config --cflags lua`) }

sub function_name { return $_[0] =~ /(\w+) \((?!\*)/ ? $1 : () }

# A released name may move to another header, or change its parameters, as long as `calls` compiles.
sub unlisted {
    my ($list, $include) = @_;
    my %is_released = map { $_ => 1 } map { ($_, function_name($_)) } map { keys %$_ } values %{ read_list($list) };
    chdir($include) or die "$include: $!\n";
    my @headers = sort split(' ', `find * -name '*.h'`);

    my %header_of;
    for my $header (@headers) {
        $header_of{$_} = $header for types_of($header);
    }
    my $aux = File::Temp->new;
    system('gcc', '-fsyntax-only', '-I.', lua_flags(), '-aux-info', "$aux", (map { ('-include', $_) } @headers), '-xc', '/dev/null') == 0
        or die "the installed headers do not compile together\n";
    open(my $in, '<', "$aux") or die "$aux: $!\n";
    while (<$in>) {
        my ($header, $declaration) = m{^/\* (?:\./)+(\S+\.h):\S+ \*/ (.*)} or next;
        $header_of{ function_name($declaration) } = $header;
    }
    print "$_\t$header_of{$_}\n" for grep { !$is_released{$_} } sort keys %header_of;
}

sub record {
    my ($path, $release, $include) = @_;
    my $headers = read_list($path);
    $path = abs_path($path);
    my $aux = File::Temp->new;
    my @flags = lua_flags();
    chdir($include) or die "$include: $!\n";
    my %keeps_fields = map { $_ => 1 } split(' ', `gcc -MM -I. -xc @documented`);
    $? == 0 or die "cannot list the includes of @documented\n";
    for my $header (sort split(' ', `find * -name '*.h' -o -name '*.def'`)) {
        $headers->{$header}{''} //= $release;
        next if $header =~ /\.def$/;
        # No program can have used a header that does not compile as installed.
        system('gcc', '-fsyntax-only', '-I.', @flags, '-aux-info', "$aux", '-xc', $header) == 0 or next;
        $headers->{$header}{$_} //= $release for types_of($header), values_of($header, @flags);
        if ($keeps_fields{$header}) {
            $headers->{$header}{$_} //= $release for fields_of($header, @flags);
        }
        open(my $in, '<', "$aux") or die "$aux: $!\n";
        while (<$in>) {
            my ($declaration, $names) = m{^/\* (?:\./)?\Q$header\E:\S+ \*/ \w+ (.*?);(?: /\* \((.*?)\))?} or next;
            $declaration =~ s/ ?\b$_(?=[,)])// for split(/, /, $names // '');
            $declaration =~ s/^volatile //; # How gcc marks _Noreturn.
            $declaration =~ s/__va_list_tag \*/va_list/;
            $headers->{$header}{$declaration} //= $release;
        }
    }
    open(my $out, '>', $path) or die "$path: $!\n";
    for my $header (sort keys %$headers) {
        print $out $_ eq '' ? $header : "\t$_", " # $headers->{$header}{$_}\n" for sort keys %{ $headers->{$header} };
    }
    close($out) or die "$path: $!\n";
}

# A use of the type, constant or variable, a function that reads the field, or one with the released signature that forwards its arguments and returns the result.
sub call {
    my ($declaration, $number) = @_;
    return "typedef $1 type_$number;\n" if $declaration =~ /^typedef (\w+)$/;
    return "#ifndef $1\ntypedef char constant_$number\[sizeof($1)];\n#endif\n" if $declaration =~ /^constant (\w+)$/;
    return "const volatile void *variable_$number = &$1;\n" if $declaration =~ /^variable (\w+)$/;
    return "typedef char type_$number\[sizeof($declaration)];\n" if $declaration =~ /^(struct|union|enum) \w+$/;
    return "void read_$number(struct $1 *whole) { (void)whole->$2; }\n" if $declaration =~ /^(\w+)\.(\w+)$/;
    my ($result, $name, $list) = $declaration =~ /^(.*?)(\w+) \((.*)\)$/ or die "cannot parse: $declaration\n";
    my @types = grep { !/^ ?(void|\.\.\.)$/ } $list =~ /((?:[^,(]|\([^)]*\))+)/g;
    my $parameters = join(', ', map { "__typeof__($types[$_]) a$_" } 0 .. $#types) || 'void';
    my $arguments = join(', ', map { "a$_" } 0 .. $#types);
    my $return = $result eq 'void ' ? '' : 'return';
    return "$result call_$number($parameters) { $return $name($arguments); }\n";
}

sub calls {
    my ($list, $folder) = @_;
    my $headers = read_list($list);
    my $number = 0;
    for my $header (sort keys %$headers) {
        my @functions = grep { $_ ne '' } sort keys %{ $headers->{$header} } or next;
        my $path = "$folder/" . ($header =~ tr{/}{-}r) . '.c';
        open(my $out, '>', $path) or die "$path: $!\n";
        print $out "#include \"$header\"\n", map { call($_, $number++) } @functions;
    }
    print "$number released declarations\n";
}

my $command = { record => \&record, unlisted => \&unlisted, calls => \&calls }->{ shift // '' }
    or die "usage: declarations.pl record LIST COMMIT INCLUDE | unlisted LIST INCLUDE | calls LIST FOLDER\n";
$command->(@ARGV);
