#!/usr/bin/perl
# SPDX-License-Identifier: Apache-2.0
# jobs.pl FILE FOLDER: the jobs of a workflow of GitHub Actions', or of a pipeline of GitLab's, as shell
# scripts in their order, 01.job and so on, in the words of steps.sh; one for each machine that shares a job.
# Their steps stand beside them as they are in FILE. What it does not know ends it.
# As in a fork, the jobs get no variable of the repository.
use strict;
use warnings;
use YAML::XS qw(LoadFile);

my ($path, $folder) = @ARGV;
my $file  = LoadFile($path);
my $count = 0;
# With NIGHT in the environment, the run is the scheduled one with that number.
my ($event, $number) = $ENV{NIGHT} ? ('schedule', $ENV{NIGHT}) : ('push', 1);
my $branch = $ENV{BRANCH} // ($ENV{NIGHT} ? 'main' : 'change');

sub quoted {
    my ($text) = @_;
    $text =~ s/'/'\\''/g;
    return "'$text'";
}

# In the order of their needs. The names of all that a job needs.
sub ordered {
    my ($jobs) = @_;
    my (@order, %done);
    while (@order < keys %$jobs) {
        my ($next) = grep { !$done{$_} && !grep { !$done{$_} } @{needs($jobs->{$_})} } sort keys %$jobs;
        die "$path: found jobs that wait for each other\n" unless defined $next;
        $done{$next} = 1;
        push @order, $next;
    }
    return @order;
}

sub needs {
    my ($job) = @_;
    my $needs = $job->{needs} // $job->{dependencies} // [];
    return ref $needs ? $needs : [$needs];
}

# begin NAME JOB ALWAYS: a script; its words come behind.
sub begin {
    my ($name, $job, $always, $image) = @_;
    $image = $image->{image} // $image->{name} if ref $image;
    die "$path: found $image as the image of $name, expected Debian 12\n" unless $image =~ m{^(debian:|mambaorg/micromamba:2-debian)12$};
    open my $out, '>', sprintf('%s/%02d.job', $folder, ++$count) or die "$folder: $!\n";
    printf $out "job %s %s%s\n", quoted($name), $always ? 'always' : 'success', join '', map { ' ' . quoted($_) } @{needs($job)};
    return $out;
}

# step OUT WHEN TEXT: in a file of its own.
my $steps = 0;
sub step {
    my ($out, $when, $text) = @_;
    my $name = sprintf '%03d.step', ++$steps;
    open my $step, '>', "$folder/$name" or die "$folder: $!\n";
    print $step "$text\n";
    close $step or die "$folder: $!\n";
    print $out "step $when $name\n";
}

sub github {
    my ($name, $job) = @_;
    if (($job->{if} // '') =~ /needs.build.outputs.builds_server/) {
        return unless $file->{jobs}{build}{outputs}{builds_server} && $file->{env}{FAULTLINE_BUILD_SERVER};
        $job->{if} =~ s/ && .*/ }}/;
    }
    my $shards = $job->{strategy}{matrix} ? @{(values %{$job->{strategy}{matrix}})[0]} : 1;
    for my $index (0 .. $shards - 1) {
        my $known = {'strategy.job-index' => $index, 'strategy.job-total' => $shards, 'github.token' => 'token'};
        $known->{"needs.$_.result"} = "\$([ -e ../results/$_ ] && echo failure || echo success)" for @{needs($job)};
        my $value = sub {
            my ($text) = @_;
            $text =~ s/\$\{\{ ([\w.-]+) \}\}/$known->{$1} \/\/ die "$path: found \${{ $1 }}, which is not known here\n"/ge;
            return $text;
        };
        # "always", as far as nobody cancels anything here.
        my $when = sub {
            my ($of) = @_;
            return 'success' if !defined $of->{if};
            return 'always' if $of->{if} =~ /^\$\{\{ (!cancelled|always)\(\) \}\}$/;
            die "$path: found if: $of->{if}, which is not known here\n";
        };
        my $out = begin($name, $job, $when->($job) eq 'always', $job->{container} // '');
        print $out "export GITHUB_EVENT_NAME=$event GITHUB_RUN_NUMBER=$number GITHUB_ACTIONS=true GITHUB_PATH=\$PWD/.path GITHUB_STEP_SUMMARY=\$PWD/../summary\n";
        print $out "export GITHUB_API_URL=https://service.invalid GITHUB_REPOSITORY=team/project GITHUB_REF_NAME=$branch\n";
        printf $out "export %s=%s\n", $_, quoted($file->{env}{$_}) for sort keys %{$file->{env}};
        printf $out "export %s=%s\n", $_, quoted($value->($job->{env}{$_})) for sort keys %{$job->{env} // {}};
        for my $step (@{$job->{steps}}) {
            my $with = $step->{with} // {};
            if (defined $step->{run}) {
                my $own = join '', map { "export $_=" . quoted($value->($step->{env}{$_})) . "\n" } sort keys %{$step->{env} // {}};
                step($out, $when->($step), $own . $value->($step->{run}));
            } elsif ($step->{uses} eq 'actions/checkout@v7') {
                printf $out "checkout %s\n", $with->{path} // '';
            } elsif ($step->{uses} eq 'actions/cache@v6') {
                printf $out "cache %s\n", quoted($with->{path});
            } elsif ($step->{uses} =~ m{^actions/cache/(restore|save)\@v6$}) {
                my $action = $1;
                printf $out "%s_cache %s %s\n", $action, quoted($with->{path}), $when->($step);
            } elsif ($step->{uses} eq 'actions/upload-artifact@v7') {
                printf $out "upload %s %s %s\n", $when->($step), quoted($value->($with->{name})), quoted($_) for split /\n/, $with->{path};
            } elsif ($step->{uses} eq 'actions/download-artifact@v8') {
                printf $out "download %s\n", quoted($with->{name} // $with->{pattern});
            } else {
                die "$path: found uses: $step->{uses}, which is not known here\n";
            }
        }
        close $out or die "$folder: $!\n";
    }
}

# Does the first rule that matches admit the job or pipeline?
sub admits {
    my ($rules, $variables) = @_;
    my $operand = sub { $_[0] =~ /^\$(\w+)$/ ? $variables->{$1} // '' : $_[0] =~ /^"(.*)"$/ ? $1 : die "found $_[0]\n" };
    for my $rule (@$rules) {
        my @false = grep {
            /^(\S+) (==|!=) (\S+)$/ ? ($2 eq '==') != ($operand->("$1") eq $operand->("$3")) : $operand->($_) eq ''
        } split / && /, $rule->{if} // '';
        return ($rule->{when} // '') ne 'never' unless @false;
    }
    return 0;
}

# The pipeline is a branch's, or with MERGE_BASE in the environment a merge request's.
my %variables = $ENV{MERGE_BASE}
    ? (CI_PIPELINE_SOURCE => 'merge_request_event', CI_MERGE_REQUEST_DIFF_BASE_SHA => $ENV{MERGE_BASE})
    : (CI_PIPELINE_SOURCE => $event, CI_PIPELINE_IID => $number, CI_COMMIT_BRANCH => $branch);
@variables{qw(CI_DEFAULT_BRANCH CI_API_V4_URL CI_PROJECT_ID CI_JOB_TOKEN)} = ('main', 'https://service.invalid', 1, 'token');

sub gitlab {
    my ($name, $job) = @_;
    return if $job->{rules} && !admits($job->{rules}, \%variables);
    my $need_count = 0;
    $need_count += $file->{$_}{parallel} // 1 for @{$job->{needs} // []};
    die "$path: found $need_count needs of $name, expected at most 50\n" if $need_count > 50;
    for my $earlier (@{$job->{dependencies} // []}) {
        die "$path: found $earlier in the stage of $name, which would not wait\n" if ($file->{$earlier}{stage} // '') ne '.pre';
    }

    my $shards = $job->{parallel} // 1;
    for my $index (1 .. $shards) {
        my $out = begin($name, $job, ($job->{when} // '') eq 'always', $job->{image} // '');
        print $out "export GITLAB_CI=true\n";
        printf $out "export %s=%s\n", $_, quoted($variables{$_}) for sort keys %variables;
        printf $out "cache %s %s\n", quoted($_), $job->{cache}{when} // 'success' for @{$job->{cache}{paths} // []};
        print $out "export CI_NODE_INDEX=$index CI_NODE_TOTAL=$shards\n" if $job->{parallel};
        print $out "checkout\n";
        print $out 'download ', quoted("$_ *"), "\n" for @{needs($job)};
        step($out, 'success', join "\n", @{$job->{script}});
        step($out, 'always', join "\n", @{$job->{after_script}}) if $job->{after_script};
        my $kept = $job->{artifacts} // {};
        printf $out "upload %s %s %s\n", $kept->{when} // 'success', quoted("$name $index"), quoted($_) for @{$kept->{paths} // []};
        close $out or die "$folder: $!\n";
    }
}

if ($file->{jobs}) {
    $file->{on}{$event} or die "$path: found no trigger for $event\n";
    github($_, $file->{jobs}{$_}) for ordered($file->{jobs});
} else {
    my $own = delete $file->{variables};
    $variables{$_} = ref $own->{$_} ? $own->{$_}{value} : $own->{$_} for keys %$own;
    my $workflow = delete $file->{workflow};
    !$workflow || admits($workflow->{rules}, \%variables) or die "$path: found no pipeline\n";
    gitlab($_, $file->{$_}) for ordered($file);
}
