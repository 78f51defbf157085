# cluster.yaml: a restricted namespace, and three volumes of a default class that lets them grow.
apiVersion: v1
kind: Namespace
metadata:
  name: shop
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: growing
  annotations: {storageclass.kubernetes.io/is-default-class: "true"}
provisioner: kubernetes.io/no-provisioner
allowVolumeExpansion: true
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: a}
spec:
  storageClassName: growing
  capacity: {storage: 10Gi}
  accessModes: [ReadWriteOnce]
  csi: {driver: none.invalid, volumeHandle: a}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: b}
spec:
  storageClassName: growing
  capacity: {storage: 10Gi}
  accessModes: [ReadWriteOnce]
  csi: {driver: none.invalid, volumeHandle: b}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: c}
spec:
  storageClassName: growing
  capacity: {storage: 10Gi}
  accessModes: [ReadWriteOnce]
  csi: {driver: none.invalid, volumeHandle: c}
