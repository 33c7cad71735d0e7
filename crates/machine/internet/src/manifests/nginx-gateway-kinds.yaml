# The settings of NGINX Gateway Fabric.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: nginxproxies.gateway.nginx.org
spec:
  group: gateway.nginx.org
  names: {kind: NginxProxy, listKind: NginxProxyList, plural: nginxproxies, singular: nginxproxy, categories: [nginx-gateway-fabric]}
  scope: Namespaced
  versions:
  - name: v1alpha2
    served: true
    storage: true
    additionalPrinterColumns:
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    schema:
      openAPIV3Schema:
        type: object
        required: [spec]
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec: {type: object, x-kubernetes-preserve-unknown-fields: true}
