#!/bin/sh
#SBATCH --job-name=faultline
#SBATCH --array=1-64
#SBATCH --cpus-per-task=1
#SBATCH --requeue
# Runs one campaign as a Slurm job array, in a folder that all nodes share:
#     sbatch slurm.sh scenarios --seeds 100000
#     faultline merge part-*.db -o all.db         afterwards: the verdict, and any missing shards
# The first argument may be the command: run (the default), fuzz or sweep. For an experiment's figures:
#     sbatch slurm.sh sweep failover.lua
#     mkdir figures && faultline merge part-*.db -o figures/results.db && faultline sweep failover.lua -o figures
# A requeued task resumes its shard. A task refuses the file of a different campaign, so use one
# folder per campaign.
set -eu
parts=${PARTS:-64} # Must match --array: Slurm does not give the total to a task that is rerun alone.
export FAULTLINE_SHARED_FS=1 # No SQLite WAL, even on the node that exports the folder.
command=run status=0
case ${1:-} in run | fuzz | sweep) command=$1 && shift ;; esac
faultline "$command" --shard "auto/$parts" --db "part-$SLURM_ARRAY_TASK_ID.db" --resume-or-start \
    --jobs "${SLURM_CPUS_PER_TASK:-1}" -q "$@" || status=$?
# Status 1 is a violation, which the merge reports.
[ "$status" -le 1 ] || exit "$status"
