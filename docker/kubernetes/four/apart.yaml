# Spreads the validators over different machines where possible.
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: any }
spec:
  template:
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: quorate } }
