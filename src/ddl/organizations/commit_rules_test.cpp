#include "ddl/organizations/commit_rules.h"

#include <doctest/doctest.h>

#include "catalog/native_code.h"
#include "catalog/predefined_roles.h"
#include "ddl/organizations/node_authority.h"
#include "ddl/organizations/oid_ranges.h"
#include "jobs/job_table.h"
#include "storage/memory_store.h"
#include "storage/mvcc/ledger_keys.h"
#include "txn/byzantine/endorsement.h"
#include "txn/cleanup/retention.h"
#include "txn/cleanup/slot_holds.h"
#include "txn/prepared/prepared_transaction.h"

namespace aerolith {
namespace {

/// Node 1 belongs to acme, which has the role alice. Node 2 belongs to globex, which has bob and the superuser.
struct Consortium {
    using Rows = std::map<std::string, std::optional<std::string>>;
    static constexpr Oid kAlice = 20'001, kBob = 20'002, kOrders = 20'010, kPrices = 20'020,
                         kNew = 30'000;
    MvccStore store{std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>())};
    std::unique_ptr<CommitAuthority> authority = make_commit_authority(store);
    Timestamp now = Timestamp::start_of_millisecond(1'700'000'000'000'000);

    Consortium() {
        ApplyBatch labels(store, false);
        labels.put_state(state_names::labels(1), "organization=acme");
        labels.put_state(state_names::labels(2), "organization=globex");
        REQUIRE(labels.commit().ok());
        DatabaseDescriptor database;
        database.oid = kPostgresDatabase;
        database.owner = kBootstrapRole;
        const SchemaDescriptor schema{kPublicSchema,
                                      "public",
                                      kBootstrapRole,
                                      Acl{{kAlice, kBootstrapRole, privilege::kCreate}},
                                      {}};
        RoleDescriptor superuser = role(kBootstrapRole, "globex");
        superuser.superuser = true;
        const OidRange range{kNew, kNew + 15, 1};
        apply({row(ObjectClass::kDatabase, database),
               row(ObjectClass::kSchema, schema),
               row(superuser),
               row(role(kAlice, "acme")),
               row(role(kBob, "globex")),
               row(table(kOrders, kAlice)),
               row(table(kPrices, kBob)),
               {range.key(), encode_fields(range)},
               {std::string(kOidCounterKey), encode_fields(OidCounter{kNew + 15})}});
    }

    static RoleDescriptor role(Oid oid, const std::string& organization) {
        RoleDescriptor made;
        made.oid = oid;
        made.name = std::to_string(oid);
        made.can_login = true;
        made.settings = {{kInvalidOid, {"aerolith.organization=" + organization}}};
        return made;
    }
    /// The table's index id is `oid + 1`.
    static RelationDescriptor table(Oid oid, Oid owner) {
        RelationDescriptor made;
        made.oid = oid;
        made.schema = kPublicSchema;
        made.name = std::to_string(oid);
        made.owner = owner;
        made.storage = oid + 1;
        return made;
    }
    static Rows::value_type row(ObjectClass kind, const auto& descriptor) {
        std::size_t memory = 0;
        const Oid database = is_shared(kind) ? kInvalidOid : kPostgresDatabase;
        return {DescriptorAddress{database, kind, descriptor.oid}.key(),
                encode_descriptor(descriptor, memory)};
    }
    static Rows::value_type row(const RoleDescriptor& role) {
        return row(ObjectClass::kRole, role);
    }
    static Rows::value_type row(const RelationDescriptor& table) {
        return row(ObjectClass::kRelation, table);
    }
    /// Returns the decision for a share that writes the rows of a table().
    static Rows::value_type write_to(Oid table) {
        return {decision_key(2, 7), encode_fields(CommittedShare{1, "digest", {{table + 1}}})};
    }

    void apply(const Rows& rows) {
        ApplyBatch batch(store, false);
        std::vector<std::string> keys;
        ++now.value;
        for (const auto& [key, value] : rows) {
            REQUIRE(batch.write(WriteEffect::kReplace, key, *value, now).ok());
            keys.push_back(key);
        }
        REQUIRE(batch.commit().ok());
        authority->invalidate(&keys);
    }
    bool allows(std::uint64_t node, const Rows& rows, Oid dropped = 0, Oid author = kInvalidOid) {
        std::string writes;
        for (const auto& [key, value] : rows)
            append_write(writes, {value ? WriteEffect::kReplace : WriteEffect::kDelete,
                                  std::nullopt,
                                  key,
                                  value.value_or(""),
                                  {}});
        const std::string ids = encode_fields(dropped);
        const SignedCommit commit{node, author, now, ids, [&](const SignedCommit::Visitor& visit) {
                                      return visit(writes);
                                  }};
        const std::string violation = authority->find_violation(commit).value();
        CHECK(make_commit_authority(store)->find_violation(commit).value() == violation);
        return violation.empty();
    }
};

TEST_CASE_FIXTURE(Consortium,
                  "node authority: no node writes a system row that others cannot decode") {
    const std::string keys[] = {
        row(role(kAlice, "acme")).first, row(table(kOrders, kAlice)).first, slot_key("feed"),
        with_big_endian({}, kRetentionIndex, kPostgresDatabase, kOrders + 1),
        PreparedTransaction::head_keys().start + "name"};
    for (const std::string& key : keys)
        for (const std::uint64_t node : {1, 2}) CHECK(!allows(node, {{key, "?"}}));
    for (const std::string& key : keys) CHECK(allows(2, {{key, std::nullopt}}));
}

TEST_CASE_FIXTURE(Consortium, "node authority: a node writes only the tables of its roles") {
    CHECK(allows(1, {write_to(kOrders)}, 0, kAlice));
    CHECK(!allows(1, {write_to(kOrders)}, 0, kBob));
    CHECK(!allows(1, {write_to(kPrices)}));
    CHECK(!allows(1, {row(table(kPrices, kBob)), write_to(kPrices)}));
    CHECK(!allows(1, {}, kPrices + 1));
    CHECK(!allows(1, {write_to(kNew + 100)}));
    CHECK(!allows(1, {}, kNew + 100));
    CHECK(allows(2, {write_to(kOrders)}));
    RelationDescriptor prices = table(kPrices, kBob);
    prices.acl = Acl{{kAlice, kBob, privilege::kTruncate}};
    CHECK(!allows(1, {row(prices)}));
    apply({row(prices)});
    CHECK(allows(1, {write_to(kPrices)}));
    prices.storage = kNew;
    CHECK(allows(1, {row(prices)}, kPrices + 1));
}

TEST_CASE_FIXTURE(Consortium,
                  "node authority: only its owner can open a table to indirect writes") {
    RelationDescriptor prices = table(kPrices, kBob);
    FunctionDescriptor function;
    function.oid = kNew;
    function.schema = kPublicSchema;
    function.owner = kBob;
    function.security_definer = true;
    REQUIRE(!allows(1, {write_to(kPrices)}));
    Rows change;
    SUBCASE("a SECURITY DEFINER function") {
        change = {row(ObjectClass::kFunction, function)};
    }
    SUBCASE("a parent") {
        prices.parents = {kOrders};
        change = {row(prices)};
    }
    SUBCASE("a cascading foreign key") {
        ConstraintDescriptor& key = prices.constraints.emplace_back();
        key.kind = 'f';
        key.referenced_table = kOrders;
        key.on_delete = 'c';
        change = {row(prices)};
    }
    CHECK(!allows(1, change));
    apply(change);
    CHECK(allows(1, {write_to(kPrices)}));
}

TEST_CASE_FIXTURE(Consortium, "node authority: a new table takes nothing from others") {
    const auto allows_table = [&](const auto& change) {
        RelationDescriptor created = table(kNew, kAlice);
        change(created);
        return allows(1, {row(created), write_to(kNew)});
    };
    CHECK(allows_table([](RelationDescriptor&) {}));
    CHECK(!allows_table([](RelationDescriptor& made) { made.owner = kBob; }));
    CHECK(!allows_table([](RelationDescriptor& made) { made.storage = kPrices + 1; }));
    CHECK(!allows_table([](RelationDescriptor& made) { made.storage = kNew + 100; }));
    CHECK(!allows_table([](RelationDescriptor& made) { made.name = std::to_string(kPrices); }));
    CHECK(!allows_table([](RelationDescriptor& made) { made.parents = {kPrices}; }));
    CHECK(!allows_table([](RelationDescriptor& made) { made.schema = kPgCatalogSchema; }));
    CHECK(!allows(1, {{row(table(kNew, kAlice)).first, "garbage"}}));
    CHECK(!allows(1, {{std::string(kOidCounterKey), encode_fields(OidCounter{kNew})}}));
    apply({{row(table(kOrders, kAlice)).first, "garbage"}});
    CHECK(!allows(1, {write_to(kOrders)}));
}

TEST_CASE_FIXTURE(Consortium, "node authority: a node cannot gain roles") {
    const auto allows_alice = [&](const auto& change) {
        RoleDescriptor alice = role(kAlice, "acme");
        change(alice);
        return allows(1, {row(alice)});
    };
    CHECK(allows_alice([](RoleDescriptor& alice) { alice.password = "new"; }));
    CHECK(!allows(1, {row(role(kNew, "acme"))}));
    RoleDescriptor creator = role(kAlice, "acme");
    creator.create_role = true;
    apply({row(creator)});
    CHECK(allows(1, {row(role(kNew, "acme"))}));
    CHECK(!allows(1, {row(role(kBob, "acme"))}));
    CHECK(!allows_alice([](RoleDescriptor& alice) { alice.superuser = true; }));
    CHECK(!allows_alice([](RoleDescriptor& alice) { alice.member_of = {{kBob}}; }));
    CHECK(!allows_alice([](RoleDescriptor& alice) { alice.settings.clear(); }));
    for (const Oid owner : {kAlice, kBob}) {
        StoredJob job;
        job.origin = {kPostgresDatabase, owner, owner};
        const std::string key = with_big_endian(with_big_endian({}, kJobIndex), std::uint64_t{1});
        CHECK(allows(1, {{key, encode_fields(std::uint8_t{1}, job)}}) == (owner == kAlice));
    }
}

TEST_CASE_FIXTURE(Consortium, "node authority: an object attaches only to the node's objects") {
    for (const Oid target : {kOrders, kPrices}) {
        CAPTURE(target);
        const auto allows_object = [&](auto object) {
            static_cast<ObjectHead&>(object) = table(kNew, kAlice);
            return allows(1, {row(static_cast<ObjectClass>(object.kClass), object)});
        };
        StatisticsDescriptor statistics;
        statistics.table = target;
        CHECK(allows_object(statistics) == (target == kOrders));
        TypeDescriptor range;
        range.range = RangeDefinition{kNew, type_oid::kText, kNew, 0, 0, {target}};
        CHECK(allows_object(range) == (target == kOrders));
        RelationDescriptor sequence = table(kNew, kAlice);
        sequence.sequence = SequenceDescriptor();
        sequence.sequence->owner_table = target;
        CHECK(allows(1, {row(sequence)}) == (target == kOrders));
    }
}

TEST_CASE_FIXTURE(Consortium, "node authority: a function cannot duplicate another") {
    FunctionDescriptor function;
    static_cast<ObjectHead&>(function) = table(kPrices + 5, kBob);
    apply({row(ObjectClass::kFunction, function)});
    function.oid = kNew;
    function.owner = kAlice;
    CHECK(!allows(1, {row(ObjectClass::kFunction, function)}));
    function.parameters.emplace_back().type = type_oid::kText;
    CHECK(allows(1, {row(ObjectClass::kFunction, function)}));
    function.language = kNativeLanguage;
    CHECK(!allows(1, {row(ObjectClass::kFunction, function)}));
}

TEST_CASE_FIXTURE(Consortium, "node authority: casts and range constructors follow their types") {
    constexpr Oid kType = 20'030;
    const auto cast_row = [](const CastDescriptor& cast) {
        return row(static_cast<ObjectClass>(CastDescriptor::kClass), cast);
    };
    CastDescriptor cast;
    cast.oid = kNew;
    cast.name = cast_name(kType, type_oid::kText);
    cast.spec = {kType, type_oid::kText, CastContext::kExplicit, CastMethod::kInOut};
    FunctionDescriptor constructor;
    static_cast<ObjectHead&>(constructor) = table(kNew, kBootstrapRole);
    constructor.language = kNativeLanguage;
    constructor.body = range_constructors().of_bounds.declaration;
    constructor.result = kType;
    for (const Oid owner : {kBob, kAlice}) {
        TypeDescriptor type;
        static_cast<ObjectHead&>(type) = table(kType, owner);
        apply({row(ObjectClass::kType, type)});
        CHECK(allows(1, {cast_row(cast)}) == (owner == kAlice));
        CHECK(allows(1, {row(ObjectClass::kFunction, constructor)}) == (owner == kAlice));
    }
    cast.spec.method = CastMethod::kBinary;
    CHECK(!allows(1, {cast_row(cast)}));
    constructor.security_definer = true;
    CHECK(!allows(1, {row(ObjectClass::kFunction, constructor)}));
}

TEST_CASE_FIXTURE(Consortium, "node authority: a node controls only its own memberships") {
    RoleDescriptor alice = role(kAlice, "acme"), bob = role(kBob, "globex");
    alice.create_role = true;
    alice.member_of = bob.member_of = {{kOperateClusterRole}};
    FunctionDescriptor definer;
    static_cast<ObjectHead&>(definer) = table(kPrices + 5, kBob);
    definer.security_definer = true;
    apply({row(alice), row(bob), row(ObjectClass::kFunction, definer)});
    const auto allows_change = [&](RoleDescriptor changed, const auto& change) {
        change(changed);
        return allows(1, {row(changed)});
    };
    const auto revoke = [](RoleDescriptor& member) { member.member_of.clear(); };
    const auto grant = [](Oid group) {
        return [group](RoleDescriptor& member) { member.member_of.push_back({group}); };
    };
    CHECK(allows_change(alice, revoke));
    CHECK(!allows_change(bob, revoke));
    CHECK(allows_change(role(kNew, "acme"), grant(kOperateClusterRole)));
    CHECK(allows_change(bob, grant(kAlice)));
    REQUIRE(allows(1, {write_to(kPrices)}));
    CHECK(!allows_change(alice, grant(kBob)));
    CHECK(!allows_change(bob, [](RoleDescriptor& changed) { changed.password = "new"; }));
}

TEST_CASE_FIXTURE(Consortium,
                  "node authority: a created role that becomes a superuser is out of reach") {
    RoleDescriptor alice = role(kAlice, "acme"), created = role(kNew, "acme");
    alice.create_role = true;
    apply({row(alice)});
    alice.member_of = {{kNew, kBootstrapRole, true, false, true}};
    created.can_login = false;
    REQUIRE(allows(1, {row(alice), row(created)}));
    created.superuser = true;
    apply({row(alice), row(created)});
    CHECK(!allows(1, {write_to(kPrices)}));
    alice.member_of[0].no_set = false;
    CHECK(!allows(1, {row(alice)}));
}

TEST_CASE_FIXTURE(Consortium, "node authority: the sealed history of a ledger only grows") {
    const auto key = [](LedgerRow kind) {
        return ledger_key(kPostgresDatabase, kind, std::uint64_t{0});
    };
    const std::string tile = key(LedgerRow::kTile), block = key(LedgerRow::kBlock);
    const std::string database =
        DescriptorAddress{kInvalidOid, ObjectClass::kDatabase, kPostgresDatabase}.key();
    apply({{tile, "one"}, {block, "entry"}});
    CHECK(allows(1, {{tile, "one two"}}));
    CHECK(!allows(2, {{tile, "two"}}));
    CHECK(!allows(2, {}, kLedgerIndex));
    CHECK(allows(2, {{block, "erased"}}));
    CHECK(!allows(1, {{block, "erased"}}));
    CHECK(!allows(2, {{block, std::nullopt}}));
    const CommittedShare deletion{2, "digest", {{kLedgerBlockIndex}, {}, {kPostgresDatabase}}};
    CHECK(!allows(2, {{decision_key(2, 7), encode_fields(deletion)}}));
    const Rows drop{{block, std::nullopt}, {tile, std::nullopt}, {database, std::nullopt}};
    CHECK(allows(2, drop));
    apply({{key(LedgerRow::kRetention), "2037-12-31"}});
    CHECK(!allows(2, drop));
}

/// Four members. Bob's table is endorsed, and alice may insert into it.
struct EndorsingConsortium : Consortium {
    RelationDescriptor prices = table(kPrices, kBob);
    Rows commit{write_to(kPrices), {stamp_key(7), ""}};

    EndorsingConsortium() {
        ApplyBatch members(store, false);
        for (RaftNode node = 1; node <= 4; ++node) {
            const PublicKey key = key_of(node).public_key();
            members.put_state(state_names::member(node), "address");
            members.put_state(state_names::member_key(node), std::string(key.begin(), key.end()));
        }
        REQUIRE(members.commit().ok());
        prices.options = {"endorsed=true"};
        prices.acl = Acl{{kAlice, kBob, privilege::kInsert | privilege::kTruncate}};
        apply({row(prices)});
    }
    static SigningKey key_of(RaftNode node) {
        return SigningKey::from_seed({static_cast<std::uint8_t>(node)});
    }
    /// Adds the endorsement of `commit`, for gateway 1, in the name of `node`.
    void endorse(RaftNode node, RaftNode signer) {
        EndorsedCommit endorsed{1};
        for (const auto& [key, value] : commit) endorsed.add(key, value);
        Endorsement made{node, kPostgresDatabase, now, now.wall_micros() + 1000, {7, 8}};
        made.signature = key_of(signer).sign(made.signed_bytes(endorsed));
        endorsements.push_back(made);
        commit[endorsements_key(1)] = encode_fields(endorsements);
    }
    std::vector<Endorsement> endorsements;
};

TEST_CASE_FIXTURE(EndorsingConsortium, "endorsement: only another member's signature counts") {
    CHECK(allows(1, {write_to(kOrders)}));
    CHECK(!allows(2, commit));
    CHECK(!allows(1, commit));
    endorse(1, 1);
    endorse(3, 1);
    CHECK(!allows(1, commit));
    endorse(3, 3);
    CHECK(allows(1, commit));
    ApplyBatch quarantine(store, false);
    quarantine.put_state(state_names::standing(3), "\x02");
    REQUIRE(quarantine.commit().ok());
    CHECK(!allows(1, commit));
}

TEST_CASE_FIXTURE(EndorsingConsortium, "endorsement: no other rule stops a gateway's own write") {
    for (const RaftNode gateway : {1u, 2u}) CHECK(!allows(gateway, commit));
    prices.options.clear();
    apply({row(prices)});
    for (const RaftNode gateway : {1u, 2u}) CHECK(allows(gateway, commit));
}

TEST_CASE_FIXTURE(EndorsingConsortium, "endorsement: seven members need two different signers") {
    ApplyBatch members(store, false);
    for (RaftNode node = 5; node <= 7; ++node)
        members.put_state(state_names::member(node), "address");
    REQUIRE(members.commit().ok());
    endorse(3, 3);
    endorse(3, 3);
    CHECK(!allows(1, commit));
    endorse(4, 4);
    CHECK(allows(1, commit));
}

TEST_CASE_FIXTURE(EndorsingConsortium, "endorsement: a signature fits one commit and one state") {
    endorse(3, 3);
    apply({{stamp_key(9), ""}, row(table(kOrders, kAlice))});
    REQUIRE(allows(1, commit));
    const auto [decision, share] = write_to(kPrices);
    SUBCASE("other writes") {
        commit[decision] = encode_fields(CommittedShare{1, "forged", {{kPrices + 1}}});
    }
    SUBCASE("a replay") {
        commit.erase(decision);
        commit[decision_key(2, 8)] = share;
    }
    SUBCASE("a further share") {
        commit[decision_key(3, 1)] = share;
    }
    SUBCASE("a write outside the shares") {
        commit[with_big_endian({}, kPrices + 1)] = "row";
    }
    SUBCASE("a missing stamp") {
        commit.erase(stamp_key(7));
    }
    SUBCASE("a changed row") {
        apply({{stamp_key(8), ""}});
    }
    SUBCASE("a changed definition") {
        apply({row(prices)});
    }
    SUBCASE("a late commit") {
        now = Timestamp::start_of_millisecond(now.wall_micros() + 5000);
    }
    CHECK(!allows(1, commit));
}

TEST_CASE_FIXTURE(EndorsingConsortium, "endorsement: only the owner's node redefines the table") {
    FunctionDescriptor definer;
    static_cast<ObjectHead&>(definer) = table(kPrices + 5, kBob);
    definer.security_definer = true;
    apply({row(ObjectClass::kFunction, definer)});
    definer.body = "forged";
    CHECK(!allows(1, {row(ObjectClass::kFunction, definer)}));
    CHECK(!allows(2, {{stamp_key(7), std::nullopt}}));
    CHECK(!allows(2, {}, kPrices + 1));
    CHECK(!allows(2, {row(prices)}, kPrices + 1));
    RelationDescriptor truncated = prices;
    truncated.storage = kNew;
    CHECK(!allows(1, {row(truncated)}, kPrices + 1));
    CHECK(allows(2, {row(truncated)}, kPrices + 1));
    prices.options.clear();
    CHECK(!allows(1, {row(prices)}));
    CHECK(allows(2, {row(prices)}));
    apply({row(prices)});
    CHECK(allows(1, {write_to(kPrices)}));
}

}  // namespace
}  // namespace aerolith
