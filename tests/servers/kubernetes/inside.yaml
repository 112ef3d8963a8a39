# Each scenario of inside.lua watches one of these pods.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: shell}
spec:
  selector: {matchLabels: {app: shell}}
  template:
    metadata: {labels: {app: shell}}
    spec:
      containers:
      - {name: a, image: "box:test", command: [sh, -c, "sleep 1000; true"]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: probed}
spec:
  selector: {matchLabels: {app: probed}}
  template:
    metadata: {labels: {app: probed}}
    spec:
      containers:
      - name: a
        image: box:test
        command: [sh, -c, "trap '' TERM; sleep 1000; true"]
        lifecycle: {stopSignal: SIGKILL}
        readinessProbe: {exec: {command: ["true"]}, periodSeconds: 60}
