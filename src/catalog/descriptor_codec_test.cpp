#include "catalog/descriptor_codec.h"

#include <doctest/doctest.h>

#include <random>

namespace aerolith::descriptor_codec_test {
namespace {

/// Takes the place of a member that is deliberately not stored.
struct NotStored {
    operator bool() const { return false; }
} not_stored;

/// Whether values of the types `Members` initialize the aggregate `T` and leave no member over.
template <class T, class... Members>
concept HasExactly = requires(Members... all) {
    T{all...};
}
&&!requires(Members... all) {
    T{all..., {}};
};

template <class T, class... Members>
auto tie_all(Members&... all) {
    static_assert(HasExactly<T, Members...>,
                  "list each member here, in descriptors.proto and in descriptor_codec.cpp");
    return std::tie(all...);
}

#define MEMBERS(T, ...)                 \
    auto members(T& d) {                \
        return tie_all<T>(__VA_ARGS__); \
    }
MEMBERS(AclItem, d.grantee, d.grantor, d.granted, d.grantable)
MEMBERS(DefaultAcl, d.oid, d.role, d.schema, d.object_type, d.acl)
MEMBERS(SystemColumnAcl, d.number, d.acl)
MEMBERS(BuiltInAcl, d.kind, d.object, d.column, d.acl)
MEMBERS(ExtensionConfiguration, d.table, d.condition)
MEMBERS(ExtensionDescriptor, d.oid, d.name, d.schema, d.owner, d.comment, d.members, d.version,
        d.relocatable, d.required, d.configuration, d.dependents)
MEMBERS(DatabaseLocale, d.provider, d.lc_collate, d.lc_ctype, d.locale, d.version, d.collation,
        d.encoding)
MEMBERS(PinnedPlan, d.fingerprint, d.hints, d.pinned_at, d.is_automatic)
MEMBERS(IndexTrial, d.table, d.name, d.command, d.state, d.changed_at)
MEMBERS(DatabaseDescriptor, d.oid, d.name, d.owner, d.allow_connections, d.is_template,
        d.connection_limit, d.acl, d.comment, d.settings, d.plpgsql, d.tablespace, d.default_acls,
        d.extensions, d.locale, d.pinned_plans, d.index_trials)
MEMBERS(SchemaDescriptor, d.oid, d.name, d.owner, d.acl, d.comment, d.built_in_acls)
MEMBERS(Membership, d.role, d.grantor, d.admin, d.inherit, d.no_set)
MEMBERS(RoleSettings, d.database, d.settings)
MEMBERS(RoleDescriptor, d.oid, d.name, d.superuser, d.inherit, d.create_role, d.create_database,
        d.can_login, d.replication, d.bypass_row_security, d.connection_limit, d.password,
        d.valid_until, d.member_of, d.comment, d.settings)
MEMBERS(ObjectHead, d.oid, d.schema, d.name, d.owner, d.acl, d.comment)
MEMBERS(Type, d.oid, d.typmod)
MEMBERS(ColumnDescriptor, d.number, d.name, d.type, d.not_null, d.dropped, d.identity, d.generated,
        d.default_oid, d.default_value, d.missing_value, d.acl, d.comment, d.statistics_target,
        d.storage, d.compression, d.is_local, d.collation, d.options, d.foreign_options)
MEMBERS(IndexColumn, d.number, d.expression, d.type, d.descending, d.nulls_first, d.operator_class,
        d.collation, d.form, d.sort_collation, d.collation_version, d.statistics_target,
        d.user_class, d.hash_function)
MEMBERS(IndexDescriptor, d.oid, d.storage, d.name, d.unique, d.primary, d.nulls_not_distinct,
        d.constraint, d.columns, d.included, d.attribute_names, d.stores_included, d.predicate,
        d.options, d.comment, d.method, d.valid, d.parent, d.clustered, d.tablespace, not_stored)
MEMBERS(ConstraintDescriptor, d.oid, d.name, d.kind, d.columns, d.check, d.index, d.no_inherit,
        d.validated, d.referenced_table, d.referenced_columns, d.match_type, d.on_update,
        d.on_delete, d.set_columns, d.deferrable, d.deferred, d.comment, d.is_local, d.parent,
        d.operators, d.has_period, d.not_enforced)
MEMBERS(TriggerDescriptor, d.oid, d.name, d.function, d.timing, d.each_row, d.events, d.columns,
        d.when, d.arguments, d.old_table, d.new_table, d.enabled, d.constraint, d.referenced_table,
        d.deferrable, d.deferred, d.comment, d.parent)
MEMBERS(ObjectUse, d.object, d.column)
MEMBERS(BoundColumn, d.number, d.name)
MEMBERS(BoundCast, d.source, d.target, d.context, d.method, d.function)
MEMBERS(BoundParameter, d.name, d.type)
MEMBERS(BoundTree, d.kind, d.nodes, d.label, d.target, d.parameters, d.objects, d.schemas, d.rows,
        d.constants, d.casts, d.uses, d.collations)
MEMBERS(PolicyDescriptor, d.oid, d.name, d.command, d.permissive, d.roles, d.visible, d.writable,
        d.comment)
MEMBERS(RuleDescriptor, d.oid, d.name, d.event, d.instead, d.enabled, d.condition, d.actions,
        d.comment)
MEMBERS(Sharding, d.slot_hash, d.hash_columns, d.shards, d.colocated_with)
MEMBERS(RowCopy, d.journal, d.storages)
MEMBERS(SequenceDescriptor, d.type, d.start, d.increment, d.minimum, d.maximum, d.cache, d.cycle,
        d.generation, d.restart, d.owner_table, d.owner_column, d.is_identity)
MEMBERS(PartitionKey, d.strategy, d.columns)
MEMBERS(BoundValue, d.kind, d.bytes)
MEMBERS(PartitionBound, d.is_default, d.values, d.upper, d.modulus, d.remainder)
MEMBERS(RelationDescriptor, static_cast<ObjectHead&>(d), d.kind, d.row_type, d.row_array, d.columns,
        d.indexes, d.constraints, d.triggers, d.policies, d.rules, d.row_security,
        d.forces_row_security, d.options, d.expiry, d.storage, d.key_columns, d.overflow,
        d.sharding, d.copy, d.was_copied, not_stored, d.replicas, d.placement, d.query, d.populated,
        d.sequence, d.temporary, d.on_commit, d.triggers_disabled, d.next_column, d.parents,
        d.server, d.partition_key, d.partition_bound, d.detach_pending, not_stored,
        d.replica_identity, d.identity_index, d.of_type, d.tablespace, d.unlogged, d.access_method,
        d.system_column_acls)
MEMBERS(LargeObjectDescriptor, d.oid, d.owner, d.acl, d.comment)
MEMBERS(FunctionParameter, d.name, d.type, d.mode, d.default_value)
MEMBERS(AggregateMethod, d.state, d.initial, d.transition, d.inverse, d.final, d.final_extra,
        d.final_modify, d.ordered_kind, d.direct_count, d.space)
MEMBERS(AggregateDefinition, d.plain, d.moving, d.combine, d.sort_operator)
MEMBERS(FunctionDescriptor, static_cast<ObjectHead&>(d), d.kind, d.language, d.parameters, d.result,
        d.returns_set, d.volatility, d.strict, d.security_definer, d.leakproof, d.parallel, d.cost,
        d.rows, d.settings, d.body, d.standard_body, d.user_language, d.support, d.transforms,
        d.statements, d.aggregate)
MEMBERS(EnumLabel, d.oid, d.name, d.place)
MEMBERS(DomainCheck, d.oid, d.name, d.condition, d.validated, d.comment)
MEMBERS(RangeDefinition, d.range, d.subtype, d.multirange, d.collation, d.difference, d.parts,
        d.operator_class)
MEMBERS(TypeDescriptor, static_cast<ObjectHead&>(d), d.kind, d.array, d.labels, d.relation,
        d.attributes, d.base, d.not_null, d.default_value, d.checks, d.implementation, d.collation,
        d.range, d.io_functions, d.default_text)
MEMBERS(OperatorName, d.schema, d.name)
MEMBERS(OperatorDescriptor, static_cast<ObjectHead&>(d), d.left, d.right, d.result, d.function,
        d.commutator, d.negator, d.restriction, d.join, d.hashes, d.merges)
MEMBERS(CastSpec, d.source, d.target, d.context, d.method, d.function)
MEMBERS(CastDescriptor, static_cast<ObjectHead&>(d), d.spec)
MEMBERS(EventTriggerDescriptor, static_cast<ObjectHead&>(d), d.event, d.function, d.enabled, d.tags)
MEMBERS(ForeignWrapperDescriptor, static_cast<ObjectHead&>(d), d.options, d.validator, d.handler)
MEMBERS(TransformDescriptor, static_cast<ObjectHead&>(d), d.type, d.language, d.from_sql, d.to_sql)
MEMBERS(ForeignServerDescriptor, static_cast<ObjectHead&>(d), d.wrapper, d.type, d.version,
        d.options)
MEMBERS(UserMappingDescriptor, static_cast<ObjectHead&>(d), d.server, d.options)
MEMBERS(ResourceGroupDescriptor, static_cast<ObjectHead&>(d), d.options)
MEMBERS(TablespaceDescriptor, static_cast<ObjectHead&>(d), d.location, d.options)
MEMBERS(PublicationDescriptor, static_cast<ObjectHead&>(d), d.all_tables, d.events, d.via_root,
        d.generated_columns, d.all_sequences)
MEMBERS(PublicationTableDescriptor, static_cast<ObjectHead&>(d), d.publication, d.table, d.columns,
        d.filter)
MEMBERS(PublicationSchemaDescriptor, static_cast<ObjectHead&>(d), d.publication, d.published)
MEMBERS(FamilyMember, d.oid, d.is_function, d.number, d.left, d.right, d.object, d.sort_family)
MEMBERS(OperatorFamilyDescriptor, static_cast<ObjectHead&>(d), d.method, d.members)
MEMBERS(OperatorClassDescriptor, static_cast<ObjectHead&>(d), d.method, d.family, d.type,
        d.key_type, d.is_default, d.members)
MEMBERS(ConversionDescriptor, static_cast<ObjectHead&>(d), d.source, d.target, d.function,
        d.is_default)
MEMBERS(ParameterAclDescriptor, static_cast<ObjectHead&>(d))
MEMBERS(AccessMethodDescriptor, static_cast<ObjectHead&>(d), d.handler, d.is_for_tables)
MEMBERS(LanguageDescriptor, static_cast<ObjectHead&>(d), d.handler, d.inline_handler, d.validator,
        d.is_trusted)
MEMBERS(TextParserDescriptor, static_cast<ObjectHead&>(d), d.has_headline)
MEMBERS(TextTemplateDescriptor, static_cast<ObjectHead&>(d), d.kind, d.has_init)
MEMBERS(fts::DictionaryOption, d.name, d.value, d.is_number)
MEMBERS(fts::DictionaryFile, d.name, d.content)
MEMBERS(fts::DictionarySource, d.kind, d.options, d.files, d.inner)
MEMBERS(DictionaryDescriptor, static_cast<ObjectHead&>(d), d.source, d.user_template)
MEMBERS(fts::Mapping, d.kind, d.dictionary)
MEMBERS(ConfigurationDescriptor, static_cast<ObjectHead&>(d), d.mappings, d.user_parser)
MEMBERS(StatisticsDescriptor, static_cast<ObjectHead&>(d), d.table, d.columns, d.expressions,
        d.kinds, d.target)
MEMBERS(CollationDescriptor, static_cast<ObjectHead&>(d), d.provider, d.locale, d.rules, d.version,
        d.ctype)
#undef MEMBERS

/// Sets every stored member to a random value. Strings are arbitrary bytes.
struct RandomFiller {
    std::mt19937_64 random;

    void fill(NotStored&) {}
    void fill(bool& value) { value = random() % 2 == 0; }
    void fill(float& value) { value = static_cast<float>(random() % 16) / 4; }
    void fill(RelationKind& value) { value = static_cast<RelationKind>("rvmSfi"[random() % 6]); }
    void fill(CastContext& value) { value = static_cast<CastContext>("iae"[random() % 3]); }
    void fill(CastMethod& value) { value = static_cast<CastMethod>("fbi"[random() % 3]); }
    void fill(IndexColumn::Form& value) { value = static_cast<IndexColumn::Form>(random() % 5); }
    void fill(BoundValue::Kind& value) { value = static_cast<BoundValue::Kind>(random() % 4); }
    void fill(fts::TokenKind& value) {
        value = static_cast<fts::TokenKind>(random() % (std::size(fts::kTokenTypes) + 1));
    }
    void fill(BoundTree::Kind& value) { value = static_cast<BoundTree::Kind>(random() % 13); }
    void fill(ExtensionDescriptor& value) {
        fill<ExtensionDescriptor>(value);
        value.version += '1';  // an empty version marks an obsolete format
    }
    StoredTree random_tree() {
        auto tree = std::make_shared<BoundTree>();
        fill(*tree);
        return tree;
    }
    void fill(StoredTree& value) { value = random() % 3 == 0 ? nullptr : random_tree(); }
    void fill(std::vector<StoredTree>& value) {
        value.resize(random() % 3);
        for (StoredTree& item : value) item = random_tree();
    }
    template <class Key, class T>
    void fill(std::map<Key, T>& value) {
        for (auto count = random() % 3; count > 0; --count) {
            Key key{};
            fill(key);
            fill(value[key]);
        }
    }
    template <class T>
    void fill(std::optional<T>& value) {
        value.reset();
        if (random() % 3 != 0) fill(value.emplace());
    }
    template <class T>
    void fill(T& value) {
        if constexpr (std::is_integral_v<T>) {
            value = static_cast<T>(random() % 4 == 0 ? 0 : random());
        } else if constexpr (std::ranges::range<T>) {
            value.resize(random() % 3);
            for (auto& item : value) fill(item);
        } else {
            std::apply([this](auto&... all) { (this->fill(all), ...); }, members(value));
        }
    }
};

/// Appends all stored members to `out`, without using the codec.
template <class T>
void describe(T& value, std::string& out) {
    out += '(';
    if constexpr (std::is_enum_v<T>) {
        out += std::to_string(static_cast<int>(value));
    } else if constexpr (std::is_arithmetic_v<T>) {
        out += std::to_string(value);
    } else if constexpr (std::is_same_v<T, StoredTree>) {
        if (value) describe(const_cast<BoundTree&>(*value), out);
    } else if constexpr (requires { value.second; }) {
        auto key = value.first;
        describe(key, out);
        describe(value.second, out);
    } else if constexpr (std::ranges::range<T>) {
        for (auto& item : value) describe(item, out);
    } else if constexpr (requires { value.has_value(); }) {
        if (value) describe(*value, out);
    } else if constexpr (!std::is_same_v<T, NotStored>) {
        std::apply([&](auto&... all) { (describe(all, out), ...); }, members(value));
    }
    out += ')';
}

template <class D>
void check_round_trips(Result<D> (*decode)(std::string_view)) {
    for (std::uint64_t seed = 0; seed < 100; ++seed) {
        D original;
        RandomFiller{std::mt19937_64(seed)}.fill(original);
        std::string expected, actual;
        describe(original, expected);
        const std::string bytes = encode_descriptor(original);
        Result<D> decoded = decode(bytes);
        REQUIRE(decoded.ok());
        describe(*decoded, actual);
        REQUIRE(actual == expected);
        REQUIRE(encode_descriptor(*decoded) == bytes);
        if (seed >= 3) continue;
        for (std::size_t size = 0; size < bytes.size(); ++size)
            REQUIRE_FALSE(decode(bytes.substr(0, size)).ok());
    }
}

bool is_corrupt(const auto& result) {
    return !result.ok() && result.error().state() == SqlState::kDataCorrupted;
}

TEST_CASE("descriptor codec: every member survives, and every truncation is rejected") {
    check_round_trips(decode_database);
    check_round_trips(decode_schema);
    check_round_trips(decode_role);
    check_round_trips(decode_relation);
    check_round_trips(decode_large_object);
#define CHECK_KIND(Object, Descriptor, stored) check_round_trips(decode_object<Descriptor>);
    AEROLITH_OBJECT_KINDS(CHECK_KIND)
#undef CHECK_KIND
}

TEST_CASE("descriptor codec: the bytes are fixed, and unknown fields are ignored") {
    const SchemaDescriptor schema{7, "s", 10, Acl{{1, 2, 3, 0}}, "\xff"};
    const std::string fields =
        "\x08\x07\x12\x01s\x18\x0a\x22\x08\x0a\x06\x08\x01\x10\x02\x18\x03\x2a\x01\xff";
    CHECK(encode_descriptor(schema) == "\x12\x14" + fields);
    const Result<SchemaDescriptor> extended = decode_schema("\x12\x16" + fields + "\x78\x01");
    REQUIRE(extended.ok());
    CHECK(encode_descriptor(*extended) == encode_descriptor(schema));
}

TEST_CASE("descriptor codec: members that depend on the snapshot do not change the bytes") {
    RelationDescriptor table;
    table.indexes.emplace_back();
    const std::string bytes = encode_descriptor(table);
    table.too_new = table.attached_for_snapshot = table.indexes[0].too_new = true;
    CHECK(encode_descriptor(table) == bytes);
}

TEST_CASE("descriptor codec: corrupt input is an error") {
    CHECK(is_corrupt(decode_schema("\xff\xff\xff")));
    CHECK(is_corrupt(decode_role(encode_descriptor(SchemaDescriptor()))));
    // AclItem::granted has 16 bits: 65535 fits, 65536 does not.
    CHECK(decode_schema("\x12\x08\x22\x06\x0a\x04\x18\xff\xff\x03").ok());
    CHECK(is_corrupt(decode_schema("\x12\x08\x22\x06\x0a\x04\x18\x80\x80\x04")));
    RelationDescriptor table;
    table.kind = static_cast<RelationKind>('?');
    CHECK(is_corrupt(decode_relation(encode_descriptor(table))));
}

}  // namespace
}  // namespace aerolith::descriptor_codec_test
