# Add to sound.yaml. A correct Service for clients.
apiVersion: v1
kind: Service
metadata: {name: client}
spec: {selector: {app: store}, ports: [{port: 80, targetPort: 2379}]}
