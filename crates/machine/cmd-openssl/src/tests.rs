//! Command lines from courses about keys and certificates.

use program::testing::{Nobody, environment, install, typed};
use shell::{Os, Vfs};

#[track_caller]
fn check(script: &str, expected: &str) {
    let os = Os::new(Vfs::new(8 << 20), 1);
    os.set_epoch(1_767_225_600);
    install(&os, program::package!(super::TOOLS), environment(Nobody));
    let files = os.files();
    let authority = machine_api::Certificate {
        subject: "kubernetes".into(),
        issuer: "kubernetes".into(),
        hosts: Vec::new(),
        key: "kubernetes-ca".into(),
        groups: Vec::new(),
        ..Default::default()
    };
    let server = machine_api::of_kubeadm("server", "controlplane", "controlplane", "172.18.0.10");
    for (name, certificate) in [("old-ca", authority), ("old-server", server)] {
        let (pem, key) = certificate.short();
        assert!(
            files
                .write(&format!("/root/{name}.crt"), pem)
                .and_then(|()| files.write(&format!("/root/{name}.key"), key))
                .is_ok()
        );
    }
    let found = typed(&os, script, 600_000_000);
    assert_eq!(found.stdout + &found.stderr, expected, "{script}");
}

#[test]
fn ca_signs_a_certificate_request() {
    let script = "openssl genrsa -out ca.key 2048
        openssl req -x509 -new -key ca.key -subj /CN=LAB-ROOT -days 3650 -out ca.crt
        openssl genrsa -out ann.key 2048
        openssl req -new -key ann.key -subj '/CN=ann/O=lab:admins' -out ann.csr
        openssl x509 -req -in ann.csr -CA ca.crt -CAkey ca.key -CAcreateserial -days 365 -out ann.crt 2> /dev/null
        openssl x509 -in ann.crt -noout -subject -issuer -enddate
        openssl verify -CAfile ca.crt ann.crt
        openssl verify ann.crt 2>&1 | sed -n 2p
        test \"$(openssl x509 -in ann.crt -noout -pubkey)\" = \"$(openssl pkey -in ann.key -pubout)\" && echo same key
        openssl x509 -req -in ann.csr -CA ca.crt -CAkey ann.key 2>&1 | tail -1";
    let expected = "subject=CN=ann, O=lab:admins\nissuer=CN=LAB-ROOT\nnotAfter=Jan  1 00:00:00 2027 GMT\nann.crt: OK\n\
        error 20 at 0 depth lookup: unable to get local issuer certificate\nsame key\nCA certificate and CA private key do not match\n";
    check(script, expected);
}

#[test]
fn certificate_contains_its_subject_alternative_names() {
    let script = "openssl req -x509 -nodes -newkey rsa:2048 -keyout k -out c -subj /CN=bank -addext 'subjectAltName=DNS:bank,IP:10.0.0.1'
        openssl x509 -in c -noout -ext subjectAltName; openssl x509 -in c -noout -text | grep -c 'Public-Key: (2048 bit)'";
    check(script, "X509v3 Subject Alternative Name: \n    DNS:bank, IP Address:10.0.0.1\n1\n");
}

#[test]
fn certificates_of_a_new_machine_can_be_read_and_used_for_signing() {
    let script = "openssl x509 -in old-ca.crt -noout -subject -dates
        openssl x509 -in old-server.crt -noout -ext subjectAltName | tail -1
        openssl req -new -newkey rsa:2048 -nodes -keyout k -subj /CN=x -out r
        openssl x509 -req -in r -CA old-ca.crt -CAkey old-ca.key -out c 2> /dev/null; openssl verify -CAfile old-ca.crt c";
    let expected = "subject=CN=kubernetes\nnotBefore=Jan  1 00:00:00 2026 GMT\nnotAfter=Dec 30 00:00:00 2035 GMT\n    \
        DNS:controlplane, DNS:localhost, IP Address:127.0.0.1, IP Address:172.18.0.10\nc: OK\n";
    check(script, expected);
}

#[test]
fn cfssl_creates_requests_and_certificates_from_json() {
    let script = r#"echo '{"CN": "my-ca", "key": {"algo": "rsa", "size": 2048}}' | cfssl gencert -initca - 2> /dev/null | cfssljson -bare ca
        echo '{"hosts": ["web.default.svc", "10.0.0.1"], "CN": "web", "names": [{"O": "team"}]}' | cfssl genkey - 2> log | cfssljson -bare web
        grep -c INFO log; head -1 log
        echo '{"signing": {"default": {"usages": ["digital signature", "server auth"], "expiry": "48h"}}}' > config.json
        cfssl sign -ca ca.pem -ca-key ca-key.pem -config config.json web.csr 2> /dev/null | cfssljson -bare signed
        openssl verify -CAfile ca.pem signed.pem; ls
        openssl x509 -in signed.pem -noout -subject -enddate -ext subjectAltName"#;
    let expected = "4\n2026/01/01 00:00:00 [INFO] generate received request\nsigned.pem: OK\nca-key.pem\nca.csr\nca.pem\n\
        config.json\nlog\nold-ca.crt\nold-ca.key\nold-server.crt\nold-server.key\nsigned.csr\nsigned.pem\nweb-key.pem\n\
        web.csr\nsubject=O=team, CN=web\nnotAfter=Jan  3 00:00:00 2026 GMT\nX509v3 Subject Alternative Name: \n    \
        DNS:web.default.svc, IP Address:10.0.0.1\n";
    check(script, expected);
}

#[test]
fn ssh_keygen_writes_keys_in_the_format_of_openssh() {
    let script =
        "ssh-keygen -q -N '' -f k; head -1 k; cut -d' ' -f1,3 k.pub; openssl rand -hex 4 | wc -c; stat -c %a k";
    check(script, "-----BEGIN OPENSSH PRIVATE KEY-----\nssh-ed25519 root@\n9\n600\n");
}

/// `machine_api::Certificate`, which is used for handshakes, can read the certificates of this module.
#[test]
fn handshake_can_read_the_generated_certificates() {
    let certificate = machine_api::of_kubeadm("server", "controlplane", "controlplane", "172.18.0.10");
    let (pem, key) = super::of_kubeadm(&certificate, None, 7, (1_767_225_600, 1_767_312_000)).expect("it is made");
    let read = machine_api::Certificate::read(pem.as_bytes()).expect("it is one");
    assert_eq!((read.subject, read.hosts), (certificate.subject, certificate.hosts));
    assert_eq!(machine_api::key_of(key.as_bytes()), Some(read.key));
}

#[test]
fn x509_creates_a_certificate_without_a_request() {
    let script = "openssl genrsa -out ca.key 2048; openssl genrsa 2048 | openssl pkey -pubout > ann.pub
        echo basicConstraints=CA:TRUE > ext
        openssl x509 -new -key ca.key -subj /CN=root/ -extfile ext -out ca.crt
        openssl x509 -new -force_pubkey ann.pub -subj /CN=ann -CA ca.crt -CAkey ca.key -out ann.crt
        openssl x509 -in ann.crt -noout -subject -issuer; openssl verify -CAfile ca.crt ann.crt
        openssl x509 -in ann.crt -noout -pubkey | cmp - ann.pub
        openssl x509 -new -key ca.key";
    check(
        script,
        "subject=CN=ann\nissuer=CN=root\nann.crt: OK\nThe -new option requires a subject to be set using -subj\n",
    );
}
