# Whenever this pod starts, it appends the time to a file on its volume and prints that file.
apiVersion: v1
kind: Pod
metadata:
  name: app
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: app
      image: busybox:stable
      command: [sh, -c, "date >> /data/log; cat /data/log; sync; touch /started; exec tail -f /dev/null"]
      # The pod only becomes Ready when the time is on the volume and in the log.
      startupProbe:
        exec:
          command: [sh, -c, "test -e /started"]
        periodSeconds: 2
        timeoutSeconds: 10
        failureThreshold: 150
      volumeMounts:
        - name: data
          mountPath: /data
  volumes:
    - name: data
      persistentVolumeClaim:
        claimName: data
