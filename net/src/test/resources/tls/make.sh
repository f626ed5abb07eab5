#!/bin/sh
# Generates the certificates of the tests. Their keys protect nothing.
set -e
cd "$(dirname "$0")"
authority() {
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 36500 \
        -subj "/CN=$1" -keyout "$1.key" -out "$1.pem"
}
# issue AUTHORITY FILE SUBJECT EXTENSIONS
issue() {
    [ -f "$2.key" ] || openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:prime256v1 -out "$2.key"
    printf "$4" >"$2.ext"
    openssl req -new -key "$2.key" -subj "$3" |
        openssl x509 -req -CA "$1.pem" -CAkey "$1.key" -CAcreateserial -days 36500 -extfile "$2.ext" -out "$2.pem"
    rm "$2.ext"
}
authority ca
authority other-ca
issue ca n0 /CN=n0 'subjectAltName=DNS:n0,DNS:localhost'
issue ca n1 /CN=n1 'subjectAltName=DNS:n1,DNS:localhost'
issue other-ca stranger /CN=n1 'subjectAltName=DNS:n1,DNS:localhost'

# Clients of the nodes' authority. Both also name a node; only the first is restricted to being a client.
issue ca alice '/O=x\,CN=root/CN=Alice Smith' 'subjectAltName=DNS:n1\nextendedKeyUsage=clientAuth'
issue ca careless /CN=careless 'subjectAltName=DNS:n1'

# A client of an authority for clients, which is itself certified by that of the nodes.
issue ca client-ca /CN=client-ca 'basicConstraints=critical,CA:true'
issue client-ca bob /O=gyre 'subjectAltName=URI:spiffe://gyre/bob,DNS:n1'
cat client-ca.pem >>bob.pem

# Other kinds of keys.
openssl genrsa -traditional -out pkcs1.key 2048
openssl ecparam -genkey -name secp384r1 -out sec1.key
openssl genpkey -algorithm ed25519 -out ed25519.key
openssl genpkey -algorithm RSA -out pkcs8-rsa.key
for kind in pkcs1 sec1 ed25519 pkcs8-rsa; do
    issue ca $kind /CN=n1 'subjectAltName=DNS:n1,DNS:localhost'
done
openssl pkey -in n1.key -aes256 -passout pass:secret -out encrypted.key
openssl rsa -in pkcs1.key -traditional -aes256 -passout pass:secret -out encrypted-pkcs1.key
rm -f ca.key other-ca.key client-ca.key *.srl
