# Runs one campaign as a Kubernetes Indexed Job: kubectl apply -f kubernetes.yml
# Fill in an image that contains faultline, your scenarios, and a ReadWriteMany volume with POSIX locks.
# Afterwards, `faultline merge part-*.db -o all.db` on that volume gives the verdict and any missing shards.
# For experiments, change `args` to sweep. Then merge into figures/results.db, and repeat those
# arguments with `-o figures`, which draws the stored runs.
apiVersion: v1
kind: ConfigMap
metadata:
  name: faultline-scenarios
data:
  first.lua: |
    scenario "a failed leader is replaced" {
      run = function(c)
        c:await_leader():crash()
        c:await_leader()
      end,
    }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: faultline
spec:
  completionMode: Indexed
  completions: 64 # Must match the number after "auto/".
  parallelism: 64
  backoffLimit: 64
  # Replace a pod only after it has terminated, so that two pods never share a shard's file.
  # Faultline also locks the file: a duplicate pod fails and is retried.
  podReplacementPolicy: Failed
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: faultline
          image: registry.example/faultline:latest
          workingDir: /results
          env:
            - name: FAULTLINE_SHARED_FS # SQLite's WAL mode is unsafe on a shared volume.
              value: "1"
          # A replacement pod resumes the shard. Status 1 is a violation, which the merge reports.
          command:
            - sh
            - -c
            - |
              faultline "$@" --shard auto/64 --jobs 1 -q \
                --db "part-$JOB_COMPLETION_INDEX.db" --resume-or-start || [ $? = 1 ]
            - sh
          args: [run, /scenarios, --seeds, "100000"] # Or: [sweep, /scenarios, --seeds, "10000"]
          resources:
            requests:
              cpu: "1"
              memory: 256Mi
          volumeMounts:
            - name: scenarios
              mountPath: /scenarios
            - name: results
              mountPath: /results
      volumes:
        - name: scenarios
          configMap:
            name: faultline-scenarios
        - name: results
          persistentVolumeClaim:
            claimName: faultline-results
