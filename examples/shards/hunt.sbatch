#!/usr/bin/env bash
# A search in four shards, as a job array of Slurm. Submit it from a directory that all nodes share:
#
#     sbatch --wait hunt.sbatch --seed 1 --tests 200 -w broadcast --bin ./node.py
#     bruit hunt merge parts/*.json
#
# `sbatch --array 0-63` overrides the number of shards.
#SBATCH --job-name bruit-hunt
#SBATCH --array 0-3
#SBATCH --ntasks 1
#SBATCH --cpus-per-task 1
#SBATCH --output hunt-%A-%a.log

# bruit reads its shard from the variables of the array. Two tests keep one core busy.
exec bruit hunt --parts parts --jobs "$((2 * ${SLURM_CPUS_PER_TASK:-1}))" "$@"
