# Holds each pod of stateful-set.yaml until the backup has arrived. Follow "Restore a backup" in docs/operations/platforms.md.
spec:
  template:
    spec:
      initContainers:
        - name: restore
          image: busybox
          command:
            - sh
            - -c
            - |
              until [ -e /data/backup ]; do sleep 1; done
              chmod 640 /data/backup && chgrp 1000 /data/backup # the pod's fsGroup
          volumeMounts: [{ name: data, mountPath: /data }]
      containers:
        - name: app
          env: [{ name: RESTORE_FROM, value: /data/backup }]
