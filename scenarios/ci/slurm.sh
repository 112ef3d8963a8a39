#!/bin/sh
#SBATCH --job-name=faultline
#SBATCH --array=1-64
#SBATCH --cpus-per-task=1
#SBATCH --requeue
# Runs one campaign as a Slurm job array, in a folder that all nodes share:
#     sbatch slurm.sh scenarios --seeds 100000
#     faultline merge part-*.db -o all.db         afterwards: the verdict, and any missing shards
# A requeued task resumes its shard. A task refuses the file of a different campaign, so use one
# folder per campaign.
set -eu
parts=${PARTS:-64} # Must match --array: Slurm does not give the total to a task that is rerun alone.
export FAULTLINE_SHARED_FS=1 # No SQLite WAL, even on the node that exports the folder.
status=0
faultline run --shard "auto/$parts" --db "part-$SLURM_ARRAY_TASK_ID.db" --resume-or-start \
    --jobs "${SLURM_CPUS_PER_TASK:-1}" -q "$@" || status=$?
# Status 1 is a violation, which the merge reports.
[ "$status" -le 1 ] || exit "$status"
