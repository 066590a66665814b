#include "catalog/descriptor_codec.h"

#include "common/statement_boundary.h"
#include "descriptors.pb.h"

namespace aerolith {
namespace {

/// Returns whether a decoded value is a member of its enum; true for other types.
constexpr bool is_enumerator(auto value) {
    static_assert(!std::is_enum_v<decltype(value)>, "add an overload for this enum");
    return true;
}
constexpr bool is_enumerator(BoundValue::Kind kind) {
    return kind <= BoundValue::Kind::kNull;
}
constexpr bool is_enumerator(IndexColumn::Form form) {
    return form <= IndexColumn::Form::kOpaque;
}
constexpr bool is_enumerator(BoundTree::Kind kind) {
    return kind <= BoundTree::Kind::kExpiry;
}
constexpr bool is_enumerator(fts::TokenKind kind) {
    return kind <= fts::TokenKind::kEntity;
}
constexpr bool is_enumerator(RelationKind kind) {
    using enum RelationKind;
    return kind == kTable || kind == kView || kind == kMaterializedView || kind == kSequence ||
           kind == kForeignTable || kind == kIndex;
}
constexpr bool is_enumerator(CastContext context) {
    using enum CastContext;
    return context == kImplicit || context == kAssignment || context == kExplicit;
}
constexpr bool is_enumerator(CastMethod method) {
    using enum CastMethod;
    return method == kFunction || method == kBinary || method == kInOut;
}

/// Strings up to the length of a name are covered by the fixed amount of the struct that has them.
std::size_t long_string_bytes(const std::string& text) {
    return text.size() < 64 ? 0 : text.size() + text.size() / 8;
}

template <class T>
std::size_t list_bytes(const std::vector<T>& list) {
    // The first REVOKE on an object creates a short list.
    if (std::is_same_v<T, AclItem> && list.size() <= 4) return 0;
    return list.size() * (sizeof(T) + (sizeof(T) >= sizeof(std::string) ? 48 : 0));
}

// Each macro copies one member between the struct `d` and the field of that name in the message `m`.
#define VALUE(f) (encodes_ ? m.set_##f(to_field(d.f)) : from_field(m.f(), d.f))
#define OPTIONAL_VALUE(f)                                        \
    (!map_presence(d.f, m.has_##f()) ? void()                    \
     : encodes_                      ? m.set_##f(to_field(*d.f)) \
                                     : from_field(m.f(), *d.f))
#define MESSAGE(f) map(d.f, *m.mutable_##f())
#define OPTIONAL_MESSAGE(f) (map_presence(d.f, m.has_##f()) ? map(*d.f, *m.mutable_##f()) : void())
#define TREE(f) ((encodes_ ? d.f != nullptr : m.has_##f()) ? map(d.f, *m.mutable_##f()) : void())
#define LIST(f) map_list(d.f, *m.mutable_##f())
// Defines the mapping of one alternative of StoredDescriptor.
// NOLINTBEGIN(bugprone-macro-parentheses): Descriptor is a type
#define KIND(Descriptor, f)                                       \
    void map(Descriptor& d, catalog_proto::StoredDescriptor& m) { \
        is_valid_ &= encodes_ || m.has_##f();                     \
        map(d, *m.mutable_##f());                                 \
    }
// NOLINTEND(bugprone-macro-parentheses)

/// Copies numbers, enumerators and strings between members and the fields of messages.
class ScalarMapper {
  public:
    enum class Direction { kEncode, kDecode };
    explicit ScalarMapper(Direction direction) : encodes_(direction == Direction::kEncode) {}

    /// Returns false if the decoded message had the wrong kind or a value out of range.
    bool is_valid() const { return is_valid_; }

    std::size_t memory =
        0;  ///< of the members that have been mapped, outside the descriptor itself

  protected:
    // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): the caller copies it at once
    const std::string& to_field(const std::string& member) {
        memory += long_string_bytes(member);
        return member;
    }
    template <class T>
    static auto to_field(T member) {
        if constexpr (std::is_enum_v<T> || std::is_same_v<T, char>) {
            static_assert(sizeof(T) == 1);
            return static_cast<std::uint8_t>(member);
        } else {
            return member;
        }
    }

    template <class Field, class T>
    void from_field(const Field& field, T& member) {
        if constexpr (std::is_same_v<Field, T>) {
            member = field;
            if constexpr (std::is_same_v<T, std::string>) memory += long_string_bytes(member);
        } else {
            member = static_cast<T>(field);
            is_valid_ &= std::cmp_equal(to_field(member), field) && is_enumerator(member);
        }
    }

    /// Returns whether there is a value to copy.
    template <class T>
    bool map_presence(std::optional<T>& member, bool has_field) const {
        if (encodes_) return member.has_value();
        member.reset();
        if (has_field) member.emplace();
        return has_field;
    }

    const bool encodes_;
    bool is_valid_ = true;
};

/// Copies between descriptors and their messages. One list of members serves both directions;
/// encoding never writes to the descriptor.
class DescriptorMapper : public ScalarMapper {
  public:
    using ScalarMapper::ScalarMapper;

    KIND(DatabaseDescriptor, database_descriptor)
    KIND(SchemaDescriptor, schema_descriptor)
    KIND(RoleDescriptor, role_descriptor)
    KIND(RelationDescriptor, relation_descriptor)
    KIND(LargeObjectDescriptor, large_object_descriptor)
#define OBJECT_KIND(Object, Descriptor, stored) KIND(Descriptor, stored)
    AEROLITH_OBJECT_KINDS(OBJECT_KIND)
#undef OBJECT_KIND

  private:
    template <class T, class Repeated>
    void map_list(std::vector<T>& members, Repeated& fields) {
        if (!encodes_) members.resize(static_cast<std::size_t>(fields.size()));
        memory += list_bytes(members);
        int index = 0;
        for (T& member : members) {
            auto& field = encodes_ ? *fields.Add() : fields[index++];
            if constexpr (std::is_class_v<T> && !std::is_same_v<T, std::string>)
                map(member, field);
            else if (encodes_)
                field = to_field(member);
            else
                from_field(field, member);
        }
    }

    template <class Key, class T, class Repeated>
    void map_list(std::map<Key, T>& members, Repeated& fields) {
        std::vector<std::pair<Key, T>> entries(members.begin(), members.end());
        map_list(entries, fields);
        if (!encodes_) members = {entries.begin(), entries.end()};
    }

    template <class Key, class T, class Entry>
    void map(std::pair<Key, T>& d, Entry& m) {
        VALUE(first);
        if constexpr (std::is_same_v<T, std::vector<BoundColumn>>)
            LIST(second);
        else
            VALUE(second);
    }

    /// Implements STORED_FIELD.
    template <class T>
    void map_field(T& member, auto& m, [[maybe_unused]] auto get, [[maybe_unused]] auto set,
                   [[maybe_unused]] auto nested, [[maybe_unused]] auto has) {
        if constexpr (requires { member.has_value(); }) {
            if (map_presence(member, has(m))) map_field(*member, m, get, set, nested, has);
        } else if constexpr (std::is_same_v<T, StoredTree>) {
            if (encodes_ ? member != nullptr : has(m)) map(member, *nested(m));
        } else if constexpr (!std::is_class_v<T> || std::is_same_v<T, std::string>) {
            encodes_ ? set(m, to_field(member)) : from_field(get(m), member);
        } else if constexpr (requires { member.begin(); }) {
            map_list(member, *nested(m));
        } else {
            map(member, *nested(m));
        }
    }

    void map(ObjectDescriptor auto& d, auto& m) {
        map(static_cast<ObjectHead&>(d), *m.mutable_head());
        const auto mapper = [&](auto& member, auto... accessors) {
            this->map_field(member, m, accessors...);
        };
        d.map_fields(mapper);
    }

    void map(BoundColumn& d, catalog_proto::BoundColumn& m) {
        VALUE(number), VALUE(name);
    }

    void map(BoundCast& d, catalog_proto::BoundCast& m) {
        VALUE(source), VALUE(target), VALUE(context), VALUE(method), VALUE(function);
    }

    void map(BoundParameter& d, catalog_proto::BoundParameter& m) {
        VALUE(name), VALUE(type);
    }

    void map(StoredTree& tree, catalog_proto::BoundTree& m) {
        if (!encodes_) tree = std::make_shared<BoundTree>();
        auto& d = const_cast<BoundTree&>(*tree);
        memory += sizeof(BoundTree) + 96;
        VALUE(kind), VALUE(nodes), VALUE(label), VALUE(target), LIST(parameters), LIST(objects);
        LIST(schemas), LIST(rows), LIST(constants), LIST(casts), LIST(uses), LIST(collations);
    }

    void map(AclItem& d, catalog_proto::AclItem& m) {
        VALUE(grantee), VALUE(grantor), VALUE(granted), VALUE(grantable);
    }

    void map(Acl& d, catalog_proto::Acl& m) {
        map_list(d, *m.mutable_items());
    }

    void map(DefaultAcl& d, catalog_proto::DefaultAcl& m) {
        VALUE(oid), VALUE(role), VALUE(schema), VALUE(object_type), MESSAGE(acl);
    }

    void map(SystemColumnAcl& d, catalog_proto::SystemColumnAcl& m) {
        VALUE(number), MESSAGE(acl);
    }

    void map(BuiltInAcl& d, catalog_proto::BuiltInAcl& m) {
        VALUE(kind), VALUE(object), VALUE(column), MESSAGE(acl);
    }

    void map(ExtensionConfiguration& d, catalog_proto::ExtensionConfiguration& m) {
        VALUE(table), VALUE(condition);
    }

    void map(ExtensionDescriptor& d, catalog_proto::ExtensionDescriptor& m) {
        VALUE(oid), VALUE(name), VALUE(schema), VALUE(owner), VALUE(comment), LIST(members);
        VALUE(version), VALUE(relocatable), LIST(required), LIST(configuration);
        LIST(dependents);
    }

    void map(DatabaseDescriptor& d, catalog_proto::DatabaseDescriptor& m) {
        VALUE(oid), VALUE(name), VALUE(owner), VALUE(allow_connections), VALUE(is_template);
        VALUE(connection_limit), OPTIONAL_MESSAGE(acl), VALUE(comment), LIST(settings);
        VALUE(tablespace);
        OPTIONAL_VALUE(plpgsql), LIST(default_acls), LIST(extensions);
        OPTIONAL_MESSAGE(locale), LIST(pinned_plans), LIST(index_trials);
    }

    void map(PinnedPlan& d, catalog_proto::PinnedPlan& m) {
        VALUE(fingerprint), VALUE(hints), VALUE(pinned_at), VALUE(is_automatic);
    }

    void map(IndexTrial& d, catalog_proto::IndexTrial& m) {
        VALUE(table), VALUE(name), VALUE(command), VALUE(state), VALUE(changed_at);
    }

    void map(DatabaseLocale& d, catalog_proto::DatabaseLocale& m) {
        VALUE(provider), VALUE(lc_collate), VALUE(lc_ctype), VALUE(locale), VALUE(version);
        VALUE(collation), VALUE(encoding);
    }

    void map(SchemaDescriptor& d, catalog_proto::SchemaDescriptor& m) {
        VALUE(oid), VALUE(name), VALUE(owner), OPTIONAL_MESSAGE(acl), VALUE(comment);
        LIST(built_in_acls);
    }

    void map(Membership& d, catalog_proto::Membership& m) {
        VALUE(role), VALUE(grantor), VALUE(admin), VALUE(inherit), VALUE(no_set);
    }

    void map(RoleSettings& d, catalog_proto::RoleSettings& m) {
        VALUE(database), LIST(settings);
    }

    void map(RoleDescriptor& d, catalog_proto::RoleDescriptor& m) {
        VALUE(oid), VALUE(name), VALUE(superuser), VALUE(inherit), VALUE(create_role);
        VALUE(create_database), VALUE(can_login), VALUE(replication), VALUE(bypass_row_security);
        VALUE(connection_limit), VALUE(password), OPTIONAL_VALUE(valid_until), LIST(member_of);
        VALUE(comment), LIST(settings);
    }

    void map(ObjectHead& d, catalog_proto::ObjectHead& m) {
        VALUE(oid), VALUE(schema), VALUE(name), VALUE(owner), OPTIONAL_MESSAGE(acl);
        VALUE(comment);
    }

    void map(Type& d, catalog_proto::Type& m) {
        VALUE(oid), VALUE(typmod);
    }

    void map(ColumnDescriptor& d, catalog_proto::ColumnDescriptor& m) {
        VALUE(number), VALUE(name), MESSAGE(type), VALUE(not_null), VALUE(dropped);
        VALUE(identity), VALUE(generated), VALUE(default_oid), TREE(default_value);
        OPTIONAL_VALUE(missing_value), OPTIONAL_MESSAGE(acl), VALUE(comment);
        VALUE(statistics_target), VALUE(storage), VALUE(compression), VALUE(is_local);
        VALUE(collation), LIST(options), LIST(foreign_options);
    }

    void map(IndexColumn& d, catalog_proto::IndexColumn& m) {
        VALUE(number), TREE(expression), MESSAGE(type), VALUE(descending), VALUE(nulls_first);
        VALUE(operator_class), VALUE(collation), VALUE(form), VALUE(sort_collation);
        VALUE(collation_version), OPTIONAL_VALUE(statistics_target);
        VALUE(user_class), VALUE(hash_function);
    }

    void map(IndexDescriptor& d, catalog_proto::IndexDescriptor& m) {
        VALUE(oid), VALUE(storage), VALUE(name), VALUE(unique), VALUE(primary);
        VALUE(nulls_not_distinct), VALUE(constraint), LIST(columns), LIST(included);
        VALUE(stores_included), TREE(predicate), LIST(options), VALUE(comment), VALUE(method);
        VALUE(valid), VALUE(parent), VALUE(clustered), LIST(attribute_names), VALUE(tablespace);
    }

    void map(ConstraintDescriptor& d, catalog_proto::ConstraintDescriptor& m) {
        VALUE(oid), VALUE(name), VALUE(kind), LIST(columns), TREE(check), VALUE(index);
        VALUE(no_inherit), VALUE(validated), VALUE(referenced_table), LIST(referenced_columns);
        VALUE(match_type), VALUE(on_update), VALUE(on_delete), LIST(set_columns);
        VALUE(deferrable), VALUE(deferred), VALUE(comment), VALUE(is_local), VALUE(parent);
        LIST(operators), VALUE(has_period), VALUE(not_enforced);
    }

    void map(TriggerDescriptor& d, catalog_proto::TriggerDescriptor& m) {
        VALUE(oid), VALUE(name), VALUE(function), VALUE(timing), VALUE(each_row), VALUE(events);
        LIST(columns), TREE(when), LIST(arguments), VALUE(old_table), VALUE(new_table);
        VALUE(enabled), VALUE(constraint), VALUE(referenced_table), VALUE(deferrable);
        VALUE(deferred), VALUE(comment), VALUE(parent);
    }

    void map(ObjectUse& d, catalog_proto::ObjectUse& m) {
        VALUE(object), VALUE(column);
    }

    void map(PolicyDescriptor& d, catalog_proto::PolicyDescriptor& m) {
        VALUE(oid), VALUE(name), VALUE(command), VALUE(permissive), LIST(roles);
        TREE(visible), TREE(writable), VALUE(comment);
    }

    void map(RuleDescriptor& d, catalog_proto::RuleDescriptor& m) {
        VALUE(oid), VALUE(name), VALUE(event), VALUE(instead), VALUE(enabled);
        TREE(condition), LIST(actions), VALUE(comment);
    }

    void map(Sharding& d, catalog_proto::Sharding& m) {
        VALUE(slot_hash), VALUE(hash_columns), VALUE(shards), VALUE(colocated_with);
    }

    void map(RowCopy& d, catalog_proto::RowCopy& m) {
        VALUE(journal), LIST(storages);
    }

    void map(SequenceDescriptor& d, catalog_proto::SequenceDescriptor& m) {
        MESSAGE(type), VALUE(start), VALUE(increment), VALUE(minimum), VALUE(maximum);
        VALUE(cache), VALUE(cycle), VALUE(generation), OPTIONAL_VALUE(restart), VALUE(owner_table);
        VALUE(owner_column), VALUE(is_identity);
    }

    void map(PartitionKey& d, catalog_proto::PartitionKey& m) {
        VALUE(strategy), LIST(columns);
    }

    void map(BoundValue& d, catalog_proto::BoundValue& m) {
        VALUE(kind), VALUE(bytes);
    }

    void map(PartitionBound& d, catalog_proto::PartitionBound& m) {
        VALUE(is_default), LIST(values), LIST(upper), VALUE(modulus), VALUE(remainder);
    }

    void map(RelationDescriptor& d, catalog_proto::RelationDescriptor& m) {
        map(d, *m.mutable_head());
        VALUE(kind), VALUE(row_type), VALUE(row_array), LIST(columns), LIST(indexes);
        LIST(constraints), LIST(triggers), LIST(policies), LIST(rules), VALUE(row_security);
        VALUE(forces_row_security), LIST(options), VALUE(storage), LIST(key_columns);
        VALUE(overflow), MESSAGE(sharding), OPTIONAL_MESSAGE(copy), VALUE(was_copied);
        VALUE(replicas), VALUE(placement), TREE(query), VALUE(populated);
        OPTIONAL_MESSAGE(sequence), VALUE(temporary), VALUE(on_commit), VALUE(triggers_disabled);
        VALUE(next_column), LIST(parents), VALUE(server), OPTIONAL_MESSAGE(partition_key);
        OPTIONAL_MESSAGE(partition_bound), VALUE(detach_pending), TREE(expiry);
        VALUE(replica_identity), VALUE(identity_index), VALUE(of_type), VALUE(tablespace);
        VALUE(unlogged);
        VALUE(access_method), LIST(system_column_acls);
    }

    void map(LargeObjectDescriptor& d, catalog_proto::LargeObjectDescriptor& m) {
        VALUE(oid), VALUE(owner), OPTIONAL_MESSAGE(acl), VALUE(comment);
    }

    void map(FunctionParameter& d, catalog_proto::FunctionParameter& m) {
        VALUE(name), VALUE(type), VALUE(mode), TREE(default_value);
    }

    void map(AggregateMethod& d, catalog_proto::AggregateMethod& m) {
        VALUE(state), OPTIONAL_VALUE(initial), VALUE(transition), VALUE(inverse), VALUE(final);
        VALUE(final_extra), VALUE(final_modify), VALUE(space);
        VALUE(ordered_kind), VALUE(direct_count);
    }

    void map(AggregateDefinition& d, catalog_proto::AggregateDefinition& m) {
        MESSAGE(plain), MESSAGE(moving), VALUE(combine), VALUE(sort_operator);
    }

    void map(EnumLabel& d, catalog_proto::EnumLabel& m) {
        VALUE(oid), VALUE(name), VALUE(place);
    }

    void map(DomainCheck& d, catalog_proto::DomainCheck& m) {
        VALUE(oid), VALUE(name), TREE(condition), VALUE(validated), VALUE(comment);
    }

    void map(RangeDefinition& d, catalog_proto::RangeDefinition& m) {
        VALUE(range), VALUE(subtype), VALUE(multirange), VALUE(collation), VALUE(difference);
        LIST(parts), VALUE(operator_class);
    }

    void map(FamilyMember& d, catalog_proto::FamilyMember& m) {
        VALUE(oid), VALUE(is_function), VALUE(number), VALUE(left), VALUE(right), VALUE(object);
        VALUE(sort_family);
    }

    void map(OperatorName& d, catalog_proto::OperatorName& m) {
        VALUE(schema), VALUE(name);
    }

    void map(CastSpec& d, catalog_proto::CastSpec& m) {
        VALUE(source), VALUE(target), VALUE(context), VALUE(method), VALUE(function);
    }

    void map(fts::DictionaryOption& d, catalog_proto::DictionaryOption& m) {
        VALUE(name), VALUE(value), VALUE(is_number);
    }

    void map(fts::DictionaryFile& d, catalog_proto::DictionaryFile& m) {
        VALUE(name), VALUE(content);
    }

    void map(fts::DictionarySource& d, catalog_proto::DictionarySource& m) {
        VALUE(kind), LIST(options), LIST(files), VALUE(inner);
    }

    void map(fts::Mapping& d, catalog_proto::Mapping& m) {
        VALUE(kind), VALUE(dictionary);
    }
};

#undef VALUE
#undef OPTIONAL_VALUE
#undef MESSAGE
#undef OPTIONAL_MESSAGE
#undef TREE
#undef LIST
#undef KIND

}  // namespace

template <class D>
Result<D> decode_descriptor(std::string_view bytes, std::size_t& memory) {
    D descriptor;
    const auto parse = [&] {
        catalog_proto::StoredDescriptor message;
        if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return false;
        DescriptorMapper mapper(DescriptorMapper::Direction::kDecode);
        mapper.map(descriptor, message);
        memory = sizeof(D) + mapper.memory;
        return mapper.is_valid();
    };
    if (std::in_range<int>(bytes.size()) && vital(parse)) return descriptor;
    return Error(SqlState::kDataCorrupted,
                 "cannot decode a catalog descriptor: the row is corrupt");
}

template <class D>
static Result<D> decode(std::string_view bytes) {
    std::size_t memory = 0;
    return decode_descriptor<D>(bytes, memory);
}

/// Generated code writes fields in the order of their numbers, and the message has neither maps nor
/// unknown fields, so the bytes depend on the descriptor only. A unit test pins them.
///
/// Generated code is not exception-safe: a oneof records its case before it allocates the member. Both directions
/// therefore run under vital(), where cancellation does not throw.
template <class D>
std::string encode_descriptor(const D& descriptor, std::size_t& memory) {
    return vital([&] {
        catalog_proto::StoredDescriptor message;
        DescriptorMapper mapper(DescriptorMapper::Direction::kEncode);
        mapper.map(const_cast<D&>(descriptor), message);
        memory = sizeof(D) + mapper.memory;
        return message.SerializeAsString();
    });
}

template <class D>
std::string encode_descriptor(const D& descriptor) {
    std::size_t memory = 0;
    return encode_descriptor(descriptor, memory);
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

#define CODEC(Descriptor)                                                    \
    template std::string encode_descriptor(const Descriptor&);               \
    template std::string encode_descriptor(const Descriptor&, std::size_t&); \
    template Result<Descriptor> decode_descriptor(std::string_view, std::size_t&);
CODEC(DatabaseDescriptor)
CODEC(SchemaDescriptor)
CODEC(RoleDescriptor)
CODEC(RelationDescriptor)
CODEC(LargeObjectDescriptor)
#define OBJECT_KIND(Object, Descriptor, stored) \
    CODEC(Descriptor)                           \
    template Result<Descriptor> decode_object(std::string_view);
AEROLITH_OBJECT_KINDS(OBJECT_KIND)
#undef OBJECT_KIND
#undef CODEC

}  // namespace aerolith
