# A toolbox with the name, the label and the user of Rook's. Its Ceph programs need no arguments.
apiVersion: apps/v1
kind: Deployment
metadata: {name: rook-ceph-tools}
spec:
  selector: {matchLabels: {app: rook-ceph-tools}}
  template:
    metadata: {labels: {app: rook-ceph-tools}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
      - name: rook-ceph-tools
        image: IMAGE
        imagePullPolicy: Never
        command: [sleep, infinity]
        securityContext: {runAsUser: 2016, runAsGroup: 2016}
        env:
        - {name: MON_HOST, valueFrom: {secretKeyRef: {name: rook-ceph-config, key: mon_host}}}
        - {name: KEY, valueFrom: {secretKeyRef: {name: rook-ceph-mon, key: ceph-secret}}}
        - {name: CEPH_CONF, value: /dev/null}
        - {name: CEPH_ARGS, value: --mon-host=$(MON_HOST) --key=$(KEY)}
