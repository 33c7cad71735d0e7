# The kinds of cert-manager.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: certificaterequests.cert-manager.io
spec:
  group: cert-manager.io
  names: {kind: CertificateRequest, listKind: CertificateRequestList, plural: certificaterequests, singular: certificaterequest, shortNames: [cr, crs], categories: [cert-manager]}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    schema:
      openAPIV3Schema:
        type: object
        description: CertificateRequest asks an issuer for a signed certificate.
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            type: object
            description: The desired state.
            required: [issuerRef, request]
            properties:
              request: {type: string, format: byte, description: The encoded signing request.}
              duration: {type: string, description: How long the certificate should be valid.}
              isCA: {type: boolean, description: Whether the certificate may sign others.}
              usages: {type: array, items: {type: string}, description: What the key may be used for.}
              issuerRef:
                type: object
                description: The issuer that signs the certificate.
                required: [name]
                properties:
                  group: {type: string, description: The group of the issuer's kind.}
                  kind: {type: string, description: Issuer or ClusterIssuer.}
                  name: {type: string, description: The issuer's name.}
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: certificates.cert-manager.io
spec:
  group: cert-manager.io
  names: {kind: Certificate, listKind: CertificateList, plural: certificates, singular: certificate, shortNames: [cert, certs], categories: [cert-manager]}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
    - {name: Secret, type: string, jsonPath: .spec.secretName}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    schema:
      openAPIV3Schema:
        type: object
        description: Certificate keeps a signed certificate in a Secret up to date.
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            type: object
            description: The desired state of the certificate.
            required: [issuerRef, secretName]
            properties:
              commonName: {type: string, description: The common name of the subject; at most 64 characters.}
              dnsNames: {type: array, items: {type: string}, description: DNS names for which the certificate is valid.}
              ipAddresses: {type: array, items: {type: string}, description: Addresses for which the certificate is valid.}
              emailAddresses: {type: array, items: {type: string}, description: Email addresses for which the certificate is valid.}
              uris: {type: array, items: {type: string}, description: URIs for which the certificate is valid.}
              duration: {type: string, description: How long the certificate is valid. 90 days if it is not set.}
              renewBefore: {type: string, description: How long before its end the certificate is renewed.}
              isCA: {type: boolean, description: Whether the certificate may sign others.}
              revisionHistoryLimit: {type: integer, format: int32, description: How many CertificateRequests are kept.}
              secretName: {type: string, description: The Secret that receives the key and the certificate.}
              usages: {type: array, items: {type: string}, description: What the key may be used for.}
              issuerRef:
                type: object
                description: The issuer that signs the certificate.
                required: [name]
                properties:
                  group: {type: string, description: The group of the issuer's kind.}
                  kind: {type: string, description: Issuer or ClusterIssuer.}
                  name: {type: string, description: The issuer's name.}
              privateKey:
                type: object
                description: How the private key is made.
                properties:
                  algorithm: {type: string, enum: [RSA, ECDSA, Ed25519], description: The algorithm of the key.}
                  encoding: {type: string, enum: [PKCS1, PKCS8], description: The encoding of the key.}
                  rotationPolicy: {type: string, enum: [Never, Always], description: Whether a renewal makes a new key.}
                  size: {type: integer, description: The size of the key in bits.}
              subject:
                type: object
                description: Further names of the holder. They go into the certificate's subject.
                properties:
                  countries: {type: array, items: {type: string}, description: Countries of the holder.}
                  localities: {type: array, items: {type: string}, description: Cities of the holder.}
                  organizationalUnits: {type: array, items: {type: string}, description: Departments of the holder.}
                  organizations: {type: array, items: {type: string}, description: Organizations of the holder.}
                  postalCodes: {type: array, items: {type: string}, description: Postal codes of the holder.}
                  provinces: {type: array, items: {type: string}, description: States or provinces of the holder.}
                  serialNumber: {type: string, description: The serial number of the subject.}
                  streetAddresses: {type: array, items: {type: string}, description: Street addresses of the holder.}
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: challenges.acme.cert-manager.io
spec:
  group: acme.cert-manager.io
  names: {kind: Challenge, listKind: ChallengeList, plural: challenges, singular: challenge, categories: [cert-manager, cert-manager-acme]}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: State, type: string, jsonPath: .status.state}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    schema:
      openAPIV3Schema:
        type: object
        description: Challenge proves to an ACME server that a name is yours.
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            type: object
            description: The desired state.
            x-kubernetes-preserve-unknown-fields: true
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: clusterissuers.cert-manager.io
spec:
  group: cert-manager.io
  names: {kind: ClusterIssuer, listKind: ClusterIssuerList, plural: clusterissuers, singular: clusterissuer, shortNames: [ciss], categories: [cert-manager]}
  scope: Cluster
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    schema:
      openAPIV3Schema:
        type: object
        description: ClusterIssuer signs certificates for all namespaces.
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            type: object
            description: The desired state of the issuer.
            properties:
              acme: {type: object, x-kubernetes-preserve-unknown-fields: true, description: Certificates come from a server that speaks ACME.}
              ca: {type: object, x-kubernetes-preserve-unknown-fields: true, description: Certificates are signed with the key in a Secret.}
              selfSigned: {type: object, x-kubernetes-preserve-unknown-fields: true, description: Certificates are signed with their own keys.}
              vault: {type: object, x-kubernetes-preserve-unknown-fields: true, description: Certificates come from Vault.}
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: issuers.cert-manager.io
spec:
  group: cert-manager.io
  names: {kind: Issuer, listKind: IssuerList, plural: issuers, singular: issuer, shortNames: [iss], categories: [cert-manager]}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    schema:
      openAPIV3Schema:
        type: object
        description: Issuer signs certificates for its namespace.
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            type: object
            description: The desired state of the issuer.
            properties:
              acme: {type: object, x-kubernetes-preserve-unknown-fields: true, description: Certificates come from a server that speaks ACME.}
              ca: {type: object, x-kubernetes-preserve-unknown-fields: true, description: Certificates are signed with the key in a Secret.}
              selfSigned: {type: object, x-kubernetes-preserve-unknown-fields: true, description: Certificates are signed with their own keys.}
              vault: {type: object, x-kubernetes-preserve-unknown-fields: true, description: Certificates come from Vault.}
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: orders.acme.cert-manager.io
spec:
  group: acme.cert-manager.io
  names: {kind: Order, listKind: OrderList, plural: orders, singular: order, categories: [cert-manager, cert-manager-acme]}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: State, type: string, jsonPath: .status.state}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    schema:
      openAPIV3Schema:
        type: object
        description: Order asks an ACME server for a certificate.
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            type: object
            description: The desired state.
            x-kubernetes-preserve-unknown-fields: true
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
