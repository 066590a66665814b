// Lists every member of a descriptor that holds an OID. A member that is missing here would make a
// copy refer to its source.
#include <charconv>

#include "catalog/incremental_view.h"
#include "features/support/databases/database_image.h"

namespace aerolith {
namespace {

class ImageWalker {
  public:
    ImageWalker(DatabaseImage& image, const ImageVisitor& visitor)
        : image_(image), visitor_(visitor) {}

    void walk_all() {
        walk(image_.database.default_acls, image_.database.extensions, image_.schemas,
             image_.relations);
        image_.for_each_kind([&](auto& list) { walk(list); });
    }

  private:
    void walk(auto& first, auto& second, auto&... rest) {
        walk(first);
        walk(second, rest...);
    }
    template <class T>
    void walk(std::vector<T>& list) {
        for (T& each : list) walk(each);
    }
    template <class T>
    void walk(std::optional<T>& maybe) {
        if (maybe) walk(*maybe);
    }
    void walk(Oid& oid) {
        if (visitor_.object) visitor_.object(oid);
    }
    void role(Oid& oid) {
        if (visitor_.role) visitor_.role(oid);
    }
    void value(Oid type, std::string& bytes) {
        if (visitor_.value) visitor_.value(type, bytes);
    }

    void walk(Type& type) { walk(type.oid); }
    void walk(AclItem& item) { role(item.grantee), role(item.grantor); }
    void walk(DefaultAcl& d) { role(d.role), walk(d.oid, d.schema, d.acl); }
    void walk(BuiltInAcl& d) { walk(d.acl); }
    void walk(SystemColumnAcl& d) { walk(d.acl); }
    void walk(ExtensionConfiguration& d) { walk(d.table); }
    void walk(ExtensionDescriptor& d) {
        role(d.owner), walk(d.oid, d.schema, d.members, d.configuration, d.dependents);
    }
    void walk(SchemaDescriptor& d) { role(d.owner), walk(d.oid, d.acl, d.built_in_acls); }
    void head(ObjectHead& d) { role(d.owner), walk(d.oid, d.schema, d.acl); }

    /// Visits the decimal OID at `key[at]`, and returns the position after it.
    std::size_t walk_number(std::string& key, std::size_t at, Oid& oid) {
        const char* end = std::from_chars(key.data() + at, key.data() + key.size(), oid).ptr;
        walk(oid);
        const std::string digits = std::to_string(oid);
        key.replace(at, static_cast<std::size_t>(end - key.data()) - at, digits);
        return at + digits.size();
    }
    /// `visit(key, value)` may change the key.
    template <class Key, class T>
    static void walk_map(std::map<Key, T>& entries, auto&& visit) {
        for (auto& [old_key, entry] : std::exchange(entries, {})) {
            Key key = old_key;
            visit(key, entry);
            entries.emplace(std::move(key), std::move(entry));
        }
    }
    void walk(BoundParameter& d) { walk(d.type); }
    void walk(BoundCast& d) { walk(d.source, d.target, d.function); }
    void walk(ObjectUse& d) { walk(d.object); }
    void walk(StoredTree& stored) {
        if (!stored) return;
        BoundTree tree = *stored;
        walk(tree.target, tree.parameters, tree.casts, tree.uses);
        std::ranges::sort(tree.uses);
        // Symbols::key() appends ",type" for each operand to the NUL-terminated names.
        walk_map(tree.objects, [&](std::string& key, Oid& object) {
            walk(object);
            Oid type = kInvalidOid;
            for (std::size_t at = key.find(',', key.rfind('\0') + 1); at < key.size();)
                at = walk_number(key, at + 1, type);
        });
        // The key of a constant begins with its type.
        walk_map(tree.constants, [&](std::string& key, std::string& bytes) {
            Oid type = kInvalidOid;
            walk_number(key, 0, type);
            value(type, bytes);
        });
        walk_map(tree.schemas, [&](Oid& relation, auto&) { walk(relation); });
        walk_map(tree.rows, [&](Oid& relation, auto&) { walk(relation); });
        stored = std::make_shared<const BoundTree>(std::move(tree));
    }

    /// `rule` is a Collation::name, or a KeyRule with several.
    void collation(std::string& rule) {
        for (std::size_t at = 0; at < rule.size(); ++at) {
            if (Oid oid = user_collation_oid(std::string_view(rule).substr(at)))
                walk_number(rule, at, oid);
            at = std::min(rule.find_first_of("(,", at), rule.size());
        }
    }
    void walk(ColumnDescriptor& d) {
        if (!d.dropped) collation(d.collation);
        walk(d.type, d.default_oid, d.default_value, d.acl);
        if (d.missing_value && !d.dropped) value(d.type.oid, *d.missing_value);
    }
    void walk(IndexColumn& d) {
        walk(d.expression, d.type), collation(d.collation), collation(d.sort_collation);
        walk(d.user_class, d.hash_function);
    }
    void walk(IndexDescriptor& d) {
        walk(d.oid, d.storage, d.constraint, d.columns, d.predicate, d.parent);
    }
    void walk(ConstraintDescriptor& d) {
        walk(d.oid, d.check, d.index, d.referenced_table, d.parent);
    }
    void walk(TriggerDescriptor& d) {
        walk(d.oid, d.function, d.when, d.constraint, d.referenced_table, d.parent);
    }
    void walk(PolicyDescriptor& d) {
        walk(d.oid, d.visible, d.writable);
        for (Oid& each : d.roles) role(each);
    }
    void walk(RuleDescriptor& d) { walk(d.oid, d.condition, d.actions); }
    void walk(SequenceDescriptor& d) { walk(d.type, d.owner_table); }
    void walk(PartitionKey& d) { walk(d.columns); }
    void walk(RowCopy& d) { walk(d.journal, d.storages); }
    void walk_bound(PartitionBound& bound, Oid parent) {
        const PartitionKey& key =
            *std::ranges::lower_bound(image_.relations, parent, {}, &RelationDescriptor::oid)
                 ->partition_key;
        for (std::vector<BoundValue>* values : {&bound.values, &bound.upper})
            for (std::size_t i = 0; i < values->size(); ++i)
                if ((*values)[i].kind == BoundValue::Kind::kValue)
                    value(key.columns[key.strategy == 'l' ? 0 : i].type.oid, (*values)[i].bytes);
    }
    void walk(RelationDescriptor& d) {
        head(d);
        walk(d.row_type, d.row_array, d.columns, d.indexes, d.constraints, d.triggers, d.policies,
             d.rules, d.storage, d.overflow, d.sharding.colocated_with, d.copy, d.query, d.expiry,
             d.sequence, d.parents, d.server, d.partition_key, d.identity_index, d.of_type,
             d.access_method, d.system_column_acls);
        if (IndexId state = view_state_storage(d)) {
            walk(state);
            set_view_state_storage(d, state);
        }
        if (visitor_.value && d.partition_bound) walk_bound(*d.partition_bound, d.parents.front());
    }

    void walk(FunctionParameter& d) { walk(d.type, d.default_value); }
    void walk(AggregateMethod& d) { walk(d.state, d.transition, d.inverse, d.final); }
    void walk(AggregateDefinition& d) { walk(d.plain, d.moving, d.combine, d.sort_operator); }
    void walk(EnumLabel& d) { walk(d.oid); }
    void walk(DomainCheck& d) { walk(d.oid, d.condition); }
    void walk(fts::Mapping& d) { walk(d.dictionary); }
    void walk(ObjectDescriptor auto& d) {
        head(d);
        if constexpr (std::is_same_v<decltype(d), TypeDescriptor&>) collation(d.collation);
        d.visit_oids([this](auto&... members) { this->walk(members...); });
    }

    DatabaseImage& image_;
    const ImageVisitor& visitor_;
};

}  // namespace

void visit_image(DatabaseImage& image, const ImageVisitor& visitor) {
    ImageWalker(image, visitor).walk_all();
}

}  // namespace aerolith
