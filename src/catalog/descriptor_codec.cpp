#include "catalog/descriptor_codec.h"

#include <algorithm>

#include "catalog/descriptor_formats.h"
#include "common/bytes.h"

namespace aerolith {
namespace {

using namespace descriptor_formats;

/// One list of fields serves both directions: `fields(archive, descriptor)` visits them in stored
/// order.
class Writer {
  public:
    template <class T>
    void operator()(const T& field) {
        if constexpr (std::is_same_v<T, std::string>)
            out.put(std::string_view(field));
        else
            out.put(field);
    }
    void operator()(const Type& type) { out.put(type.oid).put(type.typmod); }
    template <class T>
    void operator()(const std::vector<T>& list) {
        out.put(static_cast<std::uint32_t>(list.size()));
        for (const T& item : list) each(item);
    }
    template <class T>
    void operator()(const std::optional<T>& field) {
        out.put(field.has_value());
        if (field) each(*field);
    }
    template <class T>
    void each(const T& item);
    template <class T>
    void since(std::uint8_t first, const T& field) {
        if (format >= first) each(field);
    }

    ByteWriter out;
    std::uint8_t format = kFormat;
};

class Reader {
  public:
    explicit Reader(std::string_view bytes) : in(bytes) {}

    template <class T>
    void operator()(T& field) {
        if constexpr (std::is_same_v<T, std::string>) {
            accept(in.get_string(), [&](std::string_view text) { field = text; });
        } else {
            accept(in.get<T>(), [&](T value) { field = value; });
        }
    }
    void operator()(Type& type) {
        (*this)(type.oid);
        (*this)(type.typmod);
    }
    template <class T>
    void operator()(std::vector<T>& list) {
        std::uint32_t count = 0;
        (*this)(count);
        for (std::uint32_t i = 0; i < count && status.ok(); ++i) each(list.emplace_back());
    }
    template <class T>
    void operator()(std::optional<T>& field) {
        bool present = false;
        (*this)(present);
        if (present) each(field.emplace());
    }
    template <class T>
    void each(T& item);
    /// A field that older formats do not have.
    template <class T>
    void since(std::uint8_t first, T& field) {
        if (format >= first) each(field);
    }

    ByteReader in;
    Status status;
    std::uint8_t format = 0;

  private:
    template <class T, class F>
    void accept(Result<T> result, F&& store) {
        if (!status.ok()) return;
        if (result.ok())
            store(result.value());
        else
            status = result.take_error();
    }
};

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, AclItem>
void fields(A& a, D& d) {
    a(d.grantee), a(d.grantor), a(d.granted), a(d.grantable);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, Membership>
void fields(A& a, D& d) {
    a(d.role), a(d.grantor), a(d.admin);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, DefaultAcl>
void fields(A& a, D& d) {
    a(d.oid), a(d.role), a(d.schema), a(d.object_type), a(d.acl);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, ExtensionDescriptor>
void fields(A& a, D& d) {
    a(d.oid), a(d.name), a(d.schema), a(d.owner), a(d.comment), a(d.members);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, DatabaseDescriptor>
void fields(A& a, D& d) {
    a(d.oid), a(d.name), a(d.owner), a(d.allow_connections), a(d.is_template),
        a(d.connection_limit);
    a(d.acl), a(d.comment);
    a.since(kPlacementFormat, d.settings);
    a.since(kDetailsFormat, d.plpgsql);
    a.since(kPoliciesFormat, d.default_acls), a.since(kPoliciesFormat, d.extensions);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, SchemaDescriptor>
void fields(A& a, D& d) {
    a(d.oid), a(d.name), a(d.owner), a(d.acl), a(d.comment);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, LargeObjectDescriptor>
void fields(A& a, D& d) {
    a(d.oid), a(d.owner), a(d.acl), a(d.comment);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, RoleSettings>
void fields(A& a, D& d) {
    a(d.database), a(d.settings);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, RoleDescriptor>
void fields(A& a, D& d) {
    a(d.oid), a(d.name), a(d.superuser), a(d.inherit), a(d.create_role), a(d.create_database);
    a(d.can_login), a(d.replication), a(d.bypass_row_security), a(d.connection_limit);
    a(d.password), a(d.valid_until), a(d.member_of), a(d.comment);
    a.since(kRoleSettingsFormat, d.settings);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, ObjectUse>
void fields(A& a, D& d) {
    a(d.relation), a(d.column);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, ColumnDescriptor>
void fields(A& a, D& d) {
    a(d.number), a(d.name), a(d.type), a(d.not_null), a(d.dropped), a(d.identity), a(d.generated);
    a(d.default_oid), a(d.default_sql), a(d.default_uses), a(d.missing_value), a(d.acl),
        a(d.comment);
    a.since(kDetailsFormat, d.statistics_target), a.since(kDetailsFormat, d.storage),
        a.since(kDetailsFormat, d.compression);
    a.since(kInheritanceFormat, d.is_local);
    a.since(kPartitionsFormat, d.collation);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, IndexColumn>
void fields(A& a, D& d) {
    a(d.number), a(d.expression_sql), a(d.type), a(d.descending), a(d.nulls_first);
    a.since(kInvertedFormat, d.operator_class);
    a.since(kPartitionsFormat, d.collation);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, IndexDescriptor>
void fields(A& a, D& d) {
    a(d.oid), a(d.storage), a(d.name), a(d.unique), a(d.primary), a(d.nulls_not_distinct);
    a(d.constraint), a(d.columns), a(d.included), a(d.predicate_sql), a(d.options), a(d.comment);
    a.since(kValidIndexFormat, d.valid);
    a.since(kDetailsFormat, d.method);
    a.since(kPartitionsFormat, d.parent);
    a.since(kMaintenanceFormat, d.clustered);
    a.since(kIncludedFormat, d.stores_included);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, ConstraintDescriptor>
void fields(A& a, D& d) {
    a(d.oid), a(d.name), a(d.kind), a(d.columns), a(d.check_sql), a(d.index), a(d.no_inherit);
    a(d.validated), a(d.referenced_table), a(d.referenced_columns), a(d.match_type), a(d.on_update);
    a(d.on_delete), a(d.set_columns), a(d.deferrable), a(d.deferred), a(d.comment);
    a.since(kInheritanceFormat, d.is_local);
    a.since(kPartitionsFormat, d.parent), a.since(kPartitionsFormat, d.operators);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, SequenceDescriptor>
void fields(A& a, D& d) {
    a(d.type), a(d.start), a(d.increment), a(d.minimum), a(d.maximum), a(d.cache), a(d.cycle);
    a(d.generation), a(d.restart), a(d.owner_table), a(d.owner_column), a(d.is_identity);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, Sharding>
void fields(A& a, D& d) {
    a(d.slot_hash), a(d.shards), a(d.colocated_with);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, RowCopy>
void fields(A& a, D& d) {
    a(d.journal), a(d.storages);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, TriggerDescriptor>
void fields(A& a, D& d) {
    a(d.oid), a(d.name), a(d.function), a(d.timing), a(d.each_row), a(d.events), a(d.columns);
    a(d.when_sql), a(d.arguments), a(d.old_table), a(d.new_table), a(d.enabled), a(d.constraint);
    a(d.referenced_table), a(d.deferrable), a(d.deferred), a(d.comment);
    a.since(kPartitionsFormat, d.parent);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, PolicyDescriptor>
void fields(A& a, D& d) {
    a(d.oid), a(d.name), a(d.command), a(d.permissive), a(d.roles), a(d.visible_sql);
    a(d.writable_sql), a(d.depends_on), a(d.comment);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, PartitionKey>
void fields(A& a, D& d) {
    a(d.strategy), a(d.columns);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, BoundValue>
void fields(A& a, D& d) {
    a(d.kind), a(d.text);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, PartitionBound>
void fields(A& a, D& d) {
    a(d.is_default), a(d.values), a(d.upper), a(d.modulus), a(d.remainder);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, RuleDescriptor>
void fields(A& a, D& d) {
    a(d.oid), a(d.name), a(d.event), a(d.instead), a(d.enabled), a(d.condition_sql);
    a(d.actions_sql), a(d.depends_on), a(d.comment);
}

void head_fields(auto& a, auto& d) {
    a(d.oid), a(d.schema), a(d.name), a(d.owner), a(d.acl), a(d.comment);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, FunctionParameter>
void fields(A& a, D& d) {
    a(d.name), a(d.type), a(d.mode), a(d.default_sql);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, AggregateMethod>
void fields(A& a, D& d) {
    a(d.state), a(d.initial), a(d.transition), a(d.inverse), a(d.final), a(d.final_extra);
    a(d.final_modify), a(d.space);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, AggregateDefinition>
void fields(A& a, D& d) {
    a.each(d.plain), a.each(d.moving), a(d.combine), a(d.sort_operator);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, FunctionDescriptor>
void fields(A& a, D& d) {
    head_fields(a, d);
    a(d.kind), a(d.language), a(d.parameters), a(d.result), a(d.returns_set), a(d.volatility);
    a(d.strict), a(d.security_definer), a(d.leakproof), a(d.parallel), a(d.cost), a(d.rows);
    a(d.settings), a(d.body), a(d.has_standard_body), a(d.depends_on);
    a.since(kOperatorsFormat, d.aggregate);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, OperatorDescriptor>
void fields(A& a, D& d) {
    head_fields(a, d);
    a(d.left), a(d.right), a(d.result), a(d.function), a(d.commutator.schema), a(d.commutator.name);
    a(d.negator.schema), a(d.negator.name), a(d.restriction), a(d.join), a(d.hashes), a(d.merges);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, CastDescriptor>
void fields(A& a, D& d) {
    head_fields(a, d);
    a(d.spec.source), a(d.spec.target), a(d.spec.context), a(d.spec.method), a(d.spec.function);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, EventTriggerDescriptor>
void fields(A& a, D& d) {
    head_fields(a, d);
    a(d.event), a(d.function), a(d.enabled), a(d.tags);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, ForeignWrapperDescriptor>
void fields(A& a, D& d) {
    head_fields(a, d);
    a(d.options);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, ForeignServerDescriptor>
void fields(A& a, D& d) {
    head_fields(a, d);
    a(d.wrapper), a(d.type), a(d.version), a(d.options);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, fts::DictionaryOption>
void fields(A& a, D& d) {
    a(d.name), a(d.value), a(d.is_number);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, fts::DictionaryFile>
void fields(A& a, D& d) {
    a(d.name), a(d.content);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, DictionaryDescriptor>
void fields(A& a, D& d) {
    head_fields(a, d);
    a(d.source.kind), a(d.source.options), a(d.source.files), a(d.source.inner);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, fts::Mapping>
void fields(A& a, D& d) {
    a(d.kind), a(d.dictionary);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, ConfigurationDescriptor>
void fields(A& a, D& d) {
    head_fields(a, d);
    a(d.mappings);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, EnumLabel>
void fields(A& a, D& d) {
    a(d.oid), a(d.name), a(d.place);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, DomainCheck>
void fields(A& a, D& d) {
    a(d.oid), a(d.name), a(d.sql), a(d.validated);
    a.since(kDomainCommentsFormat, d.comment);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, TypeDescriptor>
void fields(A& a, D& d) {
    head_fields(a, d);
    a(d.kind), a(d.array), a(d.labels), a(d.relation), a(d.attributes), a(d.base), a(d.not_null);
    a(d.default_sql), a(d.checks), a(d.depends_on);
    a.since(kOperatorsFormat, d.implementation);
}

template <class A, class D>
requires std::is_same_v<std::remove_const_t<D>, RelationDescriptor>
void fields(A& a, D& d) {
    a(d.oid), a(d.schema), a(d.name), a(d.kind), a(d.owner), a(d.row_type), a(d.columns);
    a(d.indexes), a(d.constraints), a(d.options), a(d.storage), a(d.key_columns), a(d.view_sql);
    a(d.depends_on), a(d.sequence), a(d.temporary), a(d.on_commit), a(d.next_column), a(d.acl),
        a(d.comment);
    a.since(kShardingFormat, d.sharding);
    a.since(kReplicasFormat, d.replicas);
    a.since(kPlacementFormat, d.placement);
    a.since(kCopyFormat, d.copy), a.since(kCopyFormat, d.was_copied);
    a.since(kDetailsFormat, d.triggers_disabled);
    a.since(kMaterializedViewsFormat, d.populated);
    a.since(kProgramsFormat, d.triggers);
    a.since(kPoliciesFormat, d.policies), a.since(kPoliciesFormat, d.row_security);
    a.since(kPoliciesFormat, d.forces_row_security);
    a.since(kInheritanceFormat, d.parents), a.since(kInheritanceFormat, d.server);
    a.since(kPartitionsFormat, d.partition_key), a.since(kPartitionsFormat, d.partition_bound);
    a.since(kPartitionsFormat, d.rules);
    a.since(kMaintenanceFormat, d.detach_pending);
    a.since(kOverflowFormat, d.overflow);
}

template <class T>
concept Composite = requires(Writer& writer, const T& item) {
    fields(writer, item);
};

template <class T>
void Writer::each(const T& item) {
    if constexpr (Composite<T>)
        fields(*this, item);
    else
        (*this)(item);
}

template <class T>
void Reader::each(T& item) {
    if constexpr (Composite<T>)
        fields(*this, item);
    else
        (*this)(item);
}

template <class D>
std::string encode(const D& descriptor) {
    Writer writer;
    writer.format = format_of(descriptor);
    writer.out.put(writer.format);
    fields(writer, descriptor);
    return writer.out.take();
}

template <class D>
Result<D> decode(std::string_view bytes) {
    Reader reader(bytes);
    reader(reader.format);
    if (reader.status.ok() && (reader.format < kOldestFormat || reader.format > kFormat)) {
        return error(SqlState::kDataCorrupted, "catalog row has unknown format {}", reader.format);
    }
    D descriptor;
    fields(reader, descriptor);
    if (!reader.status.ok()) return reader.status.take_error();
    return descriptor;
}

}  // namespace

std::string encode_descriptor(const DatabaseDescriptor& database) {
    return encode(database);
}
std::string encode_descriptor(const SchemaDescriptor& schema) {
    return encode(schema);
}
std::string encode_descriptor(const RoleDescriptor& role) {
    return encode(role);
}
std::string encode_descriptor(const RelationDescriptor& relation) {
    return encode(relation);
}
std::string encode_descriptor(const LargeObjectDescriptor& object) {
    return encode(object);
}
template <ObjectDescriptor Descriptor>
std::string encode_descriptor(const Descriptor& object) {
    return encode(object);
}

Result<DatabaseDescriptor> decode_database(std::string_view bytes) {
    return decode<DatabaseDescriptor>(bytes);
}
Result<SchemaDescriptor> decode_schema(std::string_view bytes) {
    return decode<SchemaDescriptor>(bytes);
}
Result<RoleDescriptor> decode_role(std::string_view bytes) {
    return decode<RoleDescriptor>(bytes);
}
Result<RelationDescriptor> decode_relation(std::string_view bytes) {
    return decode<RelationDescriptor>(bytes);
}
Result<LargeObjectDescriptor> decode_large_object(std::string_view bytes) {
    return decode<LargeObjectDescriptor>(bytes);
}
template <ObjectDescriptor Descriptor>
Result<Descriptor> decode_object(std::string_view bytes) {
    return decode<Descriptor>(bytes);
}

#define OBJECT_KIND(Descriptor)                                \
    template std::string encode_descriptor(const Descriptor&); \
    template Result<Descriptor> decode_object(std::string_view)
OBJECT_KIND(FunctionDescriptor);
OBJECT_KIND(TypeDescriptor);
OBJECT_KIND(OperatorDescriptor);
OBJECT_KIND(CastDescriptor);
OBJECT_KIND(EventTriggerDescriptor);
OBJECT_KIND(ForeignWrapperDescriptor);
OBJECT_KIND(ForeignServerDescriptor);
OBJECT_KIND(DictionaryDescriptor);
OBJECT_KIND(ConfigurationDescriptor);
#undef OBJECT_KIND

}  // namespace aerolith
