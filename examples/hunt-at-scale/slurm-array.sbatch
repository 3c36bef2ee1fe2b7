#!/usr/bin/env bash
# A hunt in shards as a Slurm job array, a task for each shard:
#
#   hunt=$(sbatch --parsable --export=ALL,SCENARIO=hunt.toml,SEEDS=0..1000000,DIR=hunt-1 slurm-array.sbatch)
#   sbatch --dependency="afterok:$hunt" --wrap 'fencepost merge hunt-1/shard-* --format json --out hunt-1/report.json || [ $? -eq 1 ]'
#
# SCENARIO, DIR and the program must be on a file system that all nodes see. For another number of shards
# change the array's end alone, and let it begin with 1.
#SBATCH --job-name=fencepost-hunt
#SBATCH --array=1-16
#SBATCH --cpus-per-task=4
#SBATCH --mem=4G
#SBATCH --time=04:00:00
# A task that was preempted comes back and goes on from its folder.
#SBATCH --requeue
#SBATCH --open-mode=append
set -euo pipefail

: "${SCENARIO:?the scenario file}" "${SEEDS:?the seeds, A..B}" "${DIR:?a folder on a shared file system}"

# Of a node that has gone silent the lock on its folder may outlive it for a while: then the task fails
# and is to be requeued by hand (scontrol requeue).
status=0
"${FENCEPOST:-fencepost}" hunt "$SCENARIO" --seeds "$SEEDS" \
    --shard "$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_COUNT" \
    --jobs "$SLURM_CPUS_PER_TASK" \
    --out "$DIR/shard-$SLURM_ARRAY_TASK_ID" || status=$?

# 1 says that a shard by itself is not what the scenario expects, and 4 that it is inconclusive: that is asked of the whole.
[ "$status" -le 1 ] || [ "$status" -eq 4 ]
