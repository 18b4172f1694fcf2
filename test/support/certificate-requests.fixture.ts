/** Asks for a certificate of `system:masters`, who may do everything: `/O=system:masters/CN=me`, in PKCS #10. */
export const mastersRequest = `-----BEGIN CERTIFICATE REQUEST-----
MIHgMIGIAgEAMCYxFzAVBgNVBAoMDnN5c3RlbTptYXN0ZXJzMQswCQYDVQQDDAJt
ZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABH+k/3LnluT67hPWsdmDyc7C7BRG
0gkNq59vdmzwjx1uwbkEKzu+gHKQrpUv8SWPkwLnEOsCIhjQvDdMhp1agrWgADAK
BggqhkjOPQQDAgNHADBEAiBOXKJLqc/LaYP4LW9tENPeEe14M5j/JtbDdMKqmtzv
WAIgBwwS6xEURiEEOpmkjcSOAkcW4++3h6XvzzK/VLd4574=
-----END CERTIFICATE REQUEST-----`;

/** Asks for a certificate of the node `two`: `/O=system:nodes/CN=system:node:two`. */
export const nodeRequest = `-----BEGIN CERTIFICATE REQUEST-----
MIHtMIGTAgEAMDExFTATBgNVBAoMDHN5c3RlbTpub2RlczEYMBYGA1UEAwwPc3lz
dGVtOm5vZGU6dHdvMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEXXNBay9heUwy
yGKOayaddcvnViHDYe7Px6/FG0R4x5dhHqPXyzD2rvfQ44Ea7sB1Ny2/+LywDQsR
Ft4UnN9vX6AAMAoGCCqGSM49BAMCA0kAMEYCIQDK4mHg2Wafz3vjRL2aJYkPHirT
zQLerzIZcGiGiTaVbwIhAIoHMJjw6M8JJzLZ2diCK5QN+C5K/0Q3VUPoX1PqiLfS
-----END CERTIFICATE REQUEST-----`;
