#!/bin/sh
# Makes the certificates of the upgrade tests. Their key protects nothing.
set -e
cd "$(dirname "$0")"
key='-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes'
openssl req -x509 $key -days 36500 -subj /CN=ca -keyout ca.key -out ca.pem
openssl req $key -subj /CN=nodes -keyout nodes.key -out nodes.csr
echo subjectAltName=DNS:n0,DNS:n1,DNS:n2,DNS:n3,DNS:localhost >nodes.ext
openssl x509 -req -in nodes.csr -CA ca.pem -CAkey ca.key -set_serial 1 -days 36500 -extfile nodes.ext -out nodes.pem
rm ca.key nodes.csr nodes.ext
