apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: NAME}
rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: NAME}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: somebody}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: NAME}
rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: NAME}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: view}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: somebody}]
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: NAME}
spec:
  signerName: example.com/signer
  request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlITk1IVUNBUUF3RXpFUk1BOEdBMVVFQXd3SWMyOXRaV0p2Wkhrd1dUQVRCZ2NxaGtqT1BRSUJCZ2dxaGtqTwpQUU1CQndOQ0FBU0YvVlZIUGt2ZTliT2NvT3MyRUx4SUxPdW4wTWt4b0dwbzd6ZTROWXpXOHdVTThiRzcyNGdJCnUzeFFUa2ZjUlhicWpKbVB0aGhPUmJQSVNvdnJrSHFkb0FBd0NnWUlLb1pJemowRUF3SURTQUF3UlFJaEFKd00KclFrVjRaVDBZVEdIeHBnYWNGTS9HcWFibE1aamNvYW11dCtuTHZrUUFpQWxnd0ltNHNlV1pCeFpMenVDOU9PcwowWlpzakVhZkJ1VUp0Y09LNkxzVkxBPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==
  usages: [client auth]
---
apiVersion: certificates.k8s.io/v1beta1
kind: ClusterTrustBundle
metadata: {name: NAME}
spec:
  trustBundle: |
    -----BEGIN CERTIFICATE-----
    MIIBjTCCATOgAwIBAgIUTXCC5JVNhYKc5+Gj6a64Nk6wqJEwCgYIKoZIzj0EAwIw
    GzEZMBcGA1UEAwwQc2FtcGxlIGF1dGhvcml0eTAgFw0yNjExMjExMDUyNDhaGA8y
    MTI2MTAyODEwNTI0OFowGzEZMBcGA1UEAwwQc2FtcGxlIGF1dGhvcml0eTBZMBMG
    ByqGSM49AgEGCCqGSM49AwEHA0IABIX9VUc+S971s5yg6zYQvEgs66fQyTGgamjv
    N7g1jNbzBQzxsbvbiAi7fFBOR9xFduqMmY+2GE5Fs8hKi+uQep2jUzBRMB0GA1Ud
    DgQWBBSoH88nv7+Y5eoDhG4GL/mFE1TOyTAfBgNVHSMEGDAWgBSoH88nv7+Y5eoD
    hG4GL/mFE1TOyTAPBgNVHRMBAf8EBTADAQH/MAoGCCqGSM49BAMCA0gAMEUCIEM2
    EMFVA1uWifCcXSni2ZJfBBObffj+O6Glx0ovAF7CAiEAqYFA8bv9FnhW4Uj19uqH
    yEsOnGn9fIsEwt7No/3buVg=
    -----END CERTIFICATE-----
---
apiVersion: certificates.k8s.io/v1beta1
kind: PodCertificateRequest
metadata: {name: NAME}
spec:
  signerName: example.com/signer
  podName: somebody
  podUID: 11111111-2222-3333-4444-555555555555
  serviceAccountName: default
  serviceAccountUID: 11111111-2222-3333-4444-555555555555
  nodeName: somewhere
  nodeUID: 11111111-2222-3333-4444-555555555555
  maxExpirationSeconds: 86400
  stubPKCS10Request: MIHNMHUCAQAwEzERMA8GA1UEAwwIc29tZWJvZHkwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAASF/VVHPkve9bOcoOs2ELxILOun0MkxoGpo7ze4NYzW8wUM8bG724gIu3xQTkfcRXbqjJmPthhORbPISovrkHqdoAAwCgYIKoZIzj0EAwIDSAAwRQIhAJwMrQkV4ZT0YTGHxpgacFM/GqablMZjcoamut+nLvkQAiAlgwIm4seWZBxZLzuC9OOs0ZZsjEafBuUJtcOK6LsVLA==
---
apiVersion: authentication.k8s.io/v1
kind: SelfSubjectReview
---
apiVersion: authentication.k8s.io/v1
kind: TokenReview
spec: {token: nonsense}
---
apiVersion: authorization.k8s.io/v1
kind: LocalSubjectAccessReview
metadata: {namespace: NAMESPACE}
spec: {user: somebody, resourceAttributes: {namespace: NAMESPACE, verb: get, resource: pods}}
---
apiVersion: authorization.k8s.io/v1
kind: SelfSubjectAccessReview
spec: {resourceAttributes: {namespace: NAMESPACE, verb: get, resource: pods}}
---
apiVersion: authorization.k8s.io/v1
kind: SelfSubjectRulesReview
spec: {namespace: NAMESPACE}
---
apiVersion: authorization.k8s.io/v1
kind: SubjectAccessReview
spec: {user: somebody, resourceAttributes: {namespace: NAMESPACE, verb: get, resource: pods}}
