# A search in four shards, as an indexed Job of Kubernetes 1.29 or newer. The volume `bruit-hunt` holds the node, and
# receives the parts. All pods write to it, so its claim needs the access mode ReadWriteMany.
apiVersion: batch/v1
kind: Job
metadata:
  name: bruit-hunt
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  # A shard that finds a bug exits with 1. It must not run again, and the other shards must go on.
  backoffLimitPerIndex: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: hunt
          image: OWNER/bruit
          workingDir: /work
          args: [hunt, --shard, $(JOB_COMPLETION_INDEX)/4, --parts, parts, --store, /tmp/store, --jobs, "4",
                 --seed, "1", --tests, "200", -w, broadcast, --bin, ./node.py]
          resources:
            requests: {cpu: "2", memory: 1Gi}
          securityContext:
            # The default profile of a container enforces address randomisation, and runs may then not repeat.
            seccompProfile: {type: Unconfined}
          volumeMounts:
            - {name: work, mountPath: /work}
      volumes:
        - name: work
          persistentVolumeClaim: {claimName: bruit-hunt}
