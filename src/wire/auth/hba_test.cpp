#include "wire/auth/hba.h"

#include <doctest/doctest.h>
#include <unistd.h>

#include <filesystem>

#include "runtime/disk.h"
#include "wire/auth/hba_listing.h"

using namespace aerolith;

namespace {

HbaRequest tcp(std::string_view address, std::string_view user = "ann",
               std::string_view database = "shop") {
    return {
        .address = address,
        .database = database,
        .user = user,
        .is_member = [user](std::string_view group) { return user == "ann" && group == "staff"; },
        .host_name = [] { return std::string("Desk.example.org"); }};
}

int line_for(const HbaRules& rules, const HbaRequest& request) {
    const Result<const HbaRule*> rule = rules.find(request);
    return !rule.ok() ? -1 : *rule ? (*rule)->line : 0;
}

const std::string kLoopback("\x7f\0\0\1", 4);
const std::string kLan("\xc0\xa8\1\5", 4);

}  // namespace

TEST_CASE("the default rules trust the owner's socket and ask for passwords on the loopback") {
    auto rules = HbaRules::parse(HbaRules::default_text());
    REQUIRE(rules.ok());
    CHECK((*rules->find({.is_local = true, .database = "a", .user = "b"}))->method ==
          HbaMethod::kPeer);
    CHECK((*rules->find(tcp(kLoopback)))->method == HbaMethod::kScram);
    CHECK(*rules->find(tcp(kLan)) == nullptr);
    CHECK((*rules->find(tcp(std::string(15, '\0') + '\1')))->method == HbaMethod::kScram);
}

TEST_CASE("the first rule that matches decides") {
    auto rules = HbaRules::parse(
        "hostssl all all all scram-sha-256\n"
        "\n# a comment\n"
        "host shop,bank \"all\", bob 192.168.0.0/16 trust # Bob's place\n"
        "host sameuser all 192.168.1.0 255.255.255.0 trust\n"
        "hostnossl all all 0.0.0.0/0 reject\n");
    REQUIRE(rules.ok());
    CHECK_FALSE(HbaRules::parse(", ,\n").ok());
    HbaRequest encrypted = tcp(kLan);
    encrypted.is_encrypted = true;
    CHECK(line_for(*rules, encrypted) == 1);
    CHECK(line_for(*rules, tcp(kLan, "bob")) == 4);
    CHECK(line_for(*rules, tcp(kLan, "all", "bank")) == 4);
    CHECK(line_for(*rules, tcp(kLan, "ann", "ann")) == 5);
    CHECK(line_for(*rules, tcp(kLan, "ann")) == 6);
    CHECK(line_for(*rules, {.is_local = true, .database = "shop", .user = "bob"}) == 0);
}

TEST_CASE("rules match groups, regular expressions and host names") {
    auto rules = HbaRules::parse(
        "host a +staff all trust\n"
        "host samerole all all trust\n"
        "host \"/^db\\d{1,2}$\" \\\n /^b.b$,\"+staff\",\"x\"\"y\" all trust\n"
        "host b all example.org trust\n"
        "host b all .EXAMPLE.org trust\n"
        "host c all samehost trust\n"
        "host c all samenet trust\n");
    REQUIRE(rules.ok());
    CHECK(line_for(*rules, tcp(kLan, "ann", "a")) == 1);
    CHECK(line_for(*rules, tcp(kLan, "+staff", "a")) == 0);
    CHECK(line_for(*rules, tcp(kLan, "ann", "staff")) == 2);
    CHECK(line_for(*rules, tcp(kLan, "bob", "staff")) == 0);
    for (const char* user : {"bob", "böb", "+staff", "x\"y"})
        CHECK(line_for(*rules, tcp(kLan, user, "db12")) == 3);
    for (const char* user : {"ann", "bob\n", "bobby"})
        CHECK(line_for(*rules, tcp(kLan, user, "db12")) == 0);
    CHECK(line_for(*rules, tcp(kLan, "b\xff", "db1")) == -1);
    CHECK(line_for(*rules, tcp(kLan, "bob", "b")) == 6);
    CHECK(line_for(*rules, tcp(kLoopback, "bob", "c")) == 7);
    CHECK(line_for(*rules, tcp(std::string("\x7f\0\0\2", 4), "bob", "c")) == 8);
}

TEST_CASE("a map allows the roles of its lines") {
    const auto parse = [](std::string_view text) {
        return IdentMaps::parse(split_auth_file(text, "pg_ident.conf", AuthIncludes::kReject));
    };
    const auto maps = parse(
        "m root all\nm lead +staff\nm /^(.*)@shop$ \\1\nm /^x(y)?$ u_\\1\nm ops /^ops_\nm odd "
        "\"all\"\n"
        "n /.* bob\n");
    REQUIRE(maps.ok());
    const auto allows = [&](const char* map, const char* system_user, const char* role) {
        return *maps->allows(map, system_user, role, tcp(kLan, role).is_member);
    };
    CHECK((allows("", "ann", "ann") && !allows("", "root", "ann") && !allows("m", "ann", "ann")));
    CHECK((allows("m", "root", "ann") && !allows("n", "root", "ann") && !allows("n", "", "bob")));
    CHECK((allows("m", "lead", "ann") && !allows("m", "lead", "bob")));
    CHECK((allows("m", "ann@shop", "ann") && !allows("m", "ann@shop", "bob")));
    for (const char* forged : {"all@shop", "+staff@shop", "/.*@shop", "ann@shop\n"})
        CHECK_FALSE(allows("m", forged, "ann"));
    CHECK((allows("m", "xy", "u_y") && !allows("m", "x", "u_")));
    CHECK((allows("m", "ops", "ops_1") && allows("m", "odd", "all") && !allows("m", "odd", "ann")));
    for (const char* line : {"m a", "m a,b c", "m a b c", "m /( a"}) CHECK_FALSE(parse(line).ok());
}

TEST_CASE("a rule that cannot be followed is refused with its line") {
    for (const char* line :
         {"remote all all all trust",
          "local",
          "local all",
          "local all all",
          "host all all 127.0.0.1/33 trust",
          "host all all 127.0.0.1 trust",
          "host all all example.org/8 trust",
          "host all all 127.1 reject",
          "host all all all,samenet trust",
          "host,local all all all trust",
          "host all all all trust,reject",
          "hostgssenc all all all trust",
          "host all all all peer",
          "host all all all cert",
          "host all all all magic",
          "local all all gss",
          "host all all all gss include_realm=no",
          "host all all all gss compat_realm=1",
          "host all all all pam map=x",
          "host all all all radius radiusservers=a",
          "host all all all radius radiusservers=a radiussecrets=\"a,b\"",
          "host all all all radius radiusservers=a radiussecrets=a radiusports=65536",
          "host all all all oauth issuer=https://a scope=a",
          "host all all all oauth issuer=http://a scope=a audience=a",
          "host all all all oauth issuer=https://a scope=a audience=a validator=a",
          "host all all all oauth issuer=https://a scope=a audience=a groups_claim=a",
          "local all /( trust",
          "local all @users trust",
          "include other.conf",
          "local \"all all trust",
          "local all all trust map=x",
          "local all all peer map=",
          "local all all peer map=x map=y",
          "hostssl all all all md5 clientname=DN",
          "hostssl all all all cert clientname=O",
          "host all all all trust clientcert=verify-ca",
          "hostssl all all all cert clientcert=verify-ca",
          "hostssl all all all trust clientcert=1",
          "hostssl all all all trust clientcert",
          "host all all all ldap ldapprefix=a",
          "host all all all ldap ldapserver=a",
          "host all all all trust ldapserver=a",
          "host all all all ldap ldapserver=a ldapprefix=a ldapbasedn=b",
          "host all all all ldap ldapserver=a ldapbasedn=dc=a,dc=b",
          "host all all all ldap ldapserver=a ldapprefix=a ldaptls=on",
          ", ,x",
          "\"\",\"\" , ,",
          "host all all 10.0.0.0 ::1 trust",
          ""}) {
        auto rules = HbaRules::parse(std::string("# one\n") + line);
        CHECK_MESSAGE(!rules.ok(), line);
        if (!rules.ok() && *line) {
            CHECK(rules.error().diagnostic().context ==
                  "line 2 of configuration file \"pg_hba.conf\"");
        }
    }
}

TEST_CASE("a file is shown rule by rule, with what is wrong in it") {
    const std::string file =
        (std::filesystem::temp_directory_path() / fmt::format("hba_test_{}", getpid())).string();
    REQUIRE(system_disk()
                .replace_file(file, "# who\nhostssl a,b ann 10.0.0.0/8 scram-sha-256\nhost all\n")
                .ok());
    const auto rules = list_access_rules(file, file + ".none");
    REQUIRE(system_disk().remove(file).ok());
    REQUIRE(rules.ok());
    REQUIRE(rules->size() == 2);
    const AccessRule &good = rules->front(), &bad = rules->back();
    CHECK(good.line == 2);
    CHECK(good.type == "hostssl");
    CHECK(good.databases == std::vector<std::string>{"a", "b"});
    CHECK(good.address == "10.0.0.0");
    CHECK(good.netmask == "255.0.0.0");
    CHECK(good.method == "scram-sha-256");
    CHECK(bad.line == 3);
    CHECK(bad.type.empty());
    CHECK(bad.error == "end-of-line before role specification");
}
