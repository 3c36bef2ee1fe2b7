# A hunt in shards as a Kubernetes Indexed Job, a pod for each shard. To change: the image (anything that has
# `fencepost` on its path), the scenario, the seeds, the storage class, and SHARDS together with
# `completions`.
#
#   kubectl apply -f kubernetes-indexed-job.yaml
#   kubectl wait --for=condition=complete --timeout=4h job/fencepost-hunt
#
# Then merge in a pod that has the claim `fencepost-hunt` mounted, or with the folders copied from there:
#
#   fencepost merge shard-* --format json --out report.json
apiVersion: v1
kind: ConfigMap
metadata:
  name: fencepost-hunt
data:
  scenario.toml: |
    title = "One Redis and whatever goes wrong"
    backend.kind = "redis"
    lock.recipe = "set-nx"
    shop.stock = 3
    shop.buyers = 3

    [random_faults]
    kinds = ["pause", "crash", "partition", "delay", "clock-jump"]
    max = 6
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: fencepost-hunt
spec:
  # Pods on several nodes write to it, each to a folder of its own.
  accessModes: [ReadWriteMany]
  resources:
    requests:
      storage: 1Gi
---
apiVersion: batch/v1
kind: Job
metadata:
  name: fencepost-hunt
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 16
  # A pod that was evicted comes back and goes on from its folder.
  backoffLimit: 32
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: hunt
          image: registry.example.com/fencepost:0.2.0
          env:
            - name: SEEDS
              value: "0..1000000"
            - name: SHARDS
              value: "16"
          command: [/bin/sh, -c]
          args:
            - |
              # Kubernetes counts from 0, shards from 1.
              shard=$((JOB_COMPLETION_INDEX + 1))
              fencepost hunt /scenario/scenario.toml --seeds "$SEEDS" \
                --shard "$shard/$SHARDS" --jobs 2 --out "/hunt/shard-$shard"
              # 1 says that a shard by itself is not what the scenario expects, and 4 that it is inconclusive:
              # that is asked of the whole.
              status=$?
              [ $status -le 1 ] || [ $status -eq 4 ]
          resources:
            requests: {cpu: "2", memory: 1Gi}
            limits: {memory: 4Gi}
          volumeMounts:
            - {name: scenario, mountPath: /scenario}
            - {name: hunt, mountPath: /hunt}
      volumes:
        - name: scenario
          configMap: {name: fencepost-hunt}
        - name: hunt
          persistentVolumeClaim: {claimName: fencepost-hunt}
