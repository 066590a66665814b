#include "security/cluster_certificate.h"

#include <doctest/doctest.h>

namespace aerolith {

TEST_SUITE("cluster certificates") {
    TEST_CASE("an authority names its cluster and certifies keys") {
        CertificatePair authority = make_cluster_authority("demo", 10).value();
        CHECK(cluster_of_authority(authority.certificate_pem).value() == "demo");
        const PublicKey key = public_key_of(make_node_key().value()).value();
        const std::string pem = certify_node_key(authority, 3, key, 10).value();
        const NodeCertificate read = read_node_certificate(pem, authority.certificate_pem).value();
        CHECK(read.cluster == "demo");
        CHECK(read.node == 3);
        CHECK(read.key == key);
        CHECK((read.valid_until - read.valid_from + 43200) / 86400 == 30 + 10);
        CHECK(
            !read_node_certificate(pem, make_cluster_authority("demo", 10)->certificate_pem).ok());
    }

    TEST_CASE("the key must be the authority's") {
        CertificatePair authority = make_cluster_authority("demo", 10).value();
        authority.key_pem = make_cluster_authority("demo", 10)->key_pem;
        CHECK(!make_node_certificate(authority, 1, 10).ok());
    }

    TEST_CASE("names of clusters") {
        CHECK(check_cluster_name("a-b_C9").ok());
        for (const char* name : {"", "a b", "a/b", "\xc3\xa4", "a.b"})
            CHECK(!check_cluster_name(name).ok());
        CHECK(!check_cluster_name(std::string(64, 'a')).ok());
        CHECK(!make_cluster_authority("a b", 10).ok());
    }
}

}  // namespace aerolith
